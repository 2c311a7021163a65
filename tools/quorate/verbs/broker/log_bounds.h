// Asks the leaders of partitions where their logs begin and end.

#ifndef QUORATE_TOOLS_QUORATE_VERBS_BROKER_LOG_BOUNDS_H_
#define QUORATE_TOOLS_QUORATE_VERBS_BROKER_LOG_BOUNDS_H_

#include <cstdint>
#include <map>
#include <vector>

#include "absl/status/statusor.h"
#include "broker/client/admin.h"
#include "broker/client/topic_partition.h"
#include "broker/image/cluster_image.h"
#include "tools/worker/backlog.h"

namespace quorate::tools {

// Fails if the leader of any partition does not answer in time.
absl::StatusOr<std::map<broker::TopicPartition, LogBounds>> AllLogBounds(
    broker::Admin& admin,
    const std::vector<broker::TopicPartition>& partitions);

// Leaves out the partitions whose leaders are missing or silent. It waits only
// once for each silent leader.
std::map<broker::TopicPartition, LogBounds> AvailableLogBounds(
    broker::Admin& admin, const broker::ClusterImage& image,
    const std::vector<broker::TopicPartition>& partitions);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_QUORATE_VERBS_BROKER_LOG_BOUNDS_H_
