// The ACLs of a znode's descendants, for `acl set`. Below the root, this leaves
// out /zookeeper and /broker, whose servers depend on their ACLs.

#ifndef QUORATE_TOOLS_QUORATE_VERBS_TREE_SUBTREE_ACLS_H_
#define QUORATE_TOOLS_QUORATE_VERBS_TREE_SUBTREE_ACLS_H_

#include <cstddef>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "coord/client/types.h"
#include "tools/quorate/context.h"

namespace quorate::tools {

// Returns Usage if a descendant of `path` has a reader whom `acl` shuts out.
// Warns if the caller may not list all descendants.
absl::Status CheckNoOtherReaderBelow(Context& context, const std::string& path,
                                     const client::Acl& acl);

// Returns Usage if `acl` would give somebody a new permission on a descendant
// whose ACL is not that of `path`, or if the caller may not list `path`.
absl::Status CheckNoPrivateOpenedBelow(Context& context,
                                       const std::string& path,
                                       const client::Acl& acl);

struct SubtreeAclResult {
  client::WriteResult top;
  size_t descendants = 0;
};

// Gives `acl` to `path` and all its descendants, but not atomically. It goes on
// after a descendant's NoAuth, and returns that error at the end.
absl::StatusOr<SubtreeAclResult> SetSubtreeAcl(Context& context,
                                               const std::string& path,
                                               const client::Acl& acl);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_QUORATE_VERBS_TREE_SUBTREE_ACLS_H_
