// The decisions of `topic reassign`, as pure functions of a cluster image.
//
// A partition's *target* is its first replicas, as many as the replication
// factor. Any further ones are leaving.

#ifndef QUORATE_TOOLS_QUORATE_VERBS_BROKER_REPLICA_MOVES_H_
#define QUORATE_TOOLS_QUORATE_VERBS_BROKER_REPLICA_MOVES_H_

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "broker/client/topic_partition.h"
#include "broker/image/cluster_image.h"

namespace quorate::tools {

// The wanted target of each partition.
using ReplicaMoves = std::map<int32_t, std::vector<broker::BrokerId>>;

// Returns the replicas that the partition has once its present move has ended.
std::vector<broker::BrokerId> TargetReplicas(const broker::ClusterImage& image,
                                             const broker::TopicPartition& one);

// Puts `to` in place of `from`. The result includes such moves that have begun
// already. Returns a Usage error if that is impossible for any partition.
// REQUIRES: `partitions` are of one topic, and `image` has them.
absl::StatusOr<ReplicaMoves> PlanReplacement(
    const broker::ClusterImage& image,
    const std::vector<broker::TopicPartition>& partitions,
    broker::BrokerId from, broker::BrokerId to);

struct MoveProgress {
  int64_t left = 0;
  // Why the moves cannot finish at present, as in "; broker 3 is down", or "".
  std::string obstacles = {};
  // The partitions that have changed since the plan, but have another target.
  ReplicaMoves diverted = {};
};

// `planned` is topic `name` as it was when `moves` were planned. Returns a
// NoTopic error if it has been deleted since.
absl::StatusOr<MoveProgress> MeasureMoves(const broker::ClusterImage& image,
                                          const std::string& name,
                                          const broker::TopicState& planned,
                                          const ReplicaMoves& moves);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_QUORATE_VERBS_BROKER_REPLICA_MOVES_H_
