// `quorate cluster partition` and `heal`. Both wait a while for the servers to
// notice, and then print the leader and the controller of each side.

#ifndef QUORATE_TOOLS_CLUSTER_PARTITION_COMMANDS_H_
#define QUORATE_TOOLS_CLUSTER_PARTITION_COMMANDS_H_

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "tools/cluster/cluster_context.h"

namespace quorate::tools {

// Each word lists the servers of one side, as in "1,2", "leader" or
// "3,controller". The members that are not named form one more side. So do the
// other brokers, if any broker is named. Replaces any earlier partition.
absl::Status RunPartition(const ClusterContext& context,
                          const std::vector<std::string>& words);
absl::Status RunHeal(const ClusterContext& context);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_CLUSTER_PARTITION_COMMANDS_H_
