#include "tools/common/cancellation.h"

#include <algorithm>
#include <atomic>

#include "absl/time/clock.h"
#include "coord/runtime/thread_limit.h"
#include "tools/common/failure.h"

namespace quorate::tools {
namespace {

std::atomic<bool> is_cancellable = false;
std::atomic<bool> is_cancelled = false;

std::stop_source& StopSource() {
  static std::stop_source source;
  return source;
}

}  // namespace

CancellableCommand::CancellableCommand() {
  is_cancellable = true;
  struct sigaction action = {};
  action.sa_handler = [](int) { is_cancelled = true; };
  action.sa_flags = SA_RESTART;
  sigaction(SIGINT, &action, &before_);
  const auto await_signal = [] {
    while (is_cancellable && !is_cancelled)
      absl::SleepFor(absl::Milliseconds(5));
    if (is_cancelled) StopSource().request_stop();
  };
  // Without the thread, a call that is in flight ends only at its timeout.
  TryToStartThread([&] { stopper_ = std::thread(await_signal); }).IgnoreError();
}

CancellableCommand::~CancellableCommand() {
  sigaction(SIGINT, &before_, nullptr);
  is_cancellable = false;
  if (stopper_.joinable()) stopper_.join();
  if (StopSource().stop_requested()) StopSource() = std::stop_source();
  is_cancelled = false;
}

bool CancellableCommand::IsRunning() { return is_cancellable; }

std::stop_token CancellationToken() { return StopSource().get_token(); }

absl::Status CheckNotCancelled() {
  if (!is_cancelled) return absl::OkStatus();
  return KindError(
      absl::StatusCode::kAborted, "Interrupted",
      "the command did not finish; what it has sent may still take effect");
}

absl::Status SleepUnlessCancelled(absl::Duration time) {
  constexpr absl::Duration kSlice = absl::Milliseconds(50);
  for (; time > absl::ZeroDuration() && !is_cancelled; time -= kSlice)
    absl::SleepFor(std::min(time, kSlice));
  return CheckNotCancelled();
}

}  // namespace quorate::tools
