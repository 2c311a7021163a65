#include "broker/processor/run.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/client/consumed_record.h"
#include "broker/client/consumer.h"
#include "broker/client/offset_at.h"
#include "broker/client/topic_partition.h"
#include "broker/processor/processor.h"
#include "coord/base/status_macros.h"
#include "coord/client/error.h"

namespace quorate::broker {
namespace {

constexpr int64_t kPollMs = 200;

class Runner {
 public:
  Runner(IdempotentProcessor& processor, RunOptions options)
      : processor_(processor), options_(std::move(options)) {
    options_.consumer.group = processor.group();
    // A hint; at the end it may be ahead of what was processed. The database
    // decides.
    options_.consumer.auto_commit = true;
    options_.consumer.on_assigned =
        [this, callers = options_.consumer.on_assigned](
            const std::vector<TopicPartition>& partitions) {
          OnAssigned(partitions);
          if (callers) callers(partitions);
        };
  }

  absl::Status Run() {
    absl::StatusOr<std::unique_ptr<Consumer>> created =
        Consumer::Create(options_.consumer);
    if (!created.ok()) return created.status();
    consumer_ = *std::move(created);
    absl::Status status;
    while (status.ok() && !ShouldStop()) status = Step();
    static_cast<void>(consumer_->Close());
    RETURN_IF_ERROR(processor_.db().Checkpoint());
    return status;
  }

 private:
  // Not taken back: records that were polled may have been left out.
  bool ShouldStop() {
    is_stopping_ = is_stopping_ || options_.should_stop();
    return is_stopping_;
  }

  // The database says where to begin. A partition that it does not know was not
  // processed at all, whatever was committed.
  void OnAssigned(const std::vector<TopicPartition>& partitions) {
    assigned_ = absl::OkStatus();
    for (const TopicPartition& partition : partitions) {
      const absl::StatusOr<uint64_t> id = consumer_->TopicId(partition.topic);
      if (!id.ok()) {
        assigned_ = id.status();
        return;
      }
      topic_ids_[partition.topic] = *id;
      const absl::StatusOr<std::optional<int64_t>> position =
          processor_.Position(*id, partition);
      if (!position.ok()) {
        assigned_ = position.status();
        return;
      }
      assigned_ = position->has_value()
                      ? consumer_->Seek(partition, **position)
                      : consumer_->SeekTo(partition, OffsetAt::kEarliest);
      if (!assigned_.ok()) return;
    }
  }

  absl::Status Step() {
    const absl::StatusOr<std::vector<ConsumedRecord>> records =
        consumer_->Poll(kPollMs);
    if (!assigned_.ok()) return assigned_;
    if (!records.ok()) return records.status();
    if (options_.after_poll) {
      RETURN_IF_ERROR(options_.after_poll(*consumer_, !records->empty()));
    }
    if (records->empty()) return absl::OkStatus();
    // Records of one topic at a time; those of a partition stay in order.
    std::map<std::string, std::vector<ConsumedRecord>> by_topic;
    for (const ConsumedRecord& record : *records) {
      by_topic[record.partition.topic].push_back(record);
    }
    for (auto& [topic, some] : by_topic) {
      const absl::Status status = ProcessAll(topic_ids_[topic], some);
      if (!status.ok() || ShouldStop()) return status;
    }
    return processor_.db().Checkpoint();
  }

  absl::Status ProcessAll(uint64_t topic_id,
                          std::vector<ConsumedRecord>& records) {
    for (;;) {
      const int64_t failures = processor_.stats().failures;
      const absl::Status status = processor_.Process(
          topic_id, records, [this] { return ShouldStop(); });
      // Another member may be busy in the database for long.
      const bool goes_by_itself = processor_.stats().failures != failures ||
                                  client::IsError(status, "Busy");
      if (status.ok() || !goes_by_itself) return status;
      if (ShouldStop()) return absl::OkStatus();
      DropProcessed(topic_id, records);
      // Stays a member meanwhile: heartbeats have a thread of their own.
      std::this_thread::sleep_for(std::chrono::milliseconds(options_.retry_ms));
    }
  }

  // Otherwise each retry would count them as duplicates.
  void DropProcessed(uint64_t topic_id, std::vector<ConsumedRecord>& records) {
    const auto is_processed = [&](const ConsumedRecord& record) {
      const absl::StatusOr<std::optional<int64_t>> next =
          processor_.Position(topic_id, record.partition);
      return next.ok() && record.offset < next->value_or(0);
    };
    records.erase(records.begin(),
                  std::ranges::find_if_not(records, is_processed));
  }

  IdempotentProcessor& processor_;
  RunOptions options_;
  std::unique_ptr<Consumer> consumer_;
  std::map<std::string, uint64_t> topic_ids_;
  absl::Status assigned_;
  bool is_stopping_ = false;
};

}  // namespace

absl::Status RunProcessor(IdempotentProcessor& processor, RunOptions options) {
  return Runner(processor, std::move(options)).Run();
}

}  // namespace quorate::broker
