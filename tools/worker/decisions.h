// A worker's two decisions: what to do with a partition, and what the end of an
// attempt at a job means. Pure.
//
// In doubt, a job runs again; it is never skipped.

#ifndef QUORATE_TOOLS_WORKER_DECISIONS_H_
#define QUORATE_TOOLS_WORKER_DECISIONS_H_

#include <cstdint>
#include <optional>
#include <string>

namespace quorate::tools {

// Whether the log is the one that the database has read under another ensemble.
enum class LogOrigin { kUnknown, kFormer, kOther };

struct PartitionFacts {
  std::optional<int64_t> position = {};  // the database's, at the assignment
  int64_t former_position = 0;           // its highest under another ensemble
  int64_t committed = 0;                 // the group's offset
  int64_t next_record = 0;               // the offset of the log's next record
  LogOrigin origin = LogOrigin::kUnknown;
  bool follows_group = false;
};

enum class PartitionStep {
  kRun,
  kIdentifyLog,   // Find `origin` out, and ask again.
  kRunAndRewind,  // The group's offset is outdated, and may move back.
  kSkipToGroup,
  kRefuse,
};

// A worker commits only its database's positions. So a group that is ahead has
// finished jobs with another database, was reset by an operator, or has kept
// its offset through an adoption.
PartitionStep DecidePartition(const PartitionFacts& facts);

struct AttemptEnd {
  // 128 plus the signal's number if a signal has ended the command. Empty if it
  // still runs, or has never run.
  std::optional<int> exit_code = {};
  bool gives_up = false;  // It has exited with the code of --give-up-on.
  bool is_worker_stopping = false;  // The worker has got a signal.
  bool drains = false;              // The worker has --drain.
  bool was_signalled = false;  // All of the job's processes have got a signal.
  bool is_output_closed = false;  // The worker's standard output has no reader.
  std::string failure = {};       // what to report if it has failed
};

enum class AttemptVerdict {
  kFinished,
  kRepeat,  // after a pause
  kDeadLetter,
  kInterrupted,  // The attempt does not count, and the next worker repeats it.
  kStop,         // The worker fails, and the job stays unfinished.
};

AttemptVerdict JudgeAttempt(const AttemptEnd& end, bool is_last,
                            bool has_queue);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_WORKER_DECISIONS_H_
