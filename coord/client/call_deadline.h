// CallDeadline: bounds a call that consists of several blocking requests.
//
// While it exists, it limits every blocking Session call on its thread. No
// request waits beyond the deadline, with two exceptions:
// - A request that was sent gets kMinAnswerMs, because its effect would
//   otherwise be unknown even on a healthy ensemble.
// - Requests are still sent during the first kMinSendingMs, so that a timeout
//   of 0 gets whatever is available without waiting for other clients.
//
// Create it on the stack. If there are several, the outermost one applies.

#ifndef QUORATE_COORD_CLIENT_CALL_DEADLINE_H_
#define QUORATE_COORD_CLIENT_CALL_DEADLINE_H_

#include <cstdint>

#include "absl/status/statusor.h"

namespace quorate::client {

class CallDeadline {
 public:
  static constexpr int64_t kMinAnswerMs = 500;
  static constexpr int64_t kMinSendingMs = 1'000;

  // A negative timeout counts as 0.
  explicit CallDeadline(int64_t timeout_ms);
  ~CallDeadline();
  CallDeadline(const CallDeadline&) = delete;
  CallDeadline& operator=(const CallDeadline&) = delete;

  // When the wait for other clients ends, on the clock of MonotonicMs().
  int64_t until_ms() const { return until_ms_; }

  // Returns how long a request that this thread sends now may wait, at most
  // `limit_ms`. DeadlineExceeded: it is too late to send it.
  static absl::StatusOr<int64_t> RequestTimeoutMs(int64_t limit_ms);

 private:
  const int64_t started_ms_;
  const int64_t until_ms_;
};

}  // namespace quorate::client

#endif  // QUORATE_COORD_CLIENT_CALL_DEADLINE_H_
