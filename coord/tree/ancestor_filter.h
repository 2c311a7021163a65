// AncestorFilter: finds the ancestors of a path that may be in a set of paths,
// in one pass over the path. It keeps only hashes, so the caller must still
// look each result up. Not thread-safe.

#ifndef QUORATE_COORD_TREE_ANCESTOR_FILTER_H_
#define QUORATE_COORD_TREE_ANCESTOR_FILTER_H_

#include <cstddef>
#include <cstdint>

#include "absl/container/flat_hash_map.h"
#include "absl/container/inlined_vector.h"
#include "absl/strings/string_view.h"

namespace quorate::tree {

class AncestorFilter {
 public:
  using Paths = absl::InlinedVector<absl::string_view, 4>;

  // A path stays in the set until it is removed as often as it was added.
  void Add(absl::string_view path);
  void Remove(absl::string_view path);
  bool empty() const { return counts_.empty(); }

  // Returns prefixes of `path`, from the root down, without `path` itself.
  Paths AncestorsOf(absl::string_view path) const;

 private:
  absl::flat_hash_map<uint64_t, size_t> counts_;  // by the hash of a path
};

}  // namespace quorate::tree

#endif  // QUORATE_COORD_TREE_ANCESTOR_FILTER_H_
