// RestoreFile: from a saved snapshot to the data directory of a new ensemble's
// first member.

#ifndef QUORATE_TOOLS_CLUSTER_RESTORE_FILE_H_
#define QUORATE_TOOLS_CLUSTER_RESTORE_FILE_H_

#include <cstdint>
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "coord/base/ids.h"
#include "coord/base/zxid.h"
#include "tools/cluster/replace_check.h"
#include "tools/common/console.h"

namespace quorate::tools {

struct RestoreOrder {
  std::string file;       // as written by `snapshot save`
  std::string directory;  // empty, or not there yet
  uint64_t id = 1;
  std::string address;  // where peers and clients will reach the member
  std::optional<bool> require_tls = {};  // unset: as in the snapshot
  // For CheckMayReplace(). Without it the restore is a drill, so no ensemble is
  // ever replaced unasked.
  AskMembers ask = {};
};

struct Restored {
  EnsembleId ensemble;  // freshly drawn
  EnsembleId parent;    // the one that the snapshot is of
  consensus::Zxid zxid;
  bool takes_over = false;  // see replica::RestorePlan::TakesOver()
  bool keeps_sessions = false;
};

// Shows its progress. Local: the file is damaged or none, the directory is not
// empty, or it could not be written; nothing is left that could be started.
// Refused: see CheckMayReplace().
absl::StatusOr<Restored> RestoreFile(const Console& console,
                                     const RestoreOrder& order);

// The same for an ensemble that begins with an empty tree. `order.file` is not
// used.
absl::StatusOr<EnsembleId> FoundWithEmptyTree(const RestoreOrder& order);

// A restore or rescue sets min_voters to 1. Warns if it was higher `before`.
void WarnIfMinVotersLowered(const Console& console, uint32_t before);

// A random id for a new ensemble.
EnsembleId DrawEnsembleId();

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_CLUSTER_RESTORE_FILE_H_
