// The data format: which txns and snapshots an ensemble may write.
//
// It is part of the replicated state and only rises. The leader raises it once
// every member can read the new format, so that old and new releases run
// together during a rolling upgrade.

#ifndef QUORATE_COORD_TREE_FORMAT_H_
#define QUORATE_COORD_TREE_FORMAT_H_

#include <cstddef>
#include <cstdint>

namespace quorate::tree {

inline constexpr uint32_t kFirstFormat = 1;
// Adds null data, MoveSessionTxn, and multis above kFirstFormatMultiOps.
inline constexpr uint32_t kZooKeeperFormat = 2;
inline constexpr uint32_t kNewestFormat = kZooKeeperFormat;

inline constexpr size_t kFirstFormatMultiOps = 4096;

}  // namespace quorate::tree

#endif  // QUORATE_COORD_TREE_FORMAT_H_
