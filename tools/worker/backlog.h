// Backlog: what a topic holds that a database lacks when a worker starts.

#ifndef QUORATE_TOOLS_WORKER_BACKLOG_H_
#define QUORATE_TOOLS_WORKER_BACKLOG_H_

#include <cstdint>
#include <map>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "broker/client/fetch_core.h"
#include "broker/client/topic_partition.h"
#include "broker/processor/processor.h"

namespace quorate::tools {

struct LogBounds {
  int64_t start = 0;
  int64_t end = 0;
};
using BoundsOfLogs = std::map<broker::TopicPartition, LogBounds>;

struct Backlog {
  uint64_t topic_id = 0;
  // The offsets at which the partitions end, except for empty ones.
  std::map<broker::TopicPartition, int64_t> ends = {};
  // Where the logs begin that have records for the database.
  std::map<broker::TopicPartition, int64_t> starts = {};
  // The gaps in partitions that retention has emptied.
  std::vector<broker::PositionReset> expired = {};
  // The partitions in which the database is at the end.
  std::vector<broker::TopicPartition> idle = {};
};

// Leaves out the partitions that `list_bounds` leaves out. OffsetOutOfRange: a
// log ends before the database's position.
absl::StatusOr<Backlog> FindBacklog(
    broker::IdempotentProcessor& processor, uint64_t topic_id,
    const std::vector<broker::TopicPartition>& partitions,
    absl::FunctionRef<absl::StatusOr<BoundsOfLogs>()> list_bounds);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_WORKER_BACKLOG_H_
