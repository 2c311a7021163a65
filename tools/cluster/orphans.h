// Finds the servers of a local cluster that its file does not lead to, because
// the directory was deleted, or because they run in another container.

#ifndef QUORATE_TOOLS_CLUSTER_ORPHANS_H_
#define QUORATE_TOOLS_CLUSTER_ORPHANS_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/cluster/cluster_file.h"
#include "tools/cluster/process.h"

namespace quorate::tools {

// Returns each process that works in a deleted member's or broker's folder of
// `directory`, and was started on the data in that folder.
std::vector<Process> FindOrphans(const std::string& directory);

// Kills them. Returns their number, or a Local error if one cannot be killed.
absl::StatusOr<int> KillOrphans(const std::string& directory);

// Fails with Local if a server's data is locked by a process that this one
// cannot see. A server that was started by hand in this container is no error.
absl::Status CheckServersVisible(const std::string& directory,
                                 const ClusterFile& cluster);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_CLUSTER_ORPHANS_H_
