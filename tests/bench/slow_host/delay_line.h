// DelayLine: a queue whose items become due a fixed time after they were added.

#ifndef QUORATE_TESTS_BENCH_SLOW_HOST_DELAY_LINE_H_
#define QUORATE_TESTS_BENCH_SLOW_HOST_DELAY_LINE_H_

#include <poll.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <ctime>
#include <deque>
#include <optional>
#include <utility>

namespace quorate::bench {

template <typename Item>
class DelayLine {
 public:
  explicit DelayLine(std::chrono::microseconds delay) : delay_(delay) {}

  void Add(Item item) {
    items_.emplace_back(Clock::now() + delay_, std::move(item));
  }

  std::optional<Item> TakeDue() {
    if (items_.empty() || items_.front().first > Clock::now())
      return std::nullopt;
    Item item = std::move(items_.front().second);
    items_.pop_front();
    return item;
  }

  // Waits until an item is due or `fd` is readable, and returns whether it is
  // readable. A negative `fd` never is.
  bool Wait(int fd) const {
    pollfd input = {fd, POLLIN, 0};
    if (items_.empty()) return poll(&input, 1, /*timeout=*/-1) > 0;
    const std::chrono::nanoseconds left =
        std::max(items_.front().first - Clock::now(), Clock::duration::zero());
    const timespec timeout = {left.count() / 1'000'000'000,
                              left.count() % 1'000'000'000};
    return ppoll(&input, 1, &timeout, nullptr) > 0;
  }

  bool empty() const { return items_.empty(); }

 private:
  using Clock = std::chrono::steady_clock;

  const std::chrono::microseconds delay_;
  std::deque<std::pair<Clock::time_point, Item>> items_;
};

}  // namespace quorate::bench

#endif  // QUORATE_TESTS_BENCH_SLOW_HOST_DELAY_LINE_H_
