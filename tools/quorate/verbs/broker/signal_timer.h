// SignalTimer: runs an action some time after a signal, on a thread of its own.
// The action can thus end a wait of the main thread.

#ifndef QUORATE_TOOLS_QUORATE_VERBS_BROKER_SIGNAL_TIMER_H_
#define QUORATE_TOOLS_QUORATE_VERBS_BROKER_SIGNAL_TIMER_H_

#include <functional>
#include <thread>
#include <utility>

#include "absl/synchronization/notification.h"
#include "absl/time/time.h"
#include "coord/runtime/thread_limit.h"
#include "tools/common/interrupt.h"

namespace quorate::tools {

// How long a producer goes on sending after a signal. It must also store its
// dead letters before `docker stop` kills it, after ten seconds.
inline constexpr absl::Duration kSendAfterSignal = absl::Seconds(2);

class SignalTimer {
 public:
  // `interrupt` must outlive it.
  SignalTimer(const Interrupt& interrupt, absl::Duration delay,
              std::function<void()> action) {
    const auto wait = [this, &interrupt, delay, action = std::move(action)] {
      while (!interrupt.HasCome()) {
        if (ended_.WaitForNotificationWithTimeout(kPollInterval)) return;
      }
      if (!ended_.WaitForNotificationWithTimeout(delay)) action();
    };
    // Without the thread, the wait ends only at its own timeout.
    TryToStartThread([&] { thread_ = std::thread(wait); }).IgnoreError();
  }
  SignalTimer(const SignalTimer&) = delete;
  SignalTimer& operator=(const SignalTimer&) = delete;
  // Cancels the action, or waits for it if it has begun.
  ~SignalTimer() {
    ended_.Notify();
    if (thread_.joinable()) thread_.join();
  }

 private:
  static constexpr absl::Duration kPollInterval = absl::Milliseconds(100);

  absl::Notification ended_;
  std::thread thread_;
};

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_QUORATE_VERBS_BROKER_SIGNAL_TIMER_H_
