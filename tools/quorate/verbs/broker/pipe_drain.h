// Waiting for the reader of a pipe to catch up.

#ifndef QUORATE_TOOLS_QUORATE_VERBS_BROKER_PIPE_DRAIN_H_
#define QUORATE_TOOLS_QUORATE_VERBS_BROKER_PIPE_DRAIN_H_

#include "tools/common/interrupt.h"

namespace quorate::tools {

// Returns when the pipe `fd` is empty, its reader is gone or `interrupt` has
// come; at once if `fd` is neither a pipe nor a Unix socket. Unlike
// AwaitReader() it does not delay a fast reader, and does not say whether the
// reader stays.
void AwaitEmptyPipe(int fd, const Interrupt& interrupt);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_QUORATE_VERBS_BROKER_PIPE_DRAIN_H_
