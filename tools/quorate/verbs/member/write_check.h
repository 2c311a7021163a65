// The part of `quorate health` that asks whether writes can be stored.

#ifndef QUORATE_TOOLS_QUORATE_VERBS_MEMBER_WRITE_CHECK_H_
#define QUORATE_TOOLS_QUORATE_VERBS_MEMBER_WRITE_CHECK_H_

#include "absl/status/status.h"
#include "tools/quorate/context.h"

namespace quorate::tools {

// Returns an error, with advice, if full or hung disks stop all writes, or if
// the tree is full. It warns of a tree that is nearly full. It sends one
// write that changes nothing, because only that proves that the disks work.
absl::Status CheckWritesAreStored(Context& context);

// The part of that which needs no write, for a caller that may not use znodes.
// It waits until a leader reports a quorum of fit voters, or returns Timeout.
absl::Status CheckLeaderReportsWrites(Context& context);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_QUORATE_VERBS_MEMBER_WRITE_CHECK_H_
