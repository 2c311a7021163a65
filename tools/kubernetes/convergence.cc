#include "tools/kubernetes/convergence.h"

#include <algorithm>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "tools/provision/set_limit.h"

namespace quorate::tools::kubernetes {
namespace {

using coord::v1::MemberInfo;
using coord::v1::MembersResponse;

coord::v1::ChangeMembershipRequest& AddProposal(const MembersResponse& members,
                                                std::string description,
                                                Proposals& proposals) {
  Proposal& proposal = proposals.changes.emplace_back();
  proposal.description = std::move(description);
  proposal.request.set_expected_version(members.configuration_version());
  return proposal.request;
}

void ProposeLimits(const MembersResponse& members, int replicas,
                   coord::v1::MembershipLimits limits, std::string description,
                   Proposals& proposals) {
  // A removed member rejoins until its pod stops, and must not vote again.
  limits.set_auto_promote(false);
  limits.set_min_voters(std::min<uint32_t>(
      limits.min_voters(), std::min(replicas, CountVoters(members))));
  if (limits.SerializeAsString() == members.limits().SerializeAsString())
    return;
  *AddProposal(members, std::move(description), proposals).mutable_limits() =
      std::move(limits);
}

std::string NameMember(const MemberInfo& member) {
  return absl::StrCat(member.voter() ? "voter " : "learner ", member.id(),
                      " at ", member.address());
}

}  // namespace

int CountVoters(const MembersResponse& members) {
  return static_cast<int>(
      std::count_if(members.members().begin(), members.members().end(),
                    [](const MemberInfo& member) { return member.voter(); }));
}

Proposals ProposeChanges(const Pod& pod, const Wanted& wanted,
                         const MembersResponse& members,
                         absl::FunctionRef<bool(int)> stops_soon) {
  Proposals proposals;
  if (wanted.replicas == 0 || members.joint()) return proposals;
  ProposeLimits(members, wanted.replicas, members.limits(),
                "fit the limits to the StatefulSet's size", proposals);
  coord::v1::MembershipLimits limits = members.limits();
  for (const std::string& limit : wanted.limits)
    proposals.bad_limit.Update(SetLimit(limit, limits));
  ProposeLimits(members, wanted.replicas, limits, "set the chart's limits",
                proposals);

  std::vector<const MemberInfo*> leaving;
  for (const MemberInfo& member : members.members()) {
    const std::optional<int> ordinal = pod.OrdinalOf(member.address());
    if (!ordinal) continue;
    if (*ordinal >= wanted.replicas) {
      leaving.push_back(&member);
    } else if (!member.voter() && member.stands_in_for() == 0) {
      // The leader itself replaces the member of a lost volume.
      AddProposal(members, "promote " + NameMember(member), proposals)
          .add_promote(member.id());
    }
  }
  // Voters go first, because their pods wait for it; of those the one that has
  // been silent longest, and the leader last.
  std::ranges::stable_sort(leaving, {}, [&](const MemberInfo* member) {
    const int64_t silent_ms = member->has_last_heard_ms()
                                  ? member->last_heard_ms()
                                  : std::numeric_limits<int64_t>::max();
    return std::tuple(!member->voter(), member->id() == members.leader_id(),
                      -silent_ms);
  });
  for (const MemberInfo* member : leaving) {
    auto& request =
        AddProposal(members, "remove " + NameMember(*member), proposals);
    request.add_remove(member->id());
    // Fewer than three are what the operator has named. And a voter that stops
    // before its removal would cost the quorum, and not only the spare voter.
    request.set_allow_fewer(wanted.replicas < 3 ||
                            stops_soon(*pod.OrdinalOf(member->address())));
  }
  return proposals;
}

}  // namespace quorate::tools::kubernetes
