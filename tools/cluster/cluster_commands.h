// What is done with the members and brokers of a local cluster once they are
// up. The directory is the context's.

#ifndef QUORATE_TOOLS_CLUSTER_CLUSTER_COMMANDS_H_
#define QUORATE_TOOLS_CLUSTER_CLUSTER_COMMANDS_H_

#include <cstdint>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "tools/cluster/cluster_context.h"
#include "tools/cluster/cluster_file.h"
#include "tools/cluster/local_cluster.h"

namespace quorate::tools {

absl::Status RunDown(const ClusterContext& context);

// `word`: as FindNode().
absl::Status RunKill(const ClusterContext& context, const std::string& word);
absl::Status RunPause(const ClusterContext& context, const std::string& word);
absl::Status RunResume(const ClusterContext& context, const std::string& word);
absl::Status RunRestart(const ClusterContext& context, const std::string& word);

// What `word` means: "2" a member, which may be retired, "broker-2" a broker,
// "leader", "controller", for whom it waits, and says so. Usage: there is none.
// Timeout: nobody leads, or is controller, within --timeout.
absl::StatusOr<ClusterNode> FindNode(const ClusterContext& context,
                                     const ClusterFile& cluster,
                                     const std::string& word);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_CLUSTER_CLUSTER_COMMANDS_H_
