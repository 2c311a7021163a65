// JobRunner: runs a job for each record of a group's partitions, one at a time.
// A job that cannot be finished now postpones only its own partition.
// Not thread-safe.

#ifndef QUORATE_TOOLS_WORKER_JOB_RUNNER_H_
#define QUORATE_TOOLS_WORKER_JOB_RUNNER_H_

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "broker/processor/job_ledger.h"
#include "broker/processor/resuming_reader.h"
#include "coord/base/seeded_random.h"
#include "tools/worker/group_offsets.h"
#include "tools/worker/job.h"

namespace quorate::tools {

class JobRunner {
 public:
  // The references must outlive it. `options.retry_ms` is the first bound of an
  // exponential back-off.
  JobRunner(broker::IdempotentProcessor& processor, GroupOffsets& group,
            JobHandler& jobs, const broker::RunOptions& options);

  // Joins the group. Call the others only after a success, and Close() last.
  absl::Status Open() { return reader_.Open(); }
  // Returns OK once `options.should_stop` says so. Errors are JobFailed,
  // GroupIsAhead, those of the handler, and those of RunProcessor().
  absl::Status Run();
  // Starts no further job, and only commits those that are finished.
  absl::Status CommitUntil(std::function<bool()> should_stop);
  absl::Status Close();

 private:
  struct Postponed {
    int64_t offset = 0;
    int64_t until_ms = 0;
  };
  // How long a job's partition must wait; nothing if the job is dealt with.
  using Delay = absl::StatusOr<std::optional<int64_t>>;

  broker::RunOptions ReaderOptions(broker::RunOptions options);
  absl::StatusOr<std::optional<broker::ConsumedRecord>> NextJob();
  absl::StatusOr<bool> IsDue(const broker::ConsumedRecord& record);
  GroupOffsets::Offsets UncommittedEnds();
  absl::Status RunJob(const broker::ConsumedRecord& record);
  Delay MakeAttempt(uint64_t topic_id, const broker::ConsumedRecord& record);
  absl::Status Finish(const Job& job, broker::JobLedger& ledger);
  Delay Fail(const Job& job, broker::JobLedger& ledger, AttemptVerdict verdict,
             const std::string& failure);
  absl::Status CheckpointOwnChanges();

  broker::IdempotentProcessor& processor_;
  GroupOffsets& group_;
  JobHandler& jobs_;
  const int64_t retry_ms_;
  const int64_t session_timeout_ms_;
  std::map<broker::TopicPartition, Postponed> postponed_;
  SeededRandom random_;
  broker::ResumingReader reader_;
};

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_WORKER_JOB_RUNNER_H_
