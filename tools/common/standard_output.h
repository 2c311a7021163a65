// Checks that what a command has written to standard output was accepted.
//
// `out` is the stream of standard output. Only the main thread may call these.

#ifndef QUORATE_TOOLS_COMMON_STANDARD_OUTPUT_H_
#define QUORATE_TOOLS_COMMON_STANDARD_OUTPUT_H_

#include <ostream>

#include "absl/status/status.h"

namespace quorate::tools {

// Flushes `out`, and returns false if any write so far has failed. That
// includes an error that a network file system reports only when a file is
// closed. Such an error is reported only once, so `out` stays failed. Nothing
// is synced.
[[nodiscard]] bool FlushOutput(std::ostream& out);

// The same if more output may follow. On FUSE it does not ask for deferred
// errors, because a mounted object store ends its upload at the first close.
[[nodiscard]] bool FlushPartialOutput(std::ostream& out);

// Asks the file system only at the first call.
bool IsOutputOnFuse();

// Returns the result of a program that is about to exit: `status`, or a Local
// error if it has succeeded but its output is incomplete. Raises SIGPIPE
// instead if the reader of its pipe has gone.
absl::Status FinishOutput(std::ostream& out, absl::Status status);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_COMMON_STANDARD_OUTPUT_H_
