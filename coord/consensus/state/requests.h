// What a member would answer to a request now, and where a change of membership
// stands. These functions change nothing.

#ifndef QUORATE_COORD_CONSENSUS_STATE_REQUESTS_H_
#define QUORATE_COORD_CONSENSUS_STATE_REQUESTS_H_

#include <cstdint>
#include <optional>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "coord/consensus/membership/admission.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/consensus/state/core_state.h"

namespace quorate::consensus {

// Returns what Core::Propose() would say of a payload of at most `bytes`.
absl::Status CanPropose(const CoreState& state, uint64_t bytes);
// Returns what Core::ChangeMembership() would decide.
AdmissionDecision PlanMembership(const CoreState& state,
                                 const MembershipChange& change);
// Returns what a leader knows of its members; nothing on any other member.
std::optional<AdmissionFacts> AdmissionFactsOf(const CoreState& state);

// Where a membership change stands (rule 18).
enum class ChangeState {
  kUnknown,    // never accepted, or forgotten (kRememberedChanges)
  kPending,    // accepted, not committed
  kJoint,      // the joint configuration is committed
  kCommitted,  // the final configuration is committed
  kDone,       // and something after it: old members may be shut down
};
absl::string_view ChangeStateName(ChangeState state);
ChangeState StateOfChange(const CoreState& state, uint64_t change_id);

// Returns the decision on a change that waits for its round of heartbeats, or
// was the last to be dropped; nullptr for any other. Valid until the next
// input.
const AdmissionDecision* UnconfirmedDecision(const CoreState& state,
                                             uint64_t change_id);

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_STATE_REQUESTS_H_
