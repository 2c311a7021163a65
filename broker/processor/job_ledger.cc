#include "broker/processor/job_ledger.h"

#include "broker/dlq/cut_letter.h"
#include "coord/base/status_macros.h"

namespace quorate::broker {

absl::StatusOr<bool> JobLedger::Begin() {
  // A rebalance delivers a running job's record again. That is no duplicate.
  ASSIGN_OR_RETURN(const auto position,
                   processor_.Position(topic_id_, record_.partition));
  if (record_.offset < position.value_or(0)) return false;
  ASSIGN_OR_RETURN(attempt_, processor_.Begin(topic_id_, record_));
  if (attempt_.verdict == IdempotentProcessor::Verdict::kProcess) return true;
  ++processor_.stats_.duplicates;
  return false;
}

std::optional<std::string> JobLedger::FailureWithoutRun() const {
  if (attempt_.number > max_attempts()) return attempt_.error;
  const absl::Status whole = CheckWhole(record_.record);
  if (whole.ok()) return std::nullopt;
  return std::string(whole.message());
}

absl::Status JobLedger::Finish() {
  absl::Status status = processor_.db().Transaction([this] {
    RETURN_IF_ERROR(processor_.SetPosition(topic_id_, record_));
    return processor_.Remember(topic_id_, record_);
  });
  if (status.ok()) ++processor_.stats_.processed;
  return status;
}

void JobLedger::TakeBack() {
  processor_.TakeBack(topic_id_, record_, attempt_.number, attempt_.error);
}

absl::Status JobLedger::Fail(const absl::Status& why, bool gives_up) {
  return processor_.Fail(topic_id_, record_,
                         gives_up ? max_attempts() : attempt(), why);
}

}  // namespace quorate::broker
