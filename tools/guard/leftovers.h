// What `lock`, `elect` and `process` do about the processes that a command
// leaves.
//
// After a failure, or a worker's last job, they get a second to end, and are
// then stopped. One that may not be stopped, as under sudo, draws a warning.
// Only after a signal is it waited for: otherwise it may be a service, and no
// user may be there to end the wait.
//
// Each wait calls `may_wait` several times a second, and ends if that is false.

#ifndef QUORATE_TOOLS_GUARD_LEFTOVERS_H_
#define QUORATE_TOOLS_GUARD_LEFTOVERS_H_

#include "absl/functional/function_ref.h"
#include "tools/common/console.h"
#include "tools/common/interrupt.h"
#include "tools/guard/guarded_command.h"

namespace quorate::tools {

// Lets a logger or the like finish. Returns whether any process is left.
bool AwaitLeftovers(GuardedCommand& command,
                    absl::FunctionRef<bool()> may_wait);

// Call these once the command's processes have been stopped. The first waits
// until only daemons are left, or `interrupt` gets a second signal. That may be
// null.
void AwaitSurvivors(GuardedCommand& command, const Console& console,
                    const Interrupt* interrupt,
                    absl::FunctionRef<bool()> may_wait);
void WarnOfSurvivors(GuardedCommand& command, const Console& console);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_GUARD_LEFTOVERS_H_
