// RecentZnodes: where the znodes are that were looked up of late.
//
// Part of Tree. Most writes are of few znodes, each of which is looked up
// several times at each member; from here that takes one comparison, not one
// for each step of a search at each level. Not thread-safe.

#ifndef QUORATE_COORD_TREE_RECENT_ZNODES_H_
#define QUORATE_COORD_TREE_RECENT_ZNODES_H_

#include <cstddef>
#include <cstdint>
#include <vector>

#include "absl/strings/string_view.h"
#include "coord/tree/znode.h"

namespace quorate::tree {

class RecentZnodes {
 public:
  // nullptr: it is to be looked for in the tree.
  const Znode* Find(absl::string_view path) const;
  // `node` is at `path`, which is valid.
  void Remember(absl::string_view path, const Znode& node);
  // The znode at `path` is about to be another object, or none.
  void Forget(absl::string_view path);

 private:
  // A thousand znodes have few of these in common.
  static constexpr size_t kSlots = 16'384;

  // By hash of the path; another with the same one takes its place.
  std::vector<const Znode*> slots_ = std::vector<const Znode*>(kSlots);
  // More bits of each hash, so that a miss rarely has to load a znode.
  std::vector<uint8_t> tags_ = std::vector<uint8_t>(kSlots);
};

}  // namespace quorate::tree

#endif  // QUORATE_COORD_TREE_RECENT_ZNODES_H_
