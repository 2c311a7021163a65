// Writes a state as the files of a ZooKeeper server. The folder beside this
// one reads them, and import/snapshot_file.h describes the format.

#ifndef QUORATE_COORD_ZOOKEEPER_EXPORT_DATA_FILES_H_
#define QUORATE_COORD_ZOOKEEPER_EXPORT_DATA_FILES_H_

#include <string>

#include "absl/status/status.h"
#include "coord/base/zxid.h"
#include "coord/runtime/file_system.h"
#include "coord/tree/state_machine.h"
#include "coord/zookeeper/import/report.h"

namespace quorate::zookeeper::exporter {

// What a server that starts from the files takes for its place in history.
struct Position {
  consensus::Zxid zxid;             // it votes with this in an election
  consensus::Epoch accepted_epoch;  // its next leader has a higher epoch
};

std::string SnapshotName(consensus::Zxid zxid);

// Creates the snapshot and the two epoch files in the empty `directory`, and
// syncs them. Returns the errors of `files` and `progress`.
absl::Status WriteDataFiles(storage::FileSystem& files,
                            const std::string& directory,
                            const tree::StateMachine& state, Position position,
                            const importer::ProgressCallback& progress);

}  // namespace quorate::zookeeper::exporter

#endif  // QUORATE_COORD_ZOOKEEPER_EXPORT_DATA_FILES_H_
