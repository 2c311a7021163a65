// Jobs: effects outside the processor's database, such as a user's command.
//
// A job runs outside any transaction, so it may take long. It is repeated if
// the process dies before the job has been marked as finished.

#ifndef QUORATE_BROKER_PROCESSOR_JOB_H_
#define QUORATE_BROKER_PROCESSOR_JOB_H_

#include <cstdint>
#include <functional>
#include <string>

#include "absl/status/status.h"
#include "broker/client/consumed_record.h"
#include "broker/processor/job_locks.h"

namespace quorate::broker {

// The error kind of a job that has failed.
inline constexpr char kJobFailed[] = "JobFailed";
inline constexpr int64_t kMaxJobBackoffMs = 30'000;

struct Job {
  const ConsumedRecord& record;
  std::string message_id;
  int32_t attempt = 1;
  // Call it a few times a second, or a rebalance would wait for the job.
  std::function<void()> keep_alive;
};

struct JobOutcome {
  enum class Kind {
    kDone,  // now or earlier
    kRetry,
    kDeadLetter,
    kRunsElsewhere,
    kQueueIsDown,  // Its dead letter cannot be stored at present.
  };
  Kind kind = Kind::kDone;
  int32_t attempt = 0;        // the one that has failed
  absl::Status failure = {};  // its error, or that of the queue
};

class JobHandler {
 public:
  virtual ~JobHandler() = default;

  virtual JobLocks& locks() = 0;
  // Only an error of the kind kJobFailed costs an attempt. Any other one ends
  // RunProcessor(), which returns it unless it is Cancelled. A failure with the
  // code InvalidArgument is the message's last attempt.
  virtual absl::Status Run(const Job& job) = 0;
  virtual void Report(const ConsumedRecord& record,
                      const JobOutcome& outcome) = 0;
};

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_PROCESSOR_JOB_H_
