// The JSON document that export writes and import reads. Pure functions.
//
//   {"format": 1, "znodes": [
//     {"path": "/app", "data": "text", "acl": "world:anyone:r",
//      "version": 7, "acl_version": 1, "sequence": 2},
//     {"path": "/app/jobs", "data_base64": "/w==", "container": true},
//     {"path": "/app/lease", "data": null, "ttl_ms": 30000}]}
//
// "sequence" is the number of the next sequential child. A counter that is 0 is
// left out.

#ifndef QUORATE_TOOLS_SUBTREE_SUBTREE_JSON_H_
#define QUORATE_TOOLS_SUBTREE_SUBTREE_JSON_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "coord/client/types.h"
#include "coord/runtime/json.h"

namespace quorate::tools {

// The requests that create a subtree: its root first, and each parent before
// its children. An empty ACL is one that the document does not state.
using Subtree = std::vector<client::Create>;

// The number that the znode's next sequential child gets.
int32_t SequenceOf(const client::Stat& stat);

// An ACL as a list of {"scheme", "id", "permissions"}, which "acl" may also be.
Json AclJson(const client::Acl& acl);

// Sorts the znodes into that order.
void SortSubtree(Subtree& subtree);

// Puts each znode on a line of its own, unless `one_line`.
std::string FormatSubtree(const Subtree& subtree, bool one_line);

// Accepts the znodes in any order. Usage errors name the znode and the key.
absl::StatusOr<Subtree> ParseSubtree(absl::string_view text);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_SUBTREE_SUBTREE_JSON_H_
