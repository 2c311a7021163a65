// Passes connections from one loopback port on to another, with a delay.

#ifndef QUORATE_TESTS_BENCH_SLOW_HOST_RELAY_H_
#define QUORATE_TESTS_BENCH_SLOW_HOST_RELAY_H_

#include <chrono>

namespace quorate::bench {

// `delay` applies in each direction. It serves until the process ends.
void RunRelay(int public_port, int target_port,
              std::chrono::microseconds delay);

}  // namespace quorate::bench

#endif  // QUORATE_TESTS_BENCH_SLOW_HOST_RELAY_H_
