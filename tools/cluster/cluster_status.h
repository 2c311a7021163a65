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
  bool Serves() const { return status.ok() && status->serving(); }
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

// The members that are not retired yet, although their data or the leader says
// that they were removed. A member that missed its removal may even run. The
// result is empty if --rejoin will bring them back, or if no other is left.
std::vector<uint64_t> FindRemoved(const std::string& directory);

// The same, without the members whose data was deleted. Those can join again
// under new ids.
std::vector<uint64_t> FindRemovedForGood(const std::string& directory);

// Like LoadCluster(), but the stopped members of FindRemoved() count as
// retired.
absl::StatusOr<ClusterFile> LoadWithRemovals(const ClusterContext& context);

absl::Status RunClusterStatus(const ClusterContext& context);
// Prints the members' ZooKeeper ports. Local: no member has one.
absl::Status RunConnectString(const ClusterContext& context);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_CLUSTER_CLUSTER_STATUS_H_
