#include "broker/processor/group_offsets.h"

#include <optional>

#include "broker/processor/topic_sources.h"
#include "coord/base/status_macros.h"

namespace quorate::broker {

absl::Status GroupOffsets::Add(uint64_t topic_id,
                               const TopicPartition& partition,
                               int64_t committed) {
  ASSIGN_OR_RETURN(const auto position,
                   processor_.Position(topic_id, partition));
  Partition added = {topic_id, committed, position.value_or(0)};
  // With several databases, a former ensemble's position explains the group's
  // offset only until this database has a new one.
  if (committed > added.position && !(follows_group_ && position)) {
    ASSIGN_OR_RETURN(const auto foreign, processor_.sources().ForeignPositions(
                                             topic_id, partition));
    added.is_outdated = !foreign.empty() && committed <= foreign[0].next_offset;
  }
  partitions_[partition] = added;
  return absl::OkStatus();
}

void GroupOffsets::Confirm(const TopicPartition& partition) {
  const auto found = partitions_.find(partition);
  if (found != partitions_.end())
    confirmed_.emplace(found->second.topic_id, partition);
}

int64_t GroupOffsets::OffsetAhead(const TopicPartition& partition) const {
  const auto found = partitions_.find(partition);
  if (found == partitions_.end() || found->second.is_outdated) return 0;
  const Partition& known = found->second;
  return known.committed > known.position ? known.committed : 0;
}

std::map<TopicPartition, int64_t> GroupOffsets::Unconfirmed() const {
  std::map<TopicPartition, int64_t> positions;
  for (const auto& [partition, known] : partitions_) {
    if (known.position > known.committed &&
        !confirmed_.contains({known.topic_id, partition}))
      positions[partition] = known.position;
  }
  return positions;
}

std::map<TopicPartition, int64_t> GroupOffsets::ToCommit() const {
  std::map<TopicPartition, int64_t> offsets;
  for (const auto& [partition, known] : partitions_) {
    const std::optional<int64_t> position =
        processor_.Position(known.topic_id, partition).value_or(std::nullopt);
    // A worker moves a position only after it has checked the log.
    const bool is_checked = position != known.position ||
                            confirmed_.contains({known.topic_id, partition});
    if (!position || !is_checked) continue;
    if (*position > known.committed || known.is_outdated)
      offsets[partition] = *position;
  }
  return offsets;
}

}  // namespace quorate::broker
