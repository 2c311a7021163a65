// EventQueue: passes watch events from the session's thread to the command's.
// The handler may outlive the command, so both own the queue. If it is full,
// events are dropped, and a gap says so. Thread-safe.

#ifndef QUORATE_TOOLS_QUORATE_VERBS_TREE_EVENT_QUEUE_H_
#define QUORATE_TOOLS_QUORATE_VERBS_TREE_EVENT_QUEUE_H_

#include <cstddef>
#include <deque>
#include <optional>
#include <utility>

#include "absl/synchronization/mutex.h"
#include "absl/time/time.h"
#include "coord/client/types.h"

namespace quorate::tools {

class EventQueue {
 public:
  void Push(const client::Event& event) {
    const absl::MutexLock lock(&mutex_);
    if (events_.size() < kMaxEvents) {
      events_.push_back(event);
    } else {
      events_.back().type = client::EventType::kGap;
    }
  }

  // Returns nothing if no event came within `timeout`.
  std::optional<client::Event> Pop(absl::Duration timeout) {
    const absl::MutexLock lock(&mutex_);
    mutex_.AwaitWithTimeout(
        absl::Condition(
            +[](EventQueue* queue) { return !queue->events_.empty(); }, this),
        timeout);
    if (events_.empty()) return std::nullopt;
    client::Event event = std::move(events_.front());
    events_.pop_front();
    return event;
  }

 private:
  static constexpr size_t kMaxEvents = 100'000;

  absl::Mutex mutex_;
  std::deque<client::Event> events_;
};

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_QUORATE_VERBS_TREE_EVENT_QUEUE_H_
