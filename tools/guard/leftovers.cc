#include "tools/guard/leftovers.h"

#include <cstdint>

#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "coord/runtime/monotonic_clock.h"

namespace quorate::tools {
namespace {

using Daemons = GuardedCommand::Daemons;

constexpr int64_t kLeftoversMs = 1'000;
constexpr absl::Duration kLeftoversPoll = absl::Milliseconds(20);

}  // namespace

bool AwaitLeftovers(GuardedCommand& command,
                    absl::FunctionRef<bool()> may_wait) {
  const int64_t deadline_ms = MonotonicMs() + kLeftoversMs;
  while (command.FindProcess(Daemons::kInclude) != 0) {
    if (MonotonicMs() >= deadline_ms || !may_wait()) return true;
    absl::SleepFor(kLeftoversPoll);
  }
  return false;
}

void AwaitSurvivors(GuardedCommand& command, const Console& console,
                    const Interrupt* interrupt,
                    absl::FunctionRef<bool()> may_wait) {
  const auto waits = [&] {
    return (interrupt == nullptr || !interrupt->HasComeAgain()) && may_wait();
  };
  const pid_t pid = command.FindProcess(Daemons::kExclude);
  if (pid == 0 || !waits()) return;
  console.Warn(absl::StrCat(
      "no permission to stop process ", pid, "; waiting until it ends",
      interrupt == nullptr ? "" : ", or a second signal comes"));
  while (command.FindProcess(Daemons::kExclude) != 0 && waits())
    absl::SleepFor(5 * kLeftoversPoll);
}

void WarnOfSurvivors(GuardedCommand& command, const Console& console) {
  if (const pid_t pid = command.FindProcess(Daemons::kInclude); pid != 0) {
    console.Warn(absl::StrCat("no permission to stop process ", pid,
                              "; it may work beside the command's next run"));
  }
}

}  // namespace quorate::tools
