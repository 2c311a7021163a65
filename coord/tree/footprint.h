// Footprint: how much memory the parts of a tree count for.
//
// The numbers are estimates that follow from the content alone, so all members
// agree on a tree's size. They are not stored, and a release may change them.

#ifndef QUORATE_COORD_TREE_FOOTPRINT_H_
#define QUORATE_COORD_TREE_FOOTPRINT_H_

#include <cstddef>
#include <cstdint>

#include "absl/strings/string_view.h"
#include "coord/base/ids.h"
#include "coord/tree/acl.h"
#include "coord/tree/path.h"

namespace quorate::tree {

// The size beyond which a tree may not grow.
struct SizeLimit {
  uint64_t max_bytes = 0;  // 0: no limit
  MemberId member = {};    // whose limit it is
};

// Returns the footprint of a znode without its data and its ACL.
inline int64_t ZnodeFootprint(absl::string_view path, int64_t ephemeral_owner) {
  // A leaf takes about 100 bytes, and a parent about 200.
  constexpr size_t kFixedBytes = 160;
  // Ephemerals, containers and TTL znodes are also indexed by their paths.
  return static_cast<int64_t>(kFixedBytes + BaseName(path).size() +
                              (ephemeral_owner != 0 ? path.size() : 0));
}

// Each distinct ACL counts once. It is kept as entries, as a key, and by a
// snapshot that is being written.
inline int64_t AclFootprint(const Acl& acl) {
  size_t bytes = 256;
  for (const AclEntry& entry : acl) {
    bytes += 96 + 3 * (entry.identity.scheme.size() + entry.identity.id.size());
  }
  return static_cast<int64_t>(bytes);
}

}  // namespace quorate::tree

#endif  // QUORATE_COORD_TREE_FOOTPRINT_H_
