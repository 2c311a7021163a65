#include "broker/processor/resuming_reader.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "broker/client/offset_at.h"
#include "broker/error/broker_error.h"
#include "broker/processor/topic_sources.h"
#include "coord/base/status_macros.h"
#include "coord/client/error.h"

namespace quorate::broker {
namespace {

RunOptions WithGroupAndPin(RunOptions options, const std::string& group) {
  options.consumer.group = group;
  std::shared_ptr<SharedPin>& pin = options.consumer.client.shared_pin;
  if (pin == nullptr) pin = std::make_shared<SharedPin>();
  return options;
}

}  // namespace

bool IsTemporaryReadError(const absl::Status& status) {
  return IsWorthRetry(status) || client::IsError(status, "Busy") ||
         Is(status, ErrorKind::kOffsetOutOfRange) ||
         Is(status, ErrorKind::kNoTopic);
}

ResumingReader::ResumingReader(IdempotentProcessor& processor,
                               RunOptions options, AssignmentObserver* observer)
    : processor_(processor),
      options_(WithGroupAndPin(std::move(options), processor.group())),
      observer_(observer),
      check_(processor.sources(), options_.consumer.client),
      former_log_(processor.sources(), options_.consumer,
                  [this] { return ShouldStop(); }) {
  options_.consumer.auto_commit = true;
  options_.consumer.on_assigned =
      [this, callers = options_.consumer.on_assigned](
          const std::vector<TopicPartition>& partitions) {
        OnAssigned(partitions);
        if (callers) callers(partitions);
      };
  options_.consumer.on_reset =
      [this, callers = options_.consumer.on_reset](const PositionReset& reset) {
        if (reset.next < reset.missing) {
          OnLoss(reset);
        } else if (callers) {
          callers(reset);
        }
      };
}

absl::Status ResumingReader::Open() {
  ASSIGN_OR_RETURN(consumer_, Consumer::Create(options_.consumer));
  return absl::OkStatus();
}

absl::StatusOr<std::vector<ConsumedRecord>> ResumingReader::Poll() {
  absl::StatusOr<std::vector<ConsumedRecord>> records =
      consumer_->Poll(kReaderPollMs);
  if (records.ok()) {
    for (const ConsumedRecord& record : *records)
      unfinished_.try_emplace(record.partition, record.offset);
  }
  RETURN_IF_ERROR(lost_);
  if (!assigned_.ok()) return assigned_;
  if (!records.ok()) return records.status();
  if (options_.after_poll) {
    RETURN_IF_ERROR(options_.after_poll(*consumer_, !records->empty()));
  }
  RETURN_IF_ERROR(StartPartitions(*records));
  if (records->empty()) MarkProcessed();
  return records;
}

void ResumingReader::Close() {
  // The last commit must not pass records that are not in the database.
  for (const auto& [partition, first] : unfinished_) GiveBack(partition, first);
  static_cast<void>(consumer_->Close());
}

bool ResumingReader::ShouldStop() {
  is_stopping_ = is_stopping_ || options_.should_stop();
  return is_stopping_;
}

void ResumingReader::StopAt(std::function<bool()> should_stop) {
  options_.should_stop = std::move(should_stop);
  is_stopping_ = false;
}

void ResumingReader::ReportIfBusy(const absl::Status& status) const {
  if (options_.on_busy && client::IsError(status, "Busy")) options_.on_busy();
}

// The database would take the new records there for duplicates.
void ResumingReader::OnLoss(const PositionReset& reset) {
  lost_ = BrokerError(
      ErrorKind::kOffsetOutOfRange,
      absl::StrCat(ToString(reset.partition), " was read up to offset ",
                   reset.missing,
                   ", but its log has lost records, and new ones would be "
                   "skipped"));
}

void ResumingReader::GiveBack(const TopicPartition& partition, int64_t first) {
  const std::optional<int64_t> stored =
      processor_.Position(topic_ids_[partition.topic], partition)
          .value_or(std::nullopt);
  consumer_->Seek(partition, std::max(first, stored.value_or(0))).IgnoreError();
}

void ResumingReader::OnAssigned(const std::vector<TopicPartition>& partitions) {
  assigned_ = absl::OkStatus();
  without_position_.clear();
  unchecked_.clear();
  if (observer_ != nullptr) observer_->Clear();
  std::map<TopicPartition, int64_t> committed = consumer_->LastCommitted();
  for (const TopicPartition& partition : partitions) {
    do {
      assigned_ = SeekToPosition(partition, committed[partition]);
      ReportIfBusy(assigned_);
    } while (client::IsError(assigned_, "Busy") && !ShouldStop());
    if (!assigned_.ok()) return;
  }
}

absl::Status ResumingReader::SeekToPosition(const TopicPartition& partition,
                                            int64_t committed) {
  ASSIGN_OR_RETURN(const uint64_t id, consumer_->TopicId(partition.topic));
  topic_ids_[partition.topic] = id;
  const ClientOptions& client = options_.consumer.client;
  const std::string ensemble_id = client.ensemble_id.empty()
                                      ? client.shared_pin->Get().value_or("")
                                      : client.ensemble_id;
  // It is empty only with unsafe_no_ensemble_pin.
  if (!ensemble_id.empty()) {
    RETURN_IF_ERROR(
        processor_.sources().Select(ensemble_id, partition.topic, id));
  }
  if (observer_ != nullptr) {
    ASSIGN_OR_RETURN(const bool follows,
                     observer_->Add(id, partition, committed));
    // A seek would drop the offset's epoch, which reveals lost records.
    if (follows) return absl::OkStatus();
  }
  ASSIGN_OR_RETURN(const auto position, processor_.Position(id, partition));
  if (position) {
    unchecked_.insert(partition);
    return consumer_->Seek(partition, *position);
  }
  without_position_.insert(partition);
  return consumer_->SeekTo(partition, OffsetAt::kEarliest);
}

// Returns where to start in a partition that has no position, and whose log
// begins at `first`. A position from another ensemble counts if the log is
// the same, as it is after an adoption.
absl::StatusOr<int64_t> ResumingReader::FindStart(
    const TopicPartition& partition, int64_t first) {
  TopicSources& sources = processor_.sources();
  const uint64_t id = topic_ids_[partition.topic];
  ASSIGN_OR_RETURN(const auto foreign, sources.ForeignPositions(id, partition));
  bool is_other_log = false;
  for (const ForeignPosition& position : foreign) {
    if (position.next_offset <= first) break;
    ASSIGN_OR_RETURN(const auto last,
                     former_log_.FindLastProcessed(partition, position, first));
    if (last) {
      RETURN_IF_ERROR(processor_.ResumeAfter(id, *last));
      return last->offset + 1;
    }
    is_other_log = true;
  }
  ASSIGN_OR_RETURN(const auto unread, sources.FirstUnread(id, partition));
  if (is_other_log && options_.on_other_log) options_.on_other_log(partition);
  const int64_t missing = is_other_log ? 0 : unread.value_or(first);
  if (missing < first) options_.consumer.on_reset({partition, missing, first});
  return first;
}

// Any that could not be checked yet stay in `unchecked_`.
absl::Status ResumingReader::CheckPositions(
    const std::map<TopicPartition, int64_t>& due) {
  std::map<std::string, std::vector<TopicPartition>> by_topic;
  for (const auto& [partition, first] : due) {
    if (unchecked_.contains(partition))
      by_topic[partition.topic].push_back(partition);
  }
  for (const auto& [topic, partitions] : by_topic) {
    absl::Status same = check_.Check(topic_ids_[topic], partitions);
    ReportIfBusy(same);
    if (same.ok()) {
      for (const TopicPartition& partition : partitions) {
        unchecked_.erase(partition);
        if (observer_ != nullptr) observer_->Confirm(partition);
      }
    } else if (Is(same, ErrorKind::kOffsetOutOfRange) ||
               !IsTemporaryReadError(same)) {
      return same;
    }
  }
  return absl::OkStatus();
}

// Finds or checks the start of each partition when its first records arrive,
// so that one without a leader delays no other. If it seeks, it drops those
// records.
absl::Status ResumingReader::StartPartitions(
    std::vector<ConsumedRecord>& records) {
  RETURN_IF_ERROR(CheckPositions(unfinished_));
  for (const auto& [partition, first] : unfinished_) {
    absl::StatusOr<int64_t> start = first;
    if (without_position_.contains(partition))
      start = FindStart(partition, first);
    ReportIfBusy(start.status());
    if (start.ok()) {
      without_position_.erase(partition);
      if (*start == first && !unchecked_.contains(partition)) continue;
    } else if (!IsTemporaryReadError(start.status())) {
      return start.status();
    }
    RETURN_IF_ERROR(consumer_->Seek(partition, start.value_or(first)));
    std::erase_if(records, [&sought = partition](const ConsumedRecord& record) {
      return record.partition == sought;
    });
  }
  return absl::OkStatus();
}

}  // namespace quorate::broker
