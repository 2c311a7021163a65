// Gives a state to a ZooKeeper server, and reports what its operator must know.
// coord/zookeeper/export writes the files.

#ifndef QUORATE_TOOLS_ZOOKEEPER_EXPORT_H_
#define QUORATE_TOOLS_ZOOKEEPER_EXPORT_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "coord/base/zxid.h"
#include "coord/tree/session_id.h"
#include "coord/tree/state_machine.h"
#include "coord/zookeeper/import/report.h"

namespace quorate::tools::zk {

// The ensemble may have held elections after the snapshot was saved, and a
// server refuses a client that has seen a higher zxid than its own.
inline constexpr uint64_t kEpochMargin = 1000;

struct ExportReport {
  struct ExpiringSession {
    tree::SessionId id;
    uint64_t ephemerals = 0;
  };

  std::string snapshot;  // the path of the file
  consensus::Zxid zxid;  // in its name
  uint64_t znodes = 0;
  uint64_t sessions = 0;
  // ZooKeeper derives a session's password from its id, and these have another.
  std::vector<ExpiringSession> expiring;
  std::vector<std::string> warnings;
};

// Creates `directory`/version-2 whole or not at all. Under root it belongs to
// the owner of `directory`. Local: it has files already, or cannot be written.
// Also returns errors of `progress`.
absl::StatusOr<ExportReport> ExportToZooKeeper(
    const tree::StateMachine& state, const std::string& directory,
    const zookeeper::importer::ProgressCallback& progress);

// Fills in the counts, the sessions and the warnings.
ExportReport DescribeExport(const tree::StateMachine& state);

// Renames a directory durably to `stem`.oldN, and returns that. The default
// stem is `path`.
absl::StatusOr<std::string> SetAside(const std::string& path,
                                     const std::string& stem = "");

// Gives `directory` and its files to the owner of its parent.
absl::Status HandOverFiles(const std::string& directory);

}  // namespace quorate::tools::zk

#endif  // QUORATE_TOOLS_ZOOKEEPER_EXPORT_H_
