// member replace

#include <cstdint>
#include <memory>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "coord/base/lineage.h"
#include "coord/base/status_macros.h"
#include "coord/client/admin.h"
#include "coord/consensus/membership/displacement.h"
#include "coord/runtime/command_line.h"
#include "coord/runtime/monotonic_clock.h"
#include "proto/coord/v1/admin.pb.h"
#include "tools/common/console.h"
#include "tools/common/failure.h"
#include "tools/provision/contact.h"
#include "tools/quorate/context.h"
#include "tools/quorate/verbs/member/membership_change.h"
#include "tools/quorate/verbs/verbs.h"

namespace quorate::tools {
namespace {

using coord::v1::ChangeMembershipRequest;
using coord::v1::ChangeMembershipResponse;
using coord::v1::MemberInfo;
using coord::v1::MembersResponse;
using coord::v1::NewMember;

// A newcomer has to prove itself first: minutes, with the default limits.
constexpr absl::Duration kDefaultRetry = absl::Minutes(5);
constexpr absl::Duration kJointTimeout = absl::Seconds(5);

struct ReplaceOptions {
  std::string old_member;
  std::string by;  // an id, or an address
  ChangeOptions change;
};

// Who is to come: a member, by id or address, or somebody who runs there.
absl::StatusOr<NewMember> FindNewcomer(client::AdminClient& admin,
                                       const MembersResponse& all,
                                       const std::string& by) {
  uint64_t id = 0;
  const bool is_id = absl::SimpleAtoi(by, &id);
  for (const MemberInfo& member : all.members()) {
    if (is_id ? member.id() != id : member.address() != by) continue;
    NewMember known;
    known.set_id(member.id());
    known.set_incarnation(member.incarnation());
    known.set_address(member.address());
    return known;
  }
  if (is_id) {
    return UsageError(absl::StrCat(
        "there is no member ", id, " in ", all.configuration(),
        "; if you have just started it, retry once quorate member list shows "
        "it as a learner, or pass its address: --by HOST:PORT"));
  }
  return AskNewcomer(admin, by);
}

// Returns the address of the machine that is or was member `id`, or "".
std::string AddressOfMachine(const MembersResponse& all, uint64_t id) {
  const MemberInfo* found = FindMember(all, id);
  if (found == nullptr && WasRemoved(all, id)) {
    for (const MemberInfo& member : all.members()) {
      if (member.first_id() == id ||
          (found == nullptr && IsSameLineage({member.id()}, {id}))) {
        found = &member;
      }
    }
  }
  return found == nullptr ? "" : consensus::WithoutAlias(found->address());
}

// Whether no change is in progress. `all` must have the history.
bool IsSettled(const MembersResponse& all) {
  return !all.joint() &&
         (all.history().empty() || all.history().rbegin()->committed());
}

// Returns the member at `address` that the leader has heard within `period`.
const MemberInfo* HeardAt(const MembersResponse& all,
                          const std::string& address, absl::Duration period) {
  for (const MemberInfo& member : all.members()) {
    if (consensus::WithoutAlias(member.address()) == address &&
        member.has_last_heard_ms() &&
        absl::Milliseconds(member.last_heard_ms()) < period) {
      return &member;
    }
  }
  return nullptr;
}

absl::Status ByIsRequired(uint64_t id) {
  return UsageError(absl::StrCat(
      "--by is required, because no empty member runs at the address of a "
      "member ",
      id,
      ": give the id of a learner, or HOST:PORT of a running member that is "
      "waiting to join"));
}

absl::Status WhyNotJoined(Context& context, uint64_t id,
                          const std::string& address) {
  ASSIGN_OR_RETURN(const auto probe, context.NewAdmin(absl::Seconds(2)));
  const auto there = probe->Status(address);
  if (!there.ok()) return ByIsRequired(id);
  return TimeoutError(absl::StrCat("the member at ", address,
                                   " has not joined yet; its role is ",
                                   there->role(), ": ", there->waits_for()));
}

// Waits until the leader hears the machine of member `id`, and returns the
// member that runs there. Earlier contact proves nothing, because the machine
// may have been wiped a moment before this command. Sets `all` to the members.
absl::StatusOr<MemberInfo> AwaitMachine(Context& context, uint64_t id,
                                        absl::Duration timeout,
                                        MembersResponse& all) {
  ASSIGN_OR_RETURN(client::AdminClient * admin, context.Admin());
  const Progress progress(
      context.console(),
      "waiting for the machine to join; if it is gone for good, use --by");
  const int64_t start_ms = MonotonicMs();
  std::string address;
  for (;; absl::SleepFor(absl::Milliseconds(200))) {
    const absl::Duration waited = absl::Milliseconds(MonotonicMs() - start_ms);
    const absl::StatusOr<MembersResponse> answer = admin->MembersWithHistory();
    if (answer.ok() && answer->from_leader() && IsSettled(*answer)) {
      all = *answer;
      address = AddressOfMachine(all, id);
      if (address.empty()) return ByIsRequired(id);
      if (const MemberInfo* member = HeardAt(all, address, waited)) {
        return *member;
      }
    }
    if (waited < timeout) continue;
    if (!address.empty()) return WhyNotJoined(context, id, address);
    RETURN_IF_ERROR(answer.status());
    return TimeoutError(
        "there is no leader, or another change is in progress; see quorate "
        "status");
  }
}

ChangeMembershipResponse AlreadyMade(const MembersResponse& all) {
  ChangeMembershipResponse made;
  made.set_outcome(ChangeMembershipResponse::OUTCOME_ALREADY_MADE);
  made.set_version(all.configuration_version());
  made.set_configuration(all.configuration());
  return made;
}

// Makes a learner of it, unless it is a member: it may have joined by itself.
absl::Status AddNewcomer(Context& context, client::AdminClient& admin,
                         const NewMember& newcomer,
                         const ReplaceOptions& options) {
  ChangeOptions add = options.change;
  add.expected_version = 0;
  add.no_wait = false;
  add.change_id.clear();
  ASSIGN_OR_RETURN(const uint64_t change_id, ChangeIdFor(add));
  ChangeMembershipRequest request;
  request.set_change_id(change_id);
  *request.add_add_learners() = newcomer;
  const absl::Status added = CarryOut(context, request, add).status();
  if (!added.ok()) {
    const absl::StatusOr<MembersResponse> now = admin.Members();
    if (!now.ok()) return added;
    const MemberInfo* member = FindMember(*now, newcomer.id());
    if (member == nullptr || member->incarnation() != newcomer.incarnation()) {
      return added;
    }
  }
  context.console().Remark(absl::StrCat("member ", newcomer.id(),
                                        " is now a learner; it must catch up "
                                        "and stay stable before it can vote"));
  return absl::OkStatus();
}

// Usage: why this makes no sense; OK otherwise.
absl::Status CheckSense(const MembersResponse& all, uint64_t old_id,
                        const NewMember& newcomer) {
  if (newcomer.id() == old_id) {
    return UsageError(
        "a member cannot be replaced by itself: the replacement needs a new id "
        "and an empty data directory");
  }
  const MemberInfo* old = FindMember(all, old_id);
  if (old == nullptr) {
    return UsageError(absl::StrCat("there is no member ", old_id, " in ",
                                   all.configuration()));
  }
  const MemberInfo* known = FindMember(all, newcomer.id());
  if (known != nullptr && known->voter()) {
    return UsageError(absl::StrCat("member ", known->id(),
                                   " is already a voter; to remove the other "
                                   "member: quorate member remove ",
                                   old_id));
  }
  return absl::OkStatus();
}

absl::StatusOr<ChangeMembershipResponse> Replace(
    Context& context, const MembersResponse& all,
    const ChangeMembershipRequest& request, const NewMember& newcomer,
    const ReplaceOptions& options) {
  RETURN_IF_ERROR(CheckSense(all, request.remove(0), newcomer));
  if (FindMember(all, newcomer.id()) == nullptr) {
    ASSIGN_OR_RETURN(client::AdminClient * admin, context.Admin());
    RETURN_IF_ERROR(AddNewcomer(context, *admin, newcomer, options));
  }
  return CarryOut(context, request, options.change);
}

// Returns `failure`, unless this or another change has made the replacement.
absl::StatusOr<ChangeMembershipResponse> AwaitReplaced(
    client::AdminClient& admin, uint64_t old_id, uint64_t new_id,
    const absl::Status& failure) {
  const absl::Time deadline = absl::Now() + kJointTimeout;
  while (absl::Now() < deadline) {
    const absl::StatusOr<MembersResponse> all = admin.MembersWithHistory();
    const MemberInfo* member = all.ok() ? FindMember(*all, new_id) : nullptr;
    if (member == nullptr || !member->voter()) break;
    if (IsSettled(*all)) {
      if (WasRemoved(*all, old_id)) return AlreadyMade(*all);
      break;
    }
    absl::SleepFor(absl::Milliseconds(50));
  }
  return failure;
}

absl::Status RunReplace(Context& context, ReplaceOptions options) {
  ASSIGN_OR_RETURN(uint64_t old_id, ParseMemberId(options.old_member));
  ASSIGN_OR_RETURN(const uint64_t change_id, ChangeIdFor(options.change));
  if (!options.change.retry_for) options.change.retry_for = kDefaultRetry;
  ASSIGN_OR_RETURN(client::AdminClient * admin, context.Admin());
  ChangeMembershipRequest request;
  request.set_change_id(change_id);
  ASSIGN_OR_RETURN(MembersResponse all, admin->Members());
  if (options.by.empty()) {
    ASSIGN_OR_RETURN(
        const MemberInfo there,
        AwaitMachine(context, old_id, *options.change.retry_for, all));
    if (there.stands_in_for() == 0) {
      if (there.id() == old_id || !there.voter()) return ByIsRequired(old_id);
      PrintChange(context.console(), request, AlreadyMade(all),
                  options.change.no_wait);
      return absl::OkStatus();
    }
    // If the machine has healed before, it replaces a later id than its first.
    old_id = there.stands_in_for();
    options.by = absl::StrCat(there.id());
  }
  ASSIGN_OR_RETURN(const NewMember newcomer,
                   FindNewcomer(*admin, all, options.by));
  request.add_promote(newcomer.id());
  request.add_remove(old_id);
  absl::StatusOr<ChangeMembershipResponse> response =
      Replace(context, all, request, newcomer, options);
  // The leader replaces a lost disk by itself, and may have been faster.
  if (!response.ok()) {
    response = AwaitReplaced(*admin, old_id, newcomer.id(), response.status());
  }
  RETURN_IF_ERROR(response.status());
  PrintChange(context.console(), request, *response, options.change.no_wait);
  return absl::OkStatus();
}

}  // namespace

void AddMemberReplaceVerb(Verb& group, Context& context) {
  auto options = std::make_shared<ReplaceOptions>();
  Verb verb =
      group.AddVerb("replace",
                    "replace a member in one joint change. The new member is "
                    "first added as a learner, and the command waits until it "
                    "may be promoted (at most 5m, or --retry-for)");
  verb.Positional("ID", &options->old_member,
                  "the member to remove permanently")
      .Option("--by", &options->by, "ID|HOST:PORT",
              "the replacement: a learner's id, or the address of a running "
              "member that is waiting to join (default: the learner that has "
              "joined from the address of ID)");
  AddChangeOptions(verb, options->change);
  verb.Example("quorate member replace 2")
      .Example("quorate member replace 2 --by 4")
      .Example("quorate member replace 2 --by 127.0.0.1:7004 --retry-for 10m")
      .Does([options, &context] { return RunReplace(context, *options); });
}

}  // namespace quorate::tools
