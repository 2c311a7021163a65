// Placement: where the replicas of a new topic go, and how many a broker may
// hold. Pure, like the planner.

#ifndef QUORATE_BROKER_CONTROLLER_PLACEMENT_H_
#define QUORATE_BROKER_CONTROLLER_PLACEMENT_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/controller/planner.h"
#include "broker/image/cluster_image.h"

namespace quorate::broker {

// Spreads replicas, leaders and the next in line evenly, counting all topics.
// Brokers that are full, cannot serve or resign are chosen last, and those that
// cannot serve start outside the ISR. NotEnoughBrokers: too few are registered
// for `replication_factor`, or too few can serve for `min_insync_replicas`.
// Errors of CheckCapacity().
absl::StatusOr<std::vector<PartitionState>> PlaceReplicas(
    const ClusterState& cluster, int32_t partitions, int32_t replication_factor,
    int32_t min_insync_replicas = 1);

// BadRequest if `added` replicas would exceed a broker's limit on open files.
absl::Status CheckCapacity(const ClusterState& cluster,
                           const std::map<BrokerId, int64_t>& added);

// Zeros in `config` replaced by the defaults for so many brokers, at least 1.
TopicConfig WithDefaults(TopicConfig config, size_t brokers);

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_CONTROLLER_PLACEMENT_H_
