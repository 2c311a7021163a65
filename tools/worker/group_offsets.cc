#include "tools/worker/group_offsets.h"

#include <algorithm>
#include <optional>

#include "absl/strings/str_cat.h"
#include "broker/error/broker_error.h"
#include "coord/base/status_macros.h"
#include "tools/common/failure.h"

namespace quorate::tools {
namespace {

using broker::TopicPartition;

// A worker moves a position only after it has checked the log.
PartitionFacts GivenPosition(PartitionFacts facts,
                             std::optional<int64_t> position) {
  if (position != facts.position && facts.origin == LogOrigin::kUnknown)
    facts.origin = LogOrigin::kFormer;
  return facts;
}

}  // namespace

absl::StatusOr<bool> GroupOffsets::Add(uint64_t topic_id,
                                       const TopicPartition& partition,
                                       int64_t committed) {
  ASSIGN_OR_RETURN(const auto position,
                   processor_.Position(topic_id, partition));
  Partition added = {topic_id,
                     {.position = position,
                      .committed = committed,
                      .follows_group = follows_group_}};
  if (committed > position.value_or(0)) {
    ASSIGN_OR_RETURN(const auto foreign, processor_.sources().ForeignPositions(
                                             topic_id, partition));
    if (!foreign.empty()) added.former = foreign.front();
    added.facts.former_position = added.former.next_offset;
  }
  assigned_[partition] = added;
  return DecidePartition(added.facts) == PartitionStep::kSkipToGroup;
}

void GroupOffsets::Confirm(const TopicPartition& partition) {
  const auto found = assigned_.find(partition);
  if (found != assigned_.end())
    confirmed_.emplace(found->second.topic_id, partition);
}

absl::StatusOr<int64_t> GroupOffsets::FindStart(const TopicPartition& partition,
                                                int64_t next,
                                                broker::FormerLog& log) {
  Partition& known = assigned_[partition];
  PartitionFacts facts = known.facts;
  facts.next_record = std::max(next, facts.position.value_or(0));
  if (DecidePartition(facts) == PartitionStep::kIdentifyLog) {
    ASSIGN_OR_RETURN(const auto position,
                     processor_.Position(known.topic_id, partition));
    facts = GivenPosition(facts, position);
  }
  if (DecidePartition(facts) == PartitionStep::kIdentifyLog) {
    ASSIGN_OR_RETURN(
        const bool is_former,
        log.MayExplainGroup(partition, known.former, facts.next_record));
    facts.origin = is_former ? LogOrigin::kFormer : LogOrigin::kOther;
  }
  known.facts.origin = facts.origin;
  const PartitionStep step = DecidePartition(facts);
  if (step == PartitionStep::kSkipToGroup) return facts.committed;
  if (step != PartitionStep::kRefuse) return next;
  return KindError(
      absl::StatusCode::kFailedPrecondition, kGroupIsAhead,
      absl::StrCat("group ", processor_.group(), " has finished ",
                   ToString(partition), " up to offset ", facts.committed,
                   ", but the database ", processor_.db().path(),
                   " would go on at ", facts.next_record,
                   ", so finished jobs would run again"));
}

GroupOffsets::Offsets GroupOffsets::Unconfirmed() const {
  Offsets positions;
  for (const auto& [partition, known] : assigned_) {
    const int64_t position = known.facts.position.value_or(0);
    if (position > known.facts.committed &&
        !confirmed_.contains({known.topic_id, partition}))
      positions[partition] = position;
  }
  return positions;
}

GroupOffsets::Offsets GroupOffsets::ToCommit() const {
  Offsets offsets;
  for (const auto& [partition, known] : assigned_) {
    const std::optional<int64_t> position =
        processor_.Position(known.topic_id, partition).value_or(std::nullopt);
    const bool is_checked = position != known.facts.position ||
                            confirmed_.contains({known.topic_id, partition});
    if (!position || !is_checked) continue;
    if (*position > known.facts.committed ||
        DecidePartition(GivenPosition(known.facts, position)) ==
            PartitionStep::kRunAndRewind)
      offsets[partition] = *position;
  }
  return offsets;
}

bool GroupOffsets::Refresh() {
  const absl::StatusOr<broker::GroupView> view =
      admin_.DescribeGroup(processor_.group());
  if (view.ok()) committed_ = view->offsets;
  return view.ok() || Is(view.status(), broker::ErrorKind::kNoGroup);
}

int64_t GroupOffsets::Committed(const TopicPartition& partition) const {
  const auto found = committed_.find(partition);
  return found == committed_.end() ? 0 : found->second;
}

bool GroupOffsets::MayBeOutdated(const TopicPartition& partition) const {
  const auto found = assigned_.find(partition);
  if (found == assigned_.end()) return false;
  const PartitionStep step = DecidePartition(found->second.facts);
  return step == PartitionStep::kIdentifyLog ||
         step == PartitionStep::kRunAndRewind;
}

}  // namespace quorate::tools
