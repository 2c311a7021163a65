// The status of a local cluster: which members run, vote, or wait to be
// admitted. The functions ask the members, and block briefly.

#ifndef QUORATE_TOOLS_CLUSTER_CLUSTER_STATUS_H_
#define QUORATE_TOOLS_CLUSTER_CLUSTER_STATUS_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "proto/coord/v1/admin.pb.h"
#include "tools/cluster/cluster_context.h"
#include "tools/cluster/cluster_file.h"

namespace quorate::tools {

struct SeenMember {
  ClusterMember member;
  ProcessState state = ProcessState::kGone;
  absl::StatusOr<coord::v1::StatusResponse> status =
      absl::UnavailableError("stopped");

  bool Runs() const { return state == ProcessState::kRunning; }
  bool Leads() const { return status.ok() && status->role() == "leader"; }
  bool WaitsToJoin() const {
    return status.ok() && status->ensemble_id().empty();
  }
};
std::vector<SeenMember> LookAtMembers(const ClusterFile& cluster);

// Whether the running voters among `seen` are a quorum. Fails if none answers.
absl::StatusOr<bool> HasQuorum(const ClusterFile& cluster,
                               const std::vector<SeenMember>& seen);

// The newcomers that wait because there are too many learners (rule 16).
std::vector<uint64_t> FindHeldBack(const ClusterFile& cluster);

// The ZooKeeper ports, without those of newcomers that take no clients yet.
std::string UsableConnectString(const ClusterFile& cluster);

// Like LoadCluster(), but a stopped member also counts as retired if its data
// or the leader says that it was removed, unless --rejoin will bring it back.
absl::StatusOr<ClusterFile> LoadWithRemovals(const ClusterContext& context);

absl::Status RunClusterStatus(const ClusterContext& context);
// Prints the members' ZooKeeper ports. Local: no member has one.
absl::Status RunConnectString(const ClusterContext& context);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_CLUSTER_CLUSTER_STATUS_H_
