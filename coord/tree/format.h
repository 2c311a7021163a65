// The data format: which txns and snapshots an ensemble may write.
//
// It is part of the replicated state and only rises. The leader raises it once
// every member can read the new format, so that old and new releases run
// together during a rolling upgrade.

#ifndef QUORATE_COORD_TREE_FORMAT_H_
#define QUORATE_COORD_TREE_FORMAT_H_

#include <cstddef>
#include <cstdint>

#include "absl/strings/string_view.h"

namespace quorate::tree {

inline constexpr uint32_t kFirstFormat = 1;
// Adds null data, MoveSessionTxn, and multis above kFirstFormatMultiOps.
inline constexpr uint32_t kZooKeeperFormat = 2;
// Adds znodes for which IsLarge() holds. The first such znode raises the
// format.
inline constexpr uint32_t kLargeZnodesFormat = 3;
// Adds what release 0.4.0 is the first to read. In the tree, that is
// DrainSessionTxn, and multis above kThirdFormatMultiOps or
// kThirdFormatMultiParts.
inline constexpr uint32_t kFourthFormat = 4;
inline constexpr uint32_t kNewestFormat = kFourthFormat;

inline constexpr size_t kFirstFormatMultiOps = 4096;
inline constexpr size_t kFirstFormatPathBytes = 4096;
inline constexpr size_t kFirstFormatDataBytes = 0xfffff;
inline constexpr size_t kThirdFormatMultiOps = 65'536;
// Operations and ACL entries together.
inline constexpr size_t kThirdFormatMultiParts = 100'000;

inline bool IsLarge(absl::string_view path, absl::string_view data) {
  return path.size() > kFirstFormatPathBytes ||
         data.size() > kFirstFormatDataBytes;
}

}  // namespace quorate::tree

#endif  // QUORATE_COORD_TREE_FORMAT_H_
