// Keeps a ZooKeeper server from serving files that an ensemble has outdated,
// however it is started. The block consists of two added files, on either of
// which ZooKeeper exits. None of its own files is changed.

#ifndef QUORATE_COORD_ZOOKEEPER_IMPORT_BLOCK_H_
#define QUORATE_COORD_ZOOKEEPER_IMPORT_BLOCK_H_

#include <string>

#include "absl/status/status.h"
#include "coord/zookeeper/import/data_directory.h"

namespace quorate::zookeeper::importer {

// ZooKeeper logs this name just before it exits.
inline constexpr char kBlockingSnapshot[] =
    "snapshot.7fffffffffffffff.OUTDATED-run-quorate-zookeeper-go-back";
// Releases before 3.6 pass over a snapshot whose name has a suffix.
inline constexpr char kBlockingLog[] = "log.7fffffffffffffff";

// Both are durable, may be repeated, and skip a directory that does not exist.
absl::Status BlockZooKeeper(const Directories& zookeeper);
absl::Status UnblockZooKeeper(const Directories& zookeeper);

bool IsBlocked(const Directories& zookeeper);

// Returns "delete A and B", for advice on how to lift the block by hand.
std::string HowToUnblock(const Directories& zookeeper);

}  // namespace quorate::zookeeper::importer

#endif  // QUORATE_COORD_ZOOKEEPER_IMPORT_BLOCK_H_
