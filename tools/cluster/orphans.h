// Stops the servers of a local cluster whose directory was deleted while they
// ran. The file that listed them is gone, so they are looked up in /proc.

#ifndef QUORATE_TOOLS_CLUSTER_ORPHANS_H_
#define QUORATE_TOOLS_CLUSTER_ORPHANS_H_

#include <string>

#include "absl/status/statusor.h"

namespace quorate::tools {

// Kills each process that works in a deleted member's or broker's folder of
// `directory`, and was started on the data in that folder. Returns their
// number, or a Local error if one cannot be killed.
absl::StatusOr<int> KillOrphans(const std::string& directory);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_CLUSTER_ORPHANS_H_
