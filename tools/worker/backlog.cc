#include "tools/worker/backlog.h"

#include <optional>

#include "absl/strings/str_cat.h"
#include "broker/error/broker_error.h"
#include "broker/processor/topic_sources.h"
#include "coord/base/status_macros.h"

namespace quorate::tools {

absl::StatusOr<Backlog> FindBacklog(
    broker::IdempotentProcessor& processor, uint64_t topic_id,
    const std::vector<broker::TopicPartition>& partitions,
    absl::FunctionRef<absl::StatusOr<BoundsOfLogs>()> list_bounds) {
  // The positions come first, because other members may advance them.
  std::map<broker::TopicPartition, std::optional<int64_t>> positions;
  for (const broker::TopicPartition& partition : partitions) {
    ASSIGN_OR_RETURN(positions[partition],
                     processor.Position(topic_id, partition));
  }
  ASSIGN_OR_RETURN(const BoundsOfLogs bounds, list_bounds());
  Backlog backlog = {.topic_id = topic_id};
  for (const auto& [partition, log] : bounds) {
    const std::optional<int64_t> position = positions.at(partition);
    if (position.value_or(0) > log.end) {
      return broker::BrokerError(
          broker::ErrorKind::kOffsetOutOfRange,
          absl::StrCat("the database has processed ", ToString(partition),
                       " up to offset ", *position, ", but its log ends at ",
                       log.end,
                       ". The log has lost records, and new ones would "
                       "be skipped"));
    }
    if (log.start < log.end) {
      if (position == log.end) backlog.idle.push_back(partition);
      backlog.ends[partition] = log.end;
      if (position < log.end) backlog.starts[partition] = log.start;
      continue;
    }
    std::optional<int64_t> unread = position;
    if (!unread) {
      ASSIGN_OR_RETURN(unread,
                       processor.sources().FirstUnread(topic_id, partition));
      if (unread > log.end) unread = 0;  // That position is of another log.
    }
    if (unread && *unread < log.start)
      backlog.expired.push_back({partition, *unread, log.start});
  }
  return backlog;
}

}  // namespace quorate::tools
