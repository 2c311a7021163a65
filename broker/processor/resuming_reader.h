// ResumingReader: a group's consumer that resumes each partition where the
// processor's database says, once it has checked that the log is still the one
// that the database has read. Not thread-safe.

#ifndef QUORATE_BROKER_PROCESSOR_RESUMING_READER_H_
#define QUORATE_BROKER_PROCESSOR_RESUMING_READER_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/client/consumer.h"
#include "broker/processor/former_log.h"
#include "broker/processor/position_check.h"
#include "broker/processor/processor.h"
#include "broker/processor/run.h"

namespace quorate::broker {

inline constexpr int64_t kReaderPollMs = 200;

// Whether a later try may succeed. The group's consumer gets over retention and
// a deleted topic by itself.
bool IsTemporaryReadError(const absl::Status& status);

// Follows a reader's partitions.
class AssignmentObserver {
 public:
  virtual ~AssignmentObserver() = default;

  // Each assignment calls Clear(), and then Add() for each partition. If that
  // returns true, the partition is read from `committed`, the group's offset.
  virtual void Clear() = 0;
  virtual absl::StatusOr<bool> Add(uint64_t topic_id,
                                   const TopicPartition& partition,
                                   int64_t committed) = 0;
  // The database's position has proved to be a place in the partition's log.
  virtual void Confirm(const TopicPartition& partition) = 0;
};

class ResumingReader {
 public:
  // `processor` and `observer` must outlive it.
  ResumingReader(IdempotentProcessor& processor, RunOptions options,
                 AssignmentObserver* observer = nullptr);

  // Joins the group. Call the others only after a success.
  absl::Status Open();
  // Errors are those of RunProcessor(). Call MarkProcessed() once all of the
  // records are dealt with; otherwise Close() gives them back.
  absl::StatusOr<std::vector<ConsumedRecord>> Poll();
  void MarkProcessed() { unfinished_.clear(); }
  void Close();

  // Checks the positions of the partitions among the keys of `due`. Poll() does
  // that only where records arrive.
  absl::Status CheckPositions(const std::map<TopicPartition, int64_t>& due);
  // Reads again from `first`, or from the database's position if that is later.
  void GiveBack(const TopicPartition& partition, int64_t first);
  void ReportIfBusy(const absl::Status& status) const;

  // Stays true until StopAt(), because records may have been left out since.
  bool ShouldStop();
  void StopAt(std::function<bool()> should_stop);

  Consumer& consumer() { return *consumer_; }
  FormerLog& former_log() { return former_log_; }
  uint64_t TopicId(const std::string& topic) { return topic_ids_[topic]; }

 private:
  void OnLoss(const PositionReset& reset);
  void OnAssigned(const std::vector<TopicPartition>& partitions);
  absl::Status SeekToPosition(const TopicPartition& partition,
                              int64_t committed);
  absl::StatusOr<int64_t> FindStart(const TopicPartition& partition,
                                    int64_t first);
  absl::Status StartPartitions(std::vector<ConsumedRecord>& records);

  IdempotentProcessor& processor_;
  RunOptions options_;
  AssignmentObserver* const observer_;
  PositionCheck check_;
  FormerLog former_log_;
  std::unique_ptr<Consumer> consumer_;
  std::map<std::string, uint64_t> topic_ids_;
  std::set<TopicPartition> without_position_;  // until FindStart() succeeds
  std::set<TopicPartition> unchecked_;         // until `check_` has passed them
  // The first offsets of the last poll, until all its records are processed.
  std::map<TopicPartition, int64_t> unfinished_;
  absl::Status assigned_;
  absl::Status lost_;
  bool is_stopping_ = false;
};

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_PROCESSOR_RESUMING_READER_H_
