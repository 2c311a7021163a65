// OrphanGuard: kills what a worker's commands have left running, even if the
// worker itself is killed.
//
// It recognises those processes by a variable in their environment. A forked
// process waits for the worker's end, and keeps the worker's open files, and so
// their locks, until it has killed them all.

#ifndef QUORATE_TOOLS_QUORATE_VERBS_BROKER_ORPHAN_GUARD_H_
#define QUORATE_TOOLS_QUORATE_VERBS_BROKER_ORPHAN_GUARD_H_

#include <cstdint>
#include <string>

#include "absl/status/status.h"
#include "tools/common/fd.h"

namespace quorate::tools {

class OrphanGuard {
 public:
  static constexpr char kVariable[] = "QUORATE_JOB";

  OrphanGuard();
  ~OrphanGuard();

  // Call it before this process starts a thread or a GuardedCommand.
  absl::Status Start();
  // Returns the value of kVariable for the next command.
  std::string NextMark();
  // Kills the processes whose mark begins with `prefix`, and waits for them.
  static void Kill(const std::string& prefix);

 private:
  const std::string prefix_;
  int64_t commands_ = 0;
  Fd lifeline_;  // The forked process waits until this is closed.
};

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_QUORATE_VERBS_BROKER_ORPHAN_GUARD_H_
