// ListOffset: asks a partition's leader where a place in its log is.

#ifndef QUORATE_BROKER_CLIENT_LIST_OFFSET_H_
#define QUORATE_BROKER_CLIENT_LIST_OFFSET_H_

#include <cstdint>
#include <map>
#include <vector>

#include "absl/status/statusor.h"
#include "broker/client/offset_at.h"
#include "broker/client/topic_partition.h"

namespace quorate::broker {

class Cluster;

// Repeats what is worth it until `deadline_ms`, a MonotonicMs() time.
// `topic_id`: of the topic that is meant; 0: of whichever has the name.
// `timestamp_ms` since 1970, for kTimestamp alone. NoTopic, BadRequest.
absl::StatusOr<int64_t> ListOffset(Cluster& cluster,
                                   const TopicPartition& partition,
                                   uint64_t topic_id, OffsetAt at,
                                   int64_t timestamp_ms, int64_t deadline_ms);

// The same, but an offset other than the earliest comes only from a leader that
// has not been replaced. See Cluster::CallConfirmedLeader().
absl::StatusOr<int64_t> ListConfirmedOffset(Cluster& cluster,
                                            const TopicPartition& partition,
                                            uint64_t topic_id, OffsetAt at,
                                            int64_t timestamp_ms,
                                            int64_t deadline_ms);

// Returns the confirmed end of each partition, usually after one round of
// confirmation for all. It gives up `timeout_ms` after its last success.
std::map<TopicPartition, absl::StatusOr<int64_t>> ListEnds(
    Cluster& cluster, const std::vector<TopicPartition>& partitions,
    uint64_t topic_id, int64_t timeout_ms);

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_CLIENT_LIST_OFFSET_H_
