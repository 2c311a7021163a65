#include "tools/quorate/verbs/broker/log_bounds.h"

#include <set>

#include "tools/quorate/verbs/broker/broker_contact.h"

namespace quorate::tools {

absl::StatusOr<std::map<broker::TopicPartition, LogBounds>> AllLogBounds(
    broker::Admin& admin,
    const std::vector<broker::TopicPartition>& partitions) {
  std::map<broker::TopicPartition, LogBounds> bounds;
  for (const auto& [where, end] : admin.ListEnds(partitions)) {
    const absl::StatusOr<int64_t> start =
        end.ok() ? admin.ListOffset(where, broker::OffsetAt::kEarliest) : end;
    if (!start.ok()) return PartitionError(start.status(), where.topic);
    bounds[where] = {*start, *end};
  }
  return bounds;
}

std::map<broker::TopicPartition, LogBounds> AvailableLogBounds(
    broker::Admin& admin, const broker::ClusterImage& image,
    const std::vector<broker::TopicPartition>& partitions) {
  std::map<broker::TopicPartition, LogBounds> bounds;
  std::vector<broker::TopicPartition> served;
  std::set<broker::BrokerId> silent = {broker::kNoBroker};
  for (const broker::TopicPartition& where : partitions) {
    const broker::PartitionState* state =
        image.Find(where.topic, where.partition);
    if (state == nullptr || silent.contains(state->leader)) continue;
    const absl::StatusOr<int64_t> start =
        admin.ListOffset(where, broker::OffsetAt::kEarliest);
    if (start.ok()) {
      bounds[where].start = *start;
      served.push_back(where);
    } else {
      silent.insert(state->leader);
    }
  }
  for (const auto& [where, end] : admin.ListEnds(served)) {
    if (end.ok()) {
      bounds[where].end = *end;
    } else {
      bounds.erase(where);
    }
  }
  return bounds;
}

}  // namespace quorate::tools
