// The wait for the outcome of a membership change that a leader has accepted.

#ifndef QUORATE_TOOLS_PROVISION_OUTCOME_H_
#define QUORATE_TOOLS_PROVISION_OUTCOME_H_

#include <cstdint>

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
// Timeout if the outcome is still unknown after `timeout`. Calls `pause`
// between two polls, and returns its error.
absl::StatusOr<coord::v1::MembersResponse> AwaitOutcome(
    Ensemble& ensemble, uint64_t change_id, absl::Duration timeout,
    absl::FunctionRef<absl::Status(absl::Duration)> pause);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_PROVISION_OUTCOME_H_
