// The rules by which `acl set` judges the ACL of a descendant. Pure.
//
// No ACL here has the scheme "auth". A hidden digest, which is what a caller
// without the admin permission sees, may stand for any password of its user.

#ifndef QUORATE_TOOLS_SUBTREE_ACL_RULES_H_
#define QUORATE_TOOLS_SUBTREE_ACL_RULES_H_

#include <optional>

#include "coord/client/types.h"

namespace quorate::tools {

// The ACL of the top znode before and after the command.
struct AclChange {
  client::Acl before;
  client::Acl after;
};

// Whether any client loses a permission at the top.
bool TakesAway(const AclChange& change);

// Returns an entry of the descendant's ACL `below` by which a client could keep
// a permission that it loses at the top. The result has only those permissions.
std::optional<client::AclEntry> FindKeptPermission(const AclChange& change,
                                                   const client::Acl& below);

// Returns an entry of the new ACL by which a client would gain a permission if
// that ACL replaced `below`. One that equals the top's is meant to follow it.
std::optional<client::AclEntry> FindGainedPermission(const AclChange& change,
                                                     const client::Acl& below);

bool HasHiddenDigests(const client::Acl& acl);

inline constexpr char kHiddenDigestsHint[] =
    "log in as a user with the admin permission. A znode's creator does not "
    "get that with an inherited ACL that has digests, because it would show "
    "their hashes; create the znode with --acl, such as --acl auth::cdrwa";

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_SUBTREE_ACL_RULES_H_
