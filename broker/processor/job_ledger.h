// JobLedger: what a processor's database notes of one attempt at a job.
//
// A job has its effect outside the database, so it runs outside any
// transaction, and is repeated if the process dies before Finish(). Errors are
// those of Sqlite, except for PutLetter(). Not thread-safe.

#ifndef QUORATE_BROKER_PROCESSOR_JOB_LEDGER_H_
#define QUORATE_BROKER_PROCESSOR_JOB_LEDGER_H_

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/client/consumed_record.h"
#include "broker/processor/processor.h"

namespace quorate::broker {

class JobLedger {
 public:
  // `processor` and `record` must outlive it.
  JobLedger(IdempotentProcessor& processor, uint64_t topic_id,
            const ConsumedRecord& record)
      : processor_(processor), topic_id_(topic_id), record_(record) {}

  std::string MessageId() const { return processor_.IdOf(topic_id_, record_); }
  // Counts the attempt. Returns false if the job is finished already.
  absl::StatusOr<bool> Begin();

  // Call the others only after Begin() has returned true.
  int32_t attempt() const { return std::min(attempt_.number, max_attempts()); }
  bool is_last() const { return attempt_.number >= max_attempts(); }
  bool has_queue() const { return processor_.options_.dead_letters != nullptr; }
  // Returns why the job has failed without a run: its attempts are used up, or
  // the record is only the beginning of a message.
  std::optional<std::string> FailureWithoutRun() const;

  absl::Status Finish();
  // The attempt does not count.
  void TakeBack();
  // With `gives_up`, no later attempt runs the job.
  absl::Status Fail(const absl::Status& why, bool gives_up);
  // Errors are those of the queue. After a success, call PassLetter().
  absl::Status PutLetter(const absl::Status& why) {
    return processor_.PutLetter(topic_id_, record_, attempt(), why);
  }
  absl::Status PassLetter() {
    return processor_.PassLetter(topic_id_, record_);
  }

 private:
  int32_t max_attempts() const { return processor_.options_.max_attempts; }

  IdempotentProcessor& processor_;
  const uint64_t topic_id_;
  const ConsumedRecord& record_;
  IdempotentProcessor::Attempt attempt_;
};

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_PROCESSOR_JOB_LEDGER_H_
