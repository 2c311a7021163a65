#include "tools/health/membership_check.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "coord/base/status_macros.h"
#include "coord/client/admin.h"
#include "coord/client/error_detail.h"
#include "coord/consensus/membership/admission.h"
#include "coord/consensus/membership/quorum.h"
#include "coord/consensus/membership/rule.h"
#include "proto/coord/v1/admin.pb.h"
#include "tools/common/console.h"
#include "tools/common/parallel.h"
#include "tools/common/text.h"
#include "tools/health/statuses.h"
#include "tools/provision/fit_quorum.h"
#include "tools/provision/machine.h"
#include "tools/provision/view.h"

namespace quorate::tools {
namespace {

// Removing them gains a spare voter only if at least three remain.
std::string AdviseOnVotersDown(const std::vector<uint64_t>& down, size_t up,
                               size_t min_voters, const Console& console) {
  const std::string command =
      up >= std::max<size_t>(3, min_voters)
          ? "replace them or run `quorate member remove " +
                absl::StrJoin(down, " ")
          : absl::StrCat("start a new member and run `quorate member replace ",
                         down.front(), " --by HOST:PORT");
  return absl::StrCat("start or repair them, or if they are gone for good, ",
                      command, console.destination_flags, "`");
}

absl::Status CheckSpareVoter(const coord::v1::MembersResponse& all,
                             const Console& console) {
  const coord::v1::MemberInfo* stand_in = nullptr;
  size_t voters = 0;
  std::vector<uint64_t> down;
  for (const coord::v1::MemberInfo& member : all.members()) {
    const bool votes = all.joint() ? member.outgoing_voter() : member.voter();
    if (!votes && member.stands_in_for() != 0) stand_in = &member;
    if (!votes) continue;
    ++voters;
    if (!CountsAsUp(member)) down.push_back(member.id());
  }
  if (voters == 2) {
    console.Warn(
        "there are only two voters, so the failure of either would end the "
        "quorum; add a third");
  }
  const size_t up = voters - down.size();
  if (!all.from_leader() || down.empty() || up > consensus::MajorityOf(voters))
    return absl::OkStatus();
  if (stand_in == nullptr) {
    // Only a warning, because probes must pass while a member restarts.
    console.Warn(absl::StrCat(
        "one more failure would end the quorum, because these voters are "
        "down: ",
        absl::StrJoin(down, " "), "; ",
        AdviseOnVotersDown(down, up, all.limits().min_voters(), console)));
    return absl::OkStatus();
  }
  return RuleError(
      consensus::Rule::kLiveQuorum,
      absl::StrCat("not healthy: member ", stand_in->id(),
                   " does not vote yet in place of member ",
                   stand_in->stands_in_for(),
                   ", and one more loss would end the quorum; the leader "
                   "promotes it once the rules allow that, and `quorate member "
                   "list` shows what it waits for"));
}

void WarnOfBadLinksAndDisks(const coord::v1::MembersResponse& all,
                            const Console& console) {
  for (const coord::v1::CutLink& link : all.cut_links())
    console.Warn(DescribeCutLink(link));
  for (const coord::v1::MemberInfo& member : all.members()) {
    const bool is_hung =
        !IsLearner(member) &&
        member.fitness() == coord::v1::MemberInfo::FITNESS_DISK_HUNG;
    if (!is_hung &&
        member.fitness() != coord::v1::MemberInfo::FITNESS_LINK_STUCK)
      continue;
    console.Warn(absl::StrCat(
        "member ", member.id(), " counts as down, because ",
        is_hung ? "its disk is hung or full" : consensus::kStuckLinkCause));
  }
}

// Returns "" if there is no leader.
std::string ListedLeaderAddress(const coord::v1::MembersResponse& all,
                                const coord::v1::AddressUpdate& update) {
  const coord::v1::MemberInfo* leader = FindMember(all, all.leader_id());
  if (leader == nullptr) return "";
  return update.id() == leader->id() ? update.address() : leader->address();
}

// One round serves all checks, so that silent addresses cost only one timeout.
StatusByAddress AskEveryAddress(client::AdminClient& probe,
                                const coord::v1::MembersResponse& all,
                                const std::string& extra_address) {
  std::vector<std::string> addresses = AddressesToAsk(probe, all);
  if (!extra_address.empty() &&
      std::ranges::count(addresses, extra_address) == 0) {
    addresses.push_back(extra_address);
  }
  const std::vector<StatusAnswer> answers = AskInParallel(
      addresses, [&](const std::string& at) { return probe.Status(at); });
  StatusByAddress statuses;
  for (size_t i = 0; i < addresses.size(); ++i)
    statuses.emplace(addresses[i], answers[i]);
  return statuses;
}

bool IsAnswerOf(const coord::v1::MemberInfo& member,
                const StatusAnswer& answer) {
  return answer.ok() && answer->member_id() == member.id() &&
         answer->incarnation() == member.incarnation();
}

void WarnUnlessLeaderIsAt(const std::string& listed,
                          const coord::v1::MembersResponse& all,
                          const StatusByAddress& statuses,
                          const Console& console) {
  const uint64_t id = all.leader_id();
  const coord::v1::MemberInfo* leader = FindMember(all, id);
  if (leader == nullptr || listed.empty()) return;
  if (IsAnswerOf(*leader, statuses.at(listed))) return;
  for (const auto& [address, answer] : statuses) {
    if (!IsAnswerOf(*leader, answer) || answer->address() == listed) continue;
    return console.Warn(absl::StrFormat(
        "leader %d advertises %s, but is listed at %s and did not answer "
        "there, so the next election may fail; restart it at the listed "
        "address, or run `quorate member update %d %s%s`",
        id, answer->address(), listed, id, answer->address(),
        console.destination_flags));
  }
}

// Only the members that call the other ensemble, or are called, know of it.
absl::Status CheckNoRival(const coord::v1::MembersResponse& all,
                          const StatusByAddress& statuses) {
  for (const auto& [address, answer] : statuses) {
    if (!answer.ok() || answer->ensemble_id() != all.ensemble_id() ||
        answer->rival_ensemble_id().empty() || answer->has_stopped()) {
      continue;
    }
    return RuleError(
        consensus::Rule::kUnanimousBootstrap,
        absl::StrCat(
            "not healthy: this ensemble, ", FormatId(all.ensemble_id()), " at ",
            address, ", has met the related ensemble ",
            FormatId(answer->rival_ensemble_id()), " at ",
            answer->rival_address(),
            "; look at the data of both, and stop the one that you give "
            "up with `quorate retire ENSEMBLE_ID --endpoints ADDRESS`; ",
            kSeeSecondEnsemble));
  }
  return absl::OkStatus();
}

}  // namespace

void WarnOfNewAddress(client::AdminClient& probe,
                      const coord::v1::MembersResponse& all,
                      const coord::v1::AddressUpdate& update,
                      const Console& console) {
  const coord::v1::MemberInfo* member = FindMember(all, update.id());
  if (member == nullptr) return;
  const StatusByAddress statuses =
      AskEveryAddress(probe, all, update.address());
  WarnUnlessLeaderIsAt(ListedLeaderAddress(all, update), all, statuses,
                       console);
  if (member->id() == all.leader_id() ||
      IsAnswerOf(*member, statuses.at(update.address()))) {
    return;
  }
  console.Warn(absl::StrFormat(
      "member %d did not answer at %s, and is out of contact until it does; "
      "restart it with --advertise %s, or if that address is wrong, run "
      "`quorate member update %d HOST:PORT%s`",
      member->id(), update.address(), update.address(), member->id(),
      console.destination_flags));
}

absl::Status CheckOthersAcceptConnections(client::AdminClient& probe,
                                          const coord::v1::MembersResponse& all,
                                          uint64_t id) {
  return CheckCertificatesAllowStop(all, id, AskEveryAddress(probe, all, ""));
}

absl::StatusOr<StatusByAddress> SurveyMembers(
    client::AdminClient& probe, const coord::v1::MembersResponse& all) {
  if (probe.endpoints().size() > 1) {
    RETURN_IF_ERROR(CheckOneEnsemble(probe, AskEveryEndpoint(probe)));
  }
  if (all.members().empty()) return StatusByAddress();
  return AskEveryAddress(probe, all, ListedLeaderAddress(all, /*update=*/{}));
}

absl::Status CheckMembership(const coord::v1::MembersResponse& all,
                             const StatusByAddress& statuses,
                             const Console& console) {
  WarnOfBadLinksAndDisks(all, console);
  WarnUnlessLeaderIsAt(ListedLeaderAddress(all, /*update=*/{}), all, statuses,
                       console);
  // Only a warning: a probe that fails could cause the very restart after which
  // that member finds no peer.
  for (const auto& [address, answer] : statuses) {
    if (client::IsCertificateFailure(answer.status()))
      console.Warn(answer.status().message());
  }
  RETURN_IF_ERROR(CheckNoRival(all, statuses));
  return CheckSpareVoter(all, console);
}

}  // namespace quorate::tools
