#include "tools/worker/decisions.h"

#include <algorithm>
#include <csignal>

namespace quorate::tools {

PartitionStep DecidePartition(const PartitionFacts& facts) {
  // Jobs that retention has deleted cannot run again, so only a record counts.
  if (facts.committed <=
      std::max(facts.position.value_or(0), facts.next_record))
    return PartitionStep::kRun;
  // An adoption hides the database's position, and may shorten the log. With
  // several databases, that explains the offset only until this one has a new
  // position.
  if (facts.committed <= facts.former_position &&
      !(facts.follows_group && facts.position)) {
    if (facts.origin == LogOrigin::kUnknown) return PartitionStep::kIdentifyLog;
    if (facts.origin == LogOrigin::kFormer) return PartitionStep::kRunAndRewind;
  }
  return facts.follows_group ? PartitionStep::kSkipToGroup
                             : PartitionStep::kRefuse;
}

AttemptVerdict JudgeAttempt(const AttemptEnd& end, bool is_last,
                            bool has_queue) {
  // systemd stops the worker when the kernel kills a job for its memory. If
  // that attempt did not count, the job would return for ever.
  if (end.is_worker_stopping && end.exit_code != 128 + SIGKILL) {
    // After a signal, even 0 may only mean that the command has cleaned up.
    const bool has_drained = end.drains && end.exit_code &&
                             !end.was_signalled &&
                             end.exit_code != 128 + SIGTERM;
    if (!has_drained) return AttemptVerdict::kInterrupted;
  }
  // A supervisor may reach the worker only after the job has ended.
  if (end.exit_code == 0 && !end.was_signalled)
    return AttemptVerdict::kFinished;
  // Otherwise `| head` would turn all remaining messages into dead letters.
  if (end.is_output_closed) return AttemptVerdict::kStop;
  if (!is_last && !end.gives_up) return AttemptVerdict::kRepeat;
  return has_queue ? AttemptVerdict::kDeadLetter : AttemptVerdict::kStop;
}

}  // namespace quorate::tools
