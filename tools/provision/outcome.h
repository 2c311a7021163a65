// The outcomes of a membership change: accepted, refused, or already made.

#ifndef QUORATE_TOOLS_PROVISION_OUTCOME_H_
#define QUORATE_TOOLS_PROVISION_OUTCOME_H_

#include <cstdint>
#include <optional>
#include <string>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "proto/coord/v1/admin.pb.h"
#include "tools/provision/ensemble.h"

namespace quorate::tools {

// Asks any member that answers until the change is done, and returns the
// members at that time. Fails with the leader's refusal if it has dropped the
// change (rule 15), with TakenBack if a new leader does not have it, and with
// Timeout if the outcome is still unknown after `timeout`, or at once if a
// member demands a certificate. Calls `pause` between two polls, and returns
// its error.
absl::StatusOr<coord::v1::MembersResponse> AwaitOutcome(
    Ensemble& ensemble, uint64_t change_id, absl::Duration timeout,
    absl::FunctionRef<absl::Status(absl::Duration)> pause);

struct Retry {
  absl::Duration pause;
  std::string why;  // for the line of progress
};
// Returns nothing unless `failure` is a refusal that time may end.
std::optional<Retry> RetryAfterRefusal(const absl::Status& failure);

// Rule 17 counts a voter as up for a moment after it has stopped. Returns how
// long to wait before asking again, or nothing if `refusal` is final because
// the leader has heard that voter since the first refusal, `elapsed` ago.
std::optional<absl::Duration> PauseForStoppedVoter(
    const coord::v1::ErrorDetail& refusal, absl::Duration elapsed);

// The answer to a change whose result `members` have already.
coord::v1::ChangeMembershipResponse AlreadyMade(
    const coord::v1::MembersResponse& members);

using JointStep = std::optional<coord::v1::PastConfiguration>;

// Returns the committed joint configuration in which the members of `request`
// gained or lost their votes, if the history has it. An id gains its vote once
// and loses it once, so no other change can be mistaken for this one.
JointStep FindJointStep(const coord::v1::MembersResponse& members,
                        const coord::v1::ChangeMembershipRequest& request);

// Whether the newest configuration has all that `request` asks for. A newcomer
// without an id is looked up by its address.
bool HasResultOf(const coord::v1::MembersResponse& members,
                 const coord::v1::ChangeMembershipRequest& request);

struct ChangeResult {
  coord::v1::ChangeMembershipResponse response;
  JointStep joint = {};
};

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_PROVISION_OUTCOME_H_
