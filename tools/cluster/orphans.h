// Stops the servers of a local cluster whose directory was deleted while they
// ran. The file that listed them is gone, so they are looked up in /proc.

#ifndef QUORATE_TOOLS_CLUSTER_ORPHANS_H_
#define QUORATE_TOOLS_CLUSTER_ORPHANS_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/cluster/process.h"

namespace quorate::tools {

// Returns each process that works in a deleted member's or broker's folder of
// `directory`, and was started on the data in that folder.
std::vector<Process> FindOrphans(const std::string& directory);

// Kills them. Returns their number, or a Local error if one cannot be killed.
absl::StatusOr<int> KillOrphans(const std::string& directory);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_CLUSTER_ORPHANS_H_
