// CommandJobs: runs the command of `quorate process` for each message, and
// reports failures. Use it on the main thread only.

#ifndef QUORATE_TOOLS_WORKER_COMMAND_JOBS_H_
#define QUORATE_TOOLS_WORKER_COMMAND_JOBS_H_

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/time/time.h"
#include "tools/common/console.h"
#include "tools/common/interrupt.h"
#include "tools/guard/guarded_command.h"
#include "tools/worker/job.h"

namespace quorate::tools {

struct JobPolicy {
  // The exit code after which a message gets no further attempt.
  std::optional<int64_t> give_up_code;
  // How long the running job may go on after a signal.
  std::optional<absl::Duration> drain;
};

class CommandJobs final : public JobHandler {
 public:
  // `console` must outlive it. `queue` is the options by which `quorate dlq`
  // finds the dead letters.
  CommandJobs(const Console& console, std::vector<std::string> command,
              std::string queue, const JobPolicy& policy)
      : console_(console),
        words_(std::move(command)),
        queue_(std::move(queue)),
        policy_(policy) {}

  // Call it before this process starts a thread. Usage: the command is missing.
  absl::Status Prepare(const std::string& database, const std::string& group);
  // Call it before the first job. `interrupt` must outlive the last one.
  void StopAt(const Interrupt& interrupt) { interrupt_ = &interrupt; }
  // Every job gets these, beside the variables of its message.
  void SetVariables(GuardedCommand::Variables variables) {
    variables_ = std::move(variables);
  }
  // From now on, an outage of the dead letter queue does not stop the worker.
  void WaitForQueue() { waits_for_queue_ = true; }
  // Lets what the last job has left finish, before the destructor kills it.
  void AwaitLastJob();
  // The number of messages that were run again after an earlier attempt.
  int64_t repeated() const { return repeated_; }

  JobLocks& locks() override { return *locks_; }
  absl::StatusOr<AttemptEnd> Run(const Job& job) override;
  void CleanUp(const Job& job, AttemptVerdict verdict) override;
  void ReportFailure(const Job& job, AttemptVerdict verdict,
                     const std::string& failure) override;
  void ReportRunsElsewhere(const broker::ConsumedRecord& record) override;
  bool OnQueueOutage(const absl::Status& why) override;

 private:
  // Returns when the command has ended, or must be stopped.
  void AwaitEnd(const Job& job);

  const Console& console_;
  const std::vector<std::string> words_;
  const std::string queue_;
  const JobPolicy policy_;
  std::unique_ptr<JobLocks> locks_;
  GuardedCommand command_;
  GuardedCommand::Variables variables_;
  const Interrupt* interrupt_ = nullptr;
  bool waits_for_queue_ = false;
  int64_t repeated_ = 0;
  // The offsets of each partition's latest such messages.
  std::map<int32_t, int64_t> last_repeated_;
  std::map<int32_t, int64_t> last_awaited_;
};

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_WORKER_COMMAND_JOBS_H_
