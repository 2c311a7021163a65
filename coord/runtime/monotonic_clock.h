// The monotonic clock. It never goes back, goes on while the process is paused,
// is the same for all processes of a machine, and has no relation to the date.

#ifndef QUORATE_COORD_RUNTIME_MONOTONIC_CLOCK_H_
#define QUORATE_COORD_RUNTIME_MONOTONIC_CLOCK_H_

#include <chrono>
#include <cstdint>

namespace quorate {

inline int64_t MonotonicNs() {
  return std::chrono::nanoseconds(
             std::chrono::steady_clock::now().time_since_epoch())
      .count();
}
inline int64_t MonotonicUs() { return MonotonicNs() / 1'000; }
inline int64_t MonotonicMs() { return MonotonicNs() / 1'000'000; }

}  // namespace quorate

#endif  // QUORATE_COORD_RUNTIME_MONOTONIC_CLOCK_H_
