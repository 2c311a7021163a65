// The links between the servers of a local cluster, which a preloaded library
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

// Its members and brokers reach only each other, and those that are on no side.
struct Side {
  std::vector<uint64_t> members = {};
  std::vector<int32_t> brokers = {};

  bool operator==(const Side&) const = default;
};
// Empty if the cluster is not partitioned.
using Sides = std::vector<Side>;

// Returns the environment that preloads the library into the server `program`,
// which listens at `address` and runs in `home`; it is empty if the library is
// not installed with that program.
absl::StatusOr<std::vector<std::string>> PrepareLinks(
    const std::string& directory, const std::string& program,
    const std::string& address, const std::string& home);

// Fails without a change if a running server on a side lacks the library.
absl::Status SetSides(const std::string& directory, const ClusterFile& cluster,
                      const Sides& sides);
Sides ReadSides(const std::string& directory, const ClusterFile& cluster);

// "{1} and {2 3 broker-1}".
std::string DescribeSides(const Sides& sides);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_CLUSTER_LINKS_H_
