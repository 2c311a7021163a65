// Applies acl_rules.h to a znode's descendants, for `acl set`. Below the root,
// this leaves out /zookeeper and /broker, whose servers depend on their ACLs.

#ifndef QUORATE_TOOLS_SUBTREE_SUBTREE_ACLS_H_
#define QUORATE_TOOLS_SUBTREE_SUBTREE_ACLS_H_

#include <cstddef>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "coord/client/types.h"
#include "tools/subtree/acl_rules.h"
#include "tools/subtree/pipeline.h"

namespace quorate::tools {

// Returns Usage if a client could keep a permission below `path` that `change`
// takes away, or if the caller cannot check that.
absl::Status CheckNoPermissionKeptBelow(const Pipeline& pipeline,
                                        const std::string& path,
                                        const AclChange& change);

// Repeats that check after the change, if the children of `path` have changed
// between its stats `checked` and `written`. A new child may have inherited the
// old ACL. Returns SubtreeChanged in place of Usage.
absl::Status CheckChildrenCreatedMeanwhile(const Pipeline& pipeline,
                                           const std::string& path,
                                           const AclChange& change,
                                           const client::Stat& checked,
                                           const client::Stat& written);

// Returns Usage if `change` would give somebody a new permission on a
// descendant whose ACL is not that of `path`, or if the caller may not list
// `path`.
absl::Status CheckNoPrivateOpenedBelow(const Pipeline& pipeline,
                                       const std::string& path,
                                       const AclChange& change);

struct SubtreeAclResult {
  client::WriteResult top;
  size_t descendants = 0;
};

// Gives `acl` to `path` and all its descendants, but not atomically. With
// `checked`, it leaves out a descendant on which that change would by now give
// somebody a new permission. It goes on after such a znode, or a descendant's
// NoAuth, and returns an error at the end.
absl::StatusOr<SubtreeAclResult> SetSubtreeAcl(
    const Pipeline& pipeline, const std::string& path, const client::Acl& acl,
    const std::optional<AclChange>& checked);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_SUBTREE_SUBTREE_ACLS_H_
