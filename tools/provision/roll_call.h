// RollCall: views of an ensemble in which a machine counts as heard only if the
// leader has heard it since the command began.
//
// Earlier contact proves nothing, because the machine may have been wiped a
// moment before the command. Blocks; not thread-safe.

#ifndef QUORATE_TOOLS_PROVISION_ROLL_CALL_H_
#define QUORATE_TOOLS_PROVISION_ROLL_CALL_H_

#include <optional>

#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "tools/provision/ensemble.h"
#include "tools/provision/view.h"

namespace quorate::tools {

// The last messages of a machine may reach the leader this long after its
// death.
inline constexpr absl::Duration kLastMessagesInFlight = absl::Milliseconds(200);

class RollCall {
 public:
  // `ensemble` must outlive it.
  explicit RollCall(Ensemble& ensemble) : ensemble_(ensemble) {}

  // Gives running machines a second to answer, at first and after an election.
  // Fails like Ensemble::Look() and ViewOf().
  absl::StatusOr<EnsembleView> View();

 private:
  Ensemble& ensemble_;
  std::optional<absl::Time> first_answer_;
};

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_PROVISION_ROLL_CALL_H_
