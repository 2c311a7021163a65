// A job: one message's effect outside the database, such as a user's command.

#ifndef QUORATE_TOOLS_WORKER_JOB_H_
#define QUORATE_TOOLS_WORKER_JOB_H_

#include <cstdint>
#include <functional>
#include <string>

#include "absl/status/statusor.h"
#include "broker/client/consumed_record.h"
#include "tools/worker/decisions.h"
#include "tools/worker/job_locks.h"

namespace quorate::tools {

// The error kind of a job that has failed in its last attempt.
inline constexpr char kJobFailed[] = "JobFailed";
inline constexpr int64_t kMaxJobBackoffMs = 30'000;

struct Job {
  const broker::ConsumedRecord& record;
  std::string message_id;
  int32_t attempt = 1;
  // Call it a few times a second, or a rebalance would wait for the job.
  std::function<void()> keep_alive;
};

class JobHandler {
 public:
  virtual ~JobHandler() = default;

  virtual JobLocks& locks() = 0;
  // Returns when the job has ended, or may not go on. An error costs no
  // attempt, and stops the worker.
  virtual absl::StatusOr<AttemptEnd> Run(const Job& job) = 0;
  // Follows each Run() that has not returned an error.
  virtual void CleanUp(const Job& job, AttemptVerdict verdict) = 0;

  // `verdict` is kRepeat or kDeadLetter.
  virtual void ReportFailure(const Job& job, AttemptVerdict verdict,
                             const std::string& failure) = 0;
  virtual void ReportRunsElsewhere(const broker::ConsumedRecord& record) = 0;
  // Returns whether to try the dead letter queue again later.
  virtual bool OnQueueOutage(const absl::Status& why) = 0;
};

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_WORKER_JOB_H_
