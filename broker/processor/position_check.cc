#include "broker/processor/position_check.h"

#include <cstdint>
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

absl::Status PositionCheck::Check(uint64_t topic_id,
                                  const TopicPartition& partition) {
  ASSIGN_OR_RETURN(const auto last,
                   sources_.LastProcessed(topic_id, partition));
  if (!last) return absl::OkStatus();
  if (reader_ == nullptr) {
    ASSIGN_OR_RETURN(
        reader_,
        Consumer::Create(
            {.client = client_,
             .fetch = {.wait_ms = 10, .max_bytes = 1, .max_buffered_bytes = 1},
             .max_records = 1}));
  }
  const absl::StatusOr<ConsumedRecord> found =
      Read(topic_id, partition, last->offset);
  RETURN_IF_ERROR(reader_->Assign({}));
  if (Is(found.status(), ErrorKind::kOffsetOutOfRange)) return absl::OkStatus();
  if (!found.ok() || last->Is(*found)) return found.status();
  return BrokerError(
      ErrorKind::kOffsetOutOfRange,
      absl::StrCat("the database has processed another record at offset ",
                   last->offset, " of ", ToString(partition),
                   " than the log has there. The log has lost records, and new "
                   "ones would be skipped"));
}

absl::StatusOr<ConsumedRecord> PositionCheck::Read(
    uint64_t topic_id, const TopicPartition& partition, int64_t offset) {
  RETURN_IF_ERROR(reader_->Assign({{partition, offset}}));
  // On a slow link, a fetch can take longer than any other call.
  const int64_t deadline_ms = MonotonicMs() + client_.call_timeout_ms;
  std::vector<ConsumedRecord> records;
  while (records.empty()) {
    ASSIGN_OR_RETURN(records, reader_->Poll(/*timeout_ms=*/200));
    if (!records.empty() || MonotonicMs() < deadline_ms) continue;
    RETURN_IF_ERROR(reader_->Obstacle());
    if (reader_->HighWatermarks().empty()) continue;
    return absl::UnavailableError(
        absl::StrCat("the leader of ", ToString(partition),
                     " does not serve offset ", offset, " yet"));
  }
  ASSIGN_OR_RETURN(const uint64_t read_id, reader_->TopicId(partition.topic));
  if (read_id == topic_id) return std::move(records.front());
  return BrokerError(
      ErrorKind::kNoTopic,
      absl::StrCat("topic ", partition.topic, " was deleted and recreated"));
}

}  // namespace quorate::broker
