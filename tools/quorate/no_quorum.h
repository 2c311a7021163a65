// Explains a failed command whose cause is that the ensemble has no quorum.

#ifndef QUORATE_TOOLS_QUORATE_NO_QUORUM_H_
#define QUORATE_TOOLS_QUORATE_NO_QUORUM_H_

#include "absl/status/status.h"
#include "tools/quorate/context.h"

namespace quorate::tools {

// If `status` means that nothing served the command in time, asks every
// endpoint for its state. If members answer and none has a leader, returns the
// same error with a message that says so and names them. A command that knows
// only brokers asks them instead. Otherwise returns `status`.
absl::Status ExplainNoQuorum(Context& context, const absl::Status& status);

// Marks an error that only lists what each address has answered. If
// ExplainNoQuorum() finds the cause, it keeps that list for --json alone.
absl::Status AsListOfAddresses(absl::Status status);

// Marks an error that a quorum would not cure. ExplainNoQuorum() leaves it as
// it is.
absl::Status AsUnrelatedToQuorum(absl::Status status);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_QUORATE_NO_QUORUM_H_
