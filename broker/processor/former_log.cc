#include "broker/processor/former_log.h"

#include <algorithm>

#include "broker/client/clock.h"
#include "broker/client/cluster.h"
#include "broker/client/group_member.h"
#include "broker/client/message_id.h"
#include "broker/client/offset_at.h"
#include "broker/client/offset_check.h"
#include "coord/base/status_macros.h"

namespace quorate::broker {

absl::StatusOr<std::optional<ConsumedRecord>> FormerLog::FindLastProcessed(
    const TopicPartition& partition, const ForeignPosition& position,
    int64_t first) {
  ASSIGN_OR_RETURN(ConsumedRecord last,
                   ReadBefore(partition, position.next_offset));
  ASSIGN_OR_RETURN(const bool is_same, IsSameLog(position, last, first));
  return is_same ? std::optional(std::move(last)) : std::nullopt;
}

absl::StatusOr<bool> FormerLog::MayExplainGroup(const TopicPartition& partition,
                                                const ForeignPosition& position,
                                                int64_t next) {
  ASSIGN_OR_RETURN(const auto last,
                   FindLastProcessed(partition, position, next));
  if (last) return true;
  // An adopted log that has lost records does not match either. But the group's
  // offset is no place in it, or the database knows its older records.
  ASSIGN_OR_RETURN(const auto cluster, Cluster::Create(options_.client));
  const int64_t deadline_ms = MonotonicMs() + options_.session_timeout_ms;
  Epochs epochs;
  ASSIGN_OR_RETURN(const Offsets offsets, FetchOffsets(*cluster, options_.group,
                                                       deadline_ms, &epochs));
  if (!epochs.contains(partition)) return true;
  const int64_t committed = offsets.at(partition);
  const OffsetChecks checks =
      CheckOffsets(*cluster, {{partition, committed}}, epochs, {}, deadline_ms);
  RETURN_IF_ERROR(checks.status);
  if (!checks.epochs.contains(partition)) return true;
  for (const int64_t offset : {next + 1, committed}) {
    ASSIGN_OR_RETURN(const ConsumedRecord older, ReadBefore(partition, offset));
    ASSIGN_OR_RETURN(const bool is_known, sources_.Recognises(position, older));
    if (is_known) return true;
  }
  return false;
}

absl::StatusOr<ConsumedRecord> FormerLog::ReadBefore(
    const TopicPartition& partition, int64_t offset) {
  const ClientOptions& client = options_.client;
  ASSIGN_OR_RETURN(const auto reader, Consumer::Create({.client = client}));
  ASSIGN_OR_RETURN(const int64_t end,
                   reader->Offset(partition, OffsetAt::kLatest));
  RETURN_IF_ERROR(reader->Assign({{partition, std::min(offset, end) - 1}}));
  const int64_t deadline_ms = MonotonicMs() + client.call_timeout_ms;
  while (!should_stop_() &&
         (MonotonicMs() < deadline_ms || reader->Obstacle().ok())) {
    ASSIGN_OR_RETURN(auto records, reader->Poll(/*timeout_ms=*/200));
    if (!records.empty()) return std::move(records.front());
  }
  return absl::UnavailableError("the partition's leader has not answered");
}

absl::StatusOr<bool> FormerLog::IsSameLog(const ForeignPosition& position,
                                          const ConsumedRecord& last,
                                          int64_t first) {
  ASSIGN_OR_RETURN(const bool is_proven, sources_.Recognises(position, last));
  if (is_proven || position.fingerprint ||
      last.offset + 1 != position.next_offset) {
    return is_proven;
  }
  if (!MessageIdOf(last.record).empty()) {
    // A duplicate or a dead letter leaves no id, unlike an earlier record.
    ASSIGN_OR_RETURN(const int64_t offset,
                     sources_.LastRememberedOffset(position, last.partition));
    if (offset == last.offset) return false;
    if (offset >= first) {
      ASSIGN_OR_RETURN(const ConsumedRecord earlier,
                       ReadBefore(last.partition, offset + 1));
      return sources_.Recognises(position, earlier);
    }
  }
  // An older release's position stays valid, unless the record was written
  // after the upgrade, as in a cluster that was rebuilt since.
  return position.has_same_topic_id &&
         last.record.timestamp_ms <= position.selected_ms;
}

}  // namespace quorate::broker
