// Deleting a subtree of any size.

#ifndef QUORATE_TOOLS_SUBTREE_DELETE_TREE_H_
#define QUORATE_TOOLS_SUBTREE_DELETE_TREE_H_

#include <string>

#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "coord/client/session.h"
#include "coord/client/types.h"
#include "tools/common/console.h"

namespace quorate::tools {

// Deletes `path` atomically if the ensemble can do that, and otherwise child by
// child. Returns the result of deleting `path` itself. After an error, such as
// Timeout at `deadline`, a part may be deleted.
absl::StatusOr<client::WriteResult> DeleteTree(
    client::Session& session, const std::string& path,
    absl::Duration request_timeout, Progress& progress,
    absl::Time deadline = absl::InfiniteFuture());

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_SUBTREE_DELETE_TREE_H_
