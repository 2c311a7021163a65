// The outcome that rule 17 promises, for both simulators. It tries each crash,
// and so shares no arithmetic with the rule.
//
// It is inline because the simulators link different builds of the core.

#ifndef QUORATE_TESTS_SIMULATION_COMMON_SPARE_VOTER_CHECK_H_
#define QUORATE_TESTS_SIMULATION_COMMON_SPARE_VOTER_CHECK_H_

#include <algorithm>
#include <cstddef>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "coord/base/ids.h"
#include "coord/consensus/membership/admission.h"
#include "coord/consensus/membership/configuration.h"

namespace quorate::simulation {

inline bool SurvivesAnyCrash(const std::vector<MemberId>& voters,
                             const std::set<MemberId>& up) {
  return std::ranges::all_of(voters, [&](MemberId victim) {
    const auto left = std::ranges::count_if(
        voters, [&](MemberId id) { return id != victim && up.contains(id); });
    return 2 * static_cast<size_t>(left) > voters.size();
  });
}

// Returns "" unless the leader has accepted, without `allow_fewer`, a removal
// that takes the tolerance of a failure from one to none. `known` is what that
// leader shows of its members.
inline std::string WhyLastSpareIsSpent(
    const consensus::MembershipChange& change,
    const consensus::AdmissionDecision& decision,
    const consensus::AdmissionFacts& known) {
  const consensus::Configuration& joint = decision.next;
  if (change.allow_fewer || change.remove.empty() || !joint.IsJoint())
    return "";
  std::set<MemberId> up;
  for (const consensus::MemberFacts& member : known.members) {
    if (member.last_heard_ms && !member.disk_hung && !member.link_stuck &&
        known.now_ms - *member.last_heard_ms <= joint.limits().contact_ms) {
      up.insert(member.key.id);
    }
  }
  if (!SurvivesAnyCrash(joint.outgoing_voters(), up) ||
      SurvivesAnyCrash(joint.voters(), up)) {
    return "";
  }
  return absl::StrCat("leader ", ToString(known.leader), " accepts ",
                      joint.Describe(),
                      ", which takes the last spare voter (rule 17)");
}

}  // namespace quorate::simulation

#endif  // QUORATE_TESTS_SIMULATION_COMMON_SPARE_VOTER_CHECK_H_
