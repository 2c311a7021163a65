// The links between the members of a local cluster, which a preloaded library
// cuts (preload/partition.cc). The caller holds the cluster's lock while it
// changes them. Errors are Local.

#ifndef QUORATE_TOOLS_CLUSTER_LINKS_H_
#define QUORATE_TOOLS_CLUSTER_LINKS_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "tools/cluster/cluster_file.h"

namespace quorate::tools {

// Groups of member ids. A member reaches only its own group, and members that
// are in none. Empty if the cluster is not partitioned.
using Sides = std::vector<std::vector<uint64_t>>;

// Returns the environment that preloads the library into `member`; it is empty
// if the library is not installed.
absl::StatusOr<std::vector<std::string>> PrepareLinks(
    const std::string& directory, const ClusterFile& cluster,
    const ClusterMember& member);

// Fails without a change if a running member on a side lacks the library.
absl::Status SetSides(const std::string& directory, const ClusterFile& cluster,
                      const Sides& sides);
Sides ReadSides(const std::string& directory, const ClusterFile& cluster);

// "{1} and {2 3}".
std::string DescribeSides(const Sides& sides);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_CLUSTER_LINKS_H_
