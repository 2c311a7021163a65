#include "coord/client/call_deadline.h"

#include <algorithm>
#include <cstdint>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "coord/client/monotonic_wait.h"

namespace quorate::client {
namespace {

thread_local const CallDeadline* outermost_deadline = nullptr;

}  // namespace

CallDeadline::CallDeadline(int64_t timeout_ms)
    : started_ms_(MonotonicMs()),
      until_ms_(MonotonicIn(std::max<int64_t>(timeout_ms, 0))) {
  if (outermost_deadline == nullptr) outermost_deadline = this;
}

CallDeadline::~CallDeadline() {
  if (outermost_deadline == this) outermost_deadline = nullptr;
}

absl::StatusOr<int64_t> CallDeadline::RequestTimeoutMs(int64_t limit_ms) {
  const CallDeadline* const deadline = outermost_deadline;
  if (deadline == nullptr) return limit_ms;
  const int64_t now_ms = MonotonicMs();
  const int64_t left_ms = deadline->until_ms_ - now_ms;
  const int64_t spent_ms = now_ms - deadline->started_ms_;
  if (left_ms <= 0 && spent_ms >= kMinSendingMs) {
    return absl::DeadlineExceededError(
        absl::StrCat("the call timed out after ", spent_ms, " ms"));
  }
  return std::min(limit_ms, std::max(left_ms, kMinAnswerMs));
}

}  // namespace quorate::client
