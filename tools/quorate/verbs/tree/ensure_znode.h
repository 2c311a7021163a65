// Znodes that are made unless they are there.

#ifndef QUORATE_TOOLS_QUORATE_VERBS_TREE_ENSURE_ZNODE_H_
#define QUORATE_TOOLS_QUORATE_VERBS_TREE_ENSURE_ZNODE_H_

#include <string>

#include "absl/status/status.h"
#include "tools/quorate/context.h"

namespace quorate::tools {

// Creates a znode. OK also if it is there already, whatever its data, even if
// the user may create nothing there. Else errors as Context::Write().
absl::Status EnsureZnode(Context& context, const std::string& path,
                         const std::string& data);

// Creates what is missing above `path`.
absl::Status EnsureParents(Context& context, const std::string& path);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_QUORATE_VERBS_TREE_ENSURE_ZNODE_H_
