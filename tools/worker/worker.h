// RunWorker: one run of `quorate process`, from its backlog to its last commit.

#ifndef QUORATE_TOOLS_WORKER_WORKER_H_
#define QUORATE_TOOLS_WORKER_WORKER_H_

#include <cstdint>

#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "broker/processor/processor.h"
#include "broker/processor/run.h"
#include "tools/common/interrupt.h"
#include "tools/worker/backlog.h"
#include "tools/worker/job.h"

namespace quorate::tools {

// How long a broker that does not answer may delay the start or the end.
inline constexpr int64_t kSilentBrokerMs = 3'000;

struct WorkerOptions {
  // `after_poll` and `consumer.on_reset` must be set; `should_stop` is ignored.
  broker::RunOptions run = {};
  JobHandler* jobs = nullptr;  // null: the processor's handler does the work
  bool follows_group = false;
  bool until_end = false;
  absl::Duration stall_timeout = {};  // with `until_end`
};

// Runs until a signal comes, or with `until_end` until the group has finished
// the backlog or has stalled. Returns false if `until_end` has not reached the
// end. Errors are those of RunProcessor() and JobRunner.
absl::StatusOr<bool> RunWorker(broker::IdempotentProcessor& processor,
                               const Backlog& backlog,
                               const Interrupt& interrupt,
                               WorkerOptions options);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_WORKER_WORKER_H_
