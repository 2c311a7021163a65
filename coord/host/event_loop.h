// EventLoop: the thread on which a front end writes to its connections.

#ifndef QUORATE_COORD_HOST_EVENT_LOOP_H_
#define QUORATE_COORD_HOST_EVENT_LOOP_H_

#include <cstdint>
#include <functional>
#include <vector>

namespace quorate::rpc {

// Thread-safe; neither function blocks.
class EventLoop {
 public:
  using Task = std::function<void()>;
  enum class Bulk : uint8_t { kAnswers, kNews, kLargeAnswers };

  virtual ~EventLoop() = default;

  // Runs the tasks on the loop's thread, in order.
  virtual void Add(std::vector<Task> tasks) = 0;
  // Runs them a few at a time, so that heartbeats and requests do not wait for
  // all of them. Tasks of one kind keep their order.
  virtual void AddBulk(Bulk kind, std::vector<Task> tasks) = 0;
};

}  // namespace quorate::rpc

#endif  // QUORATE_COORD_HOST_EVENT_LOOP_H_
