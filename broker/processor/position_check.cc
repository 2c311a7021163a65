#include "broker/processor/position_check.h"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "broker/client/clock.h"
#include "broker/client/consumed_record.h"
#include "broker/client/consumer.h"
#include "broker/client/topic_partition.h"
#include "broker/error/broker_error.h"
#include "coord/base/status_macros.h"

namespace quorate::broker {
namespace {

absl::Status OtherRecordError(const ConsumedRecord& found) {
  return BrokerError(
      ErrorKind::kOffsetOutOfRange,
      absl::StrCat("the database has processed another record at offset ",
                   found.offset, " of ", ToString(found.partition),
                   " than the log has there. The log has lost records, and new "
                   "ones would be skipped"));
}

}  // namespace

absl::Status PositionCheck::Check(
    uint64_t topic_id, const std::vector<TopicPartition>& partitions) {
  unchecked_.clear();
  std::map<TopicPartition, std::optional<int64_t>> offsets;
  for (const TopicPartition& partition : partitions) {
    ASSIGN_OR_RETURN(const auto last,
                     sources_.LastProcessed(topic_id, partition));
    if (!last) continue;
    unchecked_.emplace(partition, *last);
    offsets[partition] = last->offset;
  }
  if (offsets.empty()) return absl::OkStatus();
  // A reader for one partition would need a round trip for each of many.
  const bool for_many = offsets.size() > 1;
  if (reader_ == nullptr || (for_many && !is_reader_for_many_))
    RETURN_IF_ERROR(CreateReader(for_many));
  RETURN_IF_ERROR(reader_->Assign(offsets));
  absl::Status same = CompareAll(topic_id);
  same.Update(reader_->Assign({}));
  return same;
}

absl::Status PositionCheck::CreateReader(bool for_many) {
  ConsumerOptions options = {.client = client_,
                             .fetch = {.out_of_range = OffsetReset::kLatest,
                                       .wait_ms = 10,
                                       .max_buffered_bytes = 1}};
  // One batch is enough, and any more would only load a slow link.
  if (!for_many) options.fetch.max_bytes = 1;
  // The log has no record in that place.
  options.on_reset = [this](const PositionReset& reset) {
    unchecked_.erase(reset.partition);
  };
  ASSIGN_OR_RETURN(reader_, Consumer::Create(std::move(options)));
  is_reader_for_many_ = for_many;
  return absl::OkStatus();
}

absl::Status PositionCheck::CompareAll(uint64_t topic_id) {
  // On a slow link, a fetch can take longer than any other call.
  int64_t deadline_ms = MonotonicMs() + client_.call_timeout_ms;
  while (!unchecked_.empty()) {
    ASSIGN_OR_RETURN(const std::vector<ConsumedRecord> records,
                     reader_->Poll(/*timeout_ms=*/200));
    for (const ConsumedRecord& record : records) {
      const auto entry = unchecked_.extract(record.partition);
      if (entry.empty()) continue;
      const std::string& topic = record.partition.topic;
      ASSIGN_OR_RETURN(const uint64_t read_id, reader_->TopicId(topic));
      if (read_id != topic_id) {
        return BrokerError(
            ErrorKind::kNoTopic,
            absl::StrCat("topic ", topic, " was deleted and recreated"));
      }
      if (!entry.mapped().Is(record)) return OtherRecordError(record);
      deadline_ms = MonotonicMs() + client_.call_timeout_ms;
    }
    if (unchecked_.empty() || MonotonicMs() < deadline_ms) continue;
    RETURN_IF_ERROR(reader_->Obstacle());
    const auto& [partition, last] = *unchecked_.begin();
    if (!reader_->HighWatermarks().contains(partition)) continue;
    return absl::UnavailableError(
        absl::StrCat("the leader of ", ToString(partition),
                     " does not serve offset ", last.offset, " yet"));
  }
  return absl::OkStatus();
}

}  // namespace quorate::broker
