#include "tools/provision/fit_quorum.h"

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/strings/str_cat.h"
#include "coord/client/error_detail.h"
#include "coord/consensus/membership/quorum.h"
#include "coord/consensus/membership/rule.h"
#include "tools/common/failure.h"
#include "tools/provision/machine.h"
#include "tools/provision/view.h"

namespace quorate::tools {
namespace {

using coord::v1::MemberInfo;

bool IsFitVoter(const MemberInfo& member) {
  return !IsLearner(member) && member.fitness() == MemberInfo::FITNESS_FIT;
}

// A joint configuration needs a majority of each half.
bool HasReportedQuorum(const coord::v1::MembersResponse& members,
                       absl::FunctionRef<bool(const MemberInfo&)> counts) {
  for (const auto votes : {&MemberInfo::voter, &MemberInfo::outgoing_voter}) {
    size_t voters = 0;
    size_t counted = 0;
    for (const MemberInfo& member : members.members()) {
      if (!(member.*votes)()) continue;
      ++voters;
      if (counts(member)) ++counted;
    }
    if (voters > 0 && counted < consensus::MajorityOf(voters)) return false;
  }
  return true;
}

}  // namespace

std::vector<std::string> FitVoters(const coord::v1::MembersResponse& members) {
  std::vector<std::string> addresses;
  for (const MemberInfo& member : members.members()) {
    if (IsFitVoter(member)) addresses.push_back(member.address());
  }
  return addresses;
}

absl::Status CheckFitQuorum(const coord::v1::MembersResponse& members) {
  if (HasReportedQuorum(members, IsFitVoter)) return absl::OkStatus();
  const bool only_lags = HasReportedQuorum(members, [](const MemberInfo& one) {
    return IsFitVoter(one) || one.fitness() == MemberInfo::FITNESS_LAGGING;
  });
  std::string message =
      only_lags ? "the leader answers, but too many voters lag behind it"
                : "the leader answers, but no quorum can store a write";
  for (const MemberInfo& member : members.members()) {
    if (IsLearner(member) || IsFitVoter(member)) continue;
    Machine machine;
    machine.id = member.id();
    machine.address = member.address();
    machine.voter = true;
    machine.fitness = member.fitness();
    absl::StrAppend(&message, ". The ", DescribeTrouble(machine));
  }
  return TimeoutError(message);
}

absl::Status CheckCertificatesAllowStop(
    const coord::v1::MembersResponse& members, uint64_t id,
    const Answers& answers) {
  const MemberInfo* leaving = FindMember(members, id);
  if (leaving == nullptr || !leaving->voter()) return absl::OkStatus();
  std::string refused;
  const auto remains = [&](const MemberInfo& member) {
    if (member.id() == id) return false;
    const auto answer = answers.find(member.address());
    if (answer == answers.end() ||
        !client::IsCertificateFailure(answer->second.status())) {
      return IsFitVoter(member);
    }
    refused =
        absl::StrCat(member.id(), " (", answer->second.status().message(), ")");
    return false;
  };
  if (HasReportedQuorum(members, remains) || refused.empty())
    return absl::OkStatus();
  return RuleError(
      consensus::Rule::kLiveQuorum,
      absl::StrCat("without member ", id, ", the quorum needs member ", refused,
                   ", to which no new connection succeeds; replace its "
                   "certificate first"));
}

}  // namespace quorate::tools
