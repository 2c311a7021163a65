#include "coord/runtime/stop_signals.h"

#include <cstdint>
#include <cstdlib>

#include "absl/time/time.h"
#include "coord/runtime/exit_code.h"
#include "coord/runtime/monotonic_clock.h"

namespace quorate::server {

void StopSignals::SetRestarting() {
  is_running_.store(false);
  if (latch_.WaitForSignal(absl::ZeroDuration()))
    std::_Exit(static_cast<int>(ExitCode::kOk));
}

void StopSignals::OnSignal(int number) {
  // Some supervisors signal a process and then its group: that is one signal.
  constexpr int64_t kInsistenceUs = 1'000'000;
  // The latch comes first, so that SetRestarting() cannot miss the signal.
  latch_.Signal();
  if (!is_running_.load()) std::_Exit(static_cast<int>(ExitCode::kOk));
  const int64_t now_us = MonotonicUs();
  if (first_us_ == 0) first_us_ = now_us;
  if (now_us - first_us_ >= kInsistenceUs) std::_Exit(128 + number);
}

}  // namespace quorate::server
