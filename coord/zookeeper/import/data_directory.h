// Recovers a stopped ZooKeeper server's database from its directories.

#ifndef QUORATE_COORD_ZOOKEEPER_IMPORT_DATA_DIRECTORY_H_
#define QUORATE_COORD_ZOOKEEPER_IMPORT_DATA_DIRECTORY_H_

#include <string>

#include "absl/status/statusor.h"
#include "coord/runtime/file_system.h"
#include "coord/zookeeper/import/database.h"
#include "coord/zookeeper/import/report.h"

namespace quorate::zookeeper::importer {

// Each may name the directory of zoo.cfg or its subdirectory version-2.
struct Directories {
  std::string data;      // dataDir, or a single snapshot file
  std::string log = {};  // dataLogDir; empty: the same
  // Both are from zoo.cfg, so missing logs are no sign of a wrong path.
  bool may_lack_logs = false;
};

// Reads the newest snapshot that ZooKeeper finished writing, and replays the
// logs after it. Fills in what `report` says about files, zxids and the digest.
// DataLoss, with file and offset: a file is damaged. FailedPrecondition: files
// are missing. Also returns errors of `files` and `progress`.
absl::StatusOr<Database> RecoverDatabase(storage::FileSystem& files,
                                         const Directories& directories,
                                         const ProgressCallback& progress,
                                         Report& report);

// Returns how advanced a server's files are, without loading them. As in
// ZooKeeper's elections, the epoch of its last leader counts before its last
// txn. A server without logs ranks by its snapshot. RecoverDatabase() reports
// no lower zxid. The errors are the same.
absl::StatusOr<Zxid> RankFiles(storage::FileSystem& files,
                               const Directories& directories);

}  // namespace quorate::zookeeper::importer

#endif  // QUORATE_COORD_ZOOKEEPER_IMPORT_DATA_DIRECTORY_H_
