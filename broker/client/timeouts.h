// Makes a duration that a user has given safe for arithmetic.

#ifndef QUORATE_BROKER_CLIENT_TIMEOUTS_H_
#define QUORATE_BROKER_CLIENT_TIMEOUTS_H_

#include <algorithm>
#include <cstdint>

namespace quorate::broker {

// Limits `ms` to the range from 0 to about 35 years. No deadline overflows with
// the result, even in nanoseconds.
constexpr int64_t ClampedMs(int64_t ms) {
  return std::clamp<int64_t>(ms, 0, int64_t{1} << 40);
}

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_CLIENT_TIMEOUTS_H_
