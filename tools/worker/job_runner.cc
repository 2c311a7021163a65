#include "tools/worker/job_runner.h"

#include <algorithm>
#include <utility>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/str_cat.h"
#include "broker/client/backoff.h"
#include "broker/error/broker_error.h"
#include "coord/base/status_macros.h"
#include "coord/client/error.h"
#include "coord/runtime/monotonic_clock.h"
#include "coord/runtime/random_bits.h"
#include "tools/common/failure.h"

namespace quorate::tools {
namespace {

using broker::ConsumedRecord;

// The time between two tries of a job that another worker is running.
constexpr int64_t kJobPollMs = 1'000;
// Small records take several times their encoded size in memory.
constexpr size_t kJobBufferBytes = 10 << 20;
// A try of an unreachable queue holds up all partitions, so the pause between
// two tries is this many times `retry_ms`.
constexpr int64_t kQueuePauseFactor = 10;

}  // namespace

JobRunner::JobRunner(broker::IdempotentProcessor& processor,
                     GroupOffsets& group, JobHandler& jobs,
                     const broker::RunOptions& options)
    : processor_(processor),
      group_(group),
      jobs_(jobs),
      retry_ms_(options.retry_ms),
      session_timeout_ms_(options.consumer.session_timeout_ms),
      random_(server::RandomBits()),
      reader_(processor, ReaderOptions(options), &group) {}

broker::RunOptions JobRunner::ReaderOptions(broker::RunOptions options) {
  broker::ConsumerOptions& consumer = options.consumer;
  // The partitions take turns, and no record waits here for a long job.
  consumer.max_records = 1;
  consumer.fetch.wait_ms = broker::kReaderPollMs;
  consumer.fetch.max_total_bytes = kJobBufferBytes;
  consumer.offsets_to_commit = [this] { return group_.ToCommit(); };
  consumer.on_assigned = [this](const auto&) { postponed_.clear(); };
  return options;
}

absl::Status JobRunner::Run() {
  while (!reader_.ShouldStop()) {
    ASSIGN_OR_RETURN(const std::optional<ConsumedRecord> record, NextJob());
    if (record) RETURN_IF_ERROR(RunJob(*record));
    reader_.MarkProcessed();
  }
  return absl::OkStatus();
}

absl::Status JobRunner::CommitUntil(std::function<bool()> should_stop) {
  reader_.StopAt(std::move(should_stop));
  // The automatic commit might come only in a second.
  if (!reader_.ShouldStop() && !reader_.consumer().Assignment().empty())
    reader_.consumer().Commit(group_.ToCommit()).IgnoreError();
  while (!reader_.ShouldStop()) {
    ASSIGN_OR_RETURN(const std::optional<ConsumedRecord> record, NextJob());
    if (record) postponed_[record->partition] = {record->offset, INT64_MAX};
    reader_.MarkProcessed();
  }
  return absl::OkStatus();
}

absl::Status JobRunner::Close() {
  reader_.Close();
  return CheckpointOwnChanges();
}

absl::StatusOr<std::optional<ConsumedRecord>> JobRunner::NextJob() {
  std::erase_if(postponed_, [&](const auto& entry) {
    if (entry.second.until_ms > MonotonicMs()) return false;
    reader_.GiveBack(entry.first, entry.second.offset);
    return true;
  });
  ASSIGN_OR_RETURN(auto records, reader_.Poll());
  RETURN_IF_ERROR(reader_.CheckPositions(UncommittedEnds()));
  if (records.empty()) {
    // After each job, a checkpoint would double the syncs.
    RETURN_IF_ERROR(CheckpointOwnChanges());
    return std::nullopt;
  }
  ASSIGN_OR_RETURN(const bool is_due, IsDue(records.front()));
  return is_due ? std::optional(std::move(records.front())) : std::nullopt;
}

// If it returns false, it has moved the consumer elsewhere.
absl::StatusOr<bool> JobRunner::IsDue(const ConsumedRecord& record) {
  broker::Consumer& consumer = reader_.consumer();
  const broker::TopicPartition& partition = record.partition;
  // This keeps the consumer from fetching the backlog of a postponed partition.
  const absl::StatusOr<int64_t> next =
      postponed_.contains(partition)
          ? std::max(consumer.HighWatermarks()[partition], record.offset + 1)
          : group_.FindStart(partition, record.offset, reader_.former_log());
  if (next.ok() && *next == record.offset) {
    group_.Confirm(partition);
    return true;
  }
  if (!next.ok() && !broker::IsTemporaryReadError(next.status()))
    return next.status();
  RETURN_IF_ERROR(consumer.Seek(partition, next.value_or(record.offset)));
  return false;
}

// Returns the positions that the group lacks, as after a crash, and that no
// record follows. They too must be checked before they are committed.
GroupOffsets::Offsets JobRunner::UncommittedEnds() {
  GroupOffsets::Offsets positions = group_.Unconfirmed();
  // A check of a partition without a leader would delay the others.
  if (positions.empty() || !reader_.consumer().Obstacle().ok()) return {};
  GroupOffsets::Offsets ends = reader_.consumer().HighWatermarks();
  std::erase_if(positions, [&](const auto& entry) {
    return ends[entry.first] != entry.second;
  });
  return positions;
}

absl::Status JobRunner::RunJob(const ConsumedRecord& record) {
  const uint64_t topic_id = reader_.TopicId(record.partition.topic);
  Delay delay_ms = MakeAttempt(topic_id, record);
  reader_.ReportIfBusy(delay_ms.status());
  if (client::IsError(delay_ms.status(), "Busy") ||
      (absl::IsCancelled(delay_ms.status()) && reader_.ShouldStop())) {
    delay_ms = kJobPollMs;
  }
  RETURN_IF_ERROR(delay_ms.status());
  // The topic may have been recreated during the job.
  if (*delay_ms && reader_.TopicId(record.partition.topic) == topic_id)
    postponed_[record.partition] = {record.offset, MonotonicMs() + **delay_ms};
  return absl::OkStatus();
}

JobRunner::Delay JobRunner::MakeAttempt(uint64_t topic_id,
                                        const ConsumedRecord& record) {
  broker::JobLedger ledger(processor_, topic_id, record);
  ASSIGN_OR_RETURN(const bool is_locked,
                   jobs_.locks().TryLock(ledger.MessageId()));
  if (!is_locked) {
    jobs_.ReportRunsElsewhere(record);
    return kJobPollMs;
  }
  const absl::Cleanup unlock = [this] { jobs_.locks().UnlockAll(); };
  ASSIGN_OR_RETURN(const bool is_unfinished, ledger.Begin());
  if (!is_unfinished) return std::nullopt;
  // A worker with another database would run this job again, so a rebalance
  // waits for it, but no longer than for a member that has crashed.
  const auto keep_alive = [this,
                           until_ms = MonotonicMs() + session_timeout_ms_] {
    if (group_.follows_group() && MonotonicMs() < until_ms) {
      reader_.consumer().CommitIfDue();
    } else {
      reader_.consumer().KeepAlive();
    }
  };
  const Job job = {record, ledger.MessageId(), ledger.attempt(), keep_alive};
  const std::optional<std::string> failure = ledger.FailureWithoutRun();
  const absl::StatusOr<AttemptEnd> end =
      failure ? AttemptEnd{.failure = *failure} : jobs_.Run(job);
  absl::Status status = end.status();
  if (status.ok()) {
    const AttemptVerdict verdict =
        JudgeAttempt(*end, ledger.is_last(), ledger.has_queue());
    if (!failure) jobs_.CleanUp(job, verdict);
    if (verdict == AttemptVerdict::kFinished) {
      status = Finish(job, ledger);
    } else if (verdict == AttemptVerdict::kInterrupted) {
      status = absl::CancelledError();
    } else if (end->is_output_closed) {
      status = LocalError("the reader of standard output has exited");
    } else {
      return Fail(job, ledger, verdict, end->failure);
    }
  }
  if (status.ok()) return std::nullopt;
  ledger.TakeBack();
  return status;
}

absl::Status JobRunner::Finish(const Job& job, broker::JobLedger& ledger) {
  for (;;) {
    absl::Status status = ledger.Finish();
    // A busy database is no reason to run the job again.
    if (!client::IsError(status, "Busy")) return status;
    reader_.ReportIfBusy(status);
    job.keep_alive();
    if (reader_.ShouldStop()) return status;
  }
}

JobRunner::Delay JobRunner::Fail(const Job& job, broker::JobLedger& ledger,
                                 AttemptVerdict verdict,
                                 const std::string& failure) {
  const absl::Status why =
      KindError(absl::StatusCode::kAborted, kJobFailed, failure);
  // The job must not run again if its dead letter cannot be stored at once.
  const absl::Status counted =
      ledger.Fail(why, /*gives_up=*/verdict == AttemptVerdict::kDeadLetter);
  if (verdict == AttemptVerdict::kStop) {
    return KindError(absl::StatusCode::kAborted, kJobFailed,
                     absl::StrCat("the message at offset ", job.record.offset,
                                  " of ", ToString(job.record.partition),
                                  " failed in its last attempt: ", failure));
  }
  RETURN_IF_ERROR(counted);
  if (verdict == AttemptVerdict::kRepeat) {
    jobs_.ReportFailure(job, verdict, failure);
    return broker::BackoffMs(job.attempt, retry_ms_, kMaxJobBackoffMs, random_);
  }
  const absl::Status put = ledger.PutLetter(why);
  if (broker::IsWorthRetry(put) && jobs_.OnQueueOutage(put))
    return kQueuePauseFactor * retry_ms_;
  RETURN_IF_ERROR(put);
  RETURN_IF_ERROR(ledger.PassLetter());
  jobs_.ReportFailure(job, verdict, failure);
  return std::nullopt;
}

// A checkpoint holds up the other workers' writes, so an idle one starts none.
absl::Status JobRunner::CheckpointOwnChanges() {
  broker::Sqlite& db = processor_.db();
  return db.needs_checkpoint() ? db.Checkpoint() : absl::OkStatus();
}

}  // namespace quorate::tools
