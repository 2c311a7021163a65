// The two clocks of a client. Deadlines and pauses go by the first, what is
// told to people by the second.

#ifndef QUORATE_BROKER_CLIENT_CLOCK_H_
#define QUORATE_BROKER_CLIENT_CLOCK_H_

#include <chrono>
#include <cstdint>

#include "coord/runtime/monotonic_clock.h"

namespace quorate::broker {

using quorate::MonotonicMs;

// Since 1970, as this machine has it.
inline int64_t WallMs() {
  return std::chrono::duration_cast<std::chrono::milliseconds>(
             std::chrono::system_clock::now().time_since_epoch())
      .count();
}

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_CLIENT_CLOCK_H_
