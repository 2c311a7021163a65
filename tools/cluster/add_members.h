// `quorate cluster add`: starts new members of a local cluster.

#ifndef QUORATE_TOOLS_CLUSTER_ADD_MEMBERS_H_
#define QUORATE_TOOLS_CLUSTER_ADD_MEMBERS_H_

#include <cstdint>

#include "absl/status/status.h"
#include "tools/cluster/cluster_context.h"

namespace quorate::tools {

// Starts `count` members in turn, and waits until each is admitted.
absl::Status RunAdd(const ClusterContext& context, int64_t count);

// Stages a likely cause of GitHub's outage: starts `count` members at once,
// each with all members as its list of founders. Fails with NoLeader or
// Timeout if they are not admitted; they then keep waiting.
absl::Status RunAddListed(const ClusterContext& context, int64_t count);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_CLUSTER_ADD_MEMBERS_H_
