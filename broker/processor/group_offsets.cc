#include "broker/processor/group_offsets.h"

#include <algorithm>
#include <optional>

#include "absl/strings/str_cat.h"
#include "broker/processor/run.h"
#include "broker/processor/topic_sources.h"
#include "coord/base/status_macros.h"
#include "coord/client/error.h"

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
    if (!foreign.empty() && committed <= foreign[0].next_offset)
      added.former = foreign[0];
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
  if (found == partitions_.end() || found->second.former) return 0;
  const Partition& known = found->second;
  return known.committed > known.position ? known.committed : 0;
}

absl::StatusOr<int64_t> GroupOffsets::FindStart(const TopicPartition& partition,
                                                int64_t next, FormerLog& log) {
  Partition& known = partitions_[partition];
  if (std::max(next, known.position) >= known.committed) return next;
  if (known.former && !known.is_outdated) {
    ASSIGN_OR_RETURN(const auto position,
                     processor_.Position(known.topic_id, partition));
    if (position.value_or(0) != known.position) return next;
    ASSIGN_OR_RETURN(known.is_outdated,
                     log.MayExplainGroup(partition, *known.former,
                                         std::max(next, known.position)));
    if (!known.is_outdated) known.former.reset();
  }
  if (known.is_outdated) return next;
  if (follows_group_) return known.committed;
  return client::MakeError(
      absl::StatusCode::kFailedPrecondition,
      absl::StrCat("group ", processor_.group(), " has finished ",
                   ToString(partition), " up to offset ", known.committed,
                   ", but the database ", processor_.db().path(),
                   " would go on at ", std::max(next, known.position),
                   ", so finished jobs would run again"),
      {.kind = kGroupIsAhead});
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
    if (*position > known.committed || known.is_outdated ||
        (known.former && *position != known.position))
      offsets[partition] = *position;
  }
  return offsets;
}

}  // namespace quorate::broker
