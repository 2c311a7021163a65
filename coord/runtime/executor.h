// Executor: a few threads that run small tasks, now or later.

#ifndef QUORATE_COORD_RUNTIME_EXECUTOR_H_
#define QUORATE_COORD_RUNTIME_EXECUTOR_H_

#include <condition_variable>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <mutex>
#include <thread>
#include <utility>
#include <vector>

namespace quorate {

// Thread-safe. Who posts sees to it that tasks stay few. What was posted for
// now and what was posted for later, and is due, take turns.
class Executor {
 public:
  using Task = std::function<void()>;
  using Key = std::pair<int64_t, uint64_t>;

  explicit Executor(int threads);
  ~Executor();  // stops
  Executor(const Executor&) = delete;
  Executor& operator=(const Executor&) = delete;

  // After Stop(), tasks are destroyed without having run.
  void Run(Task task);
  Key After(int64_t delay_ms, Task task);
  // It does not run any more, unless it has begun.
  void Cancel(Key key);
  // Waits for what runs, and drops the rest. Not from a task.
  void Stop();

 private:
  void Work();
  // nullptr: nothing is due. REQUIRES: mutex_ is held.
  Task TakeDue();

  // Not Abseil's, whose timed waits go by the wall clock.
  std::mutex mutex_;
  std::condition_variable changed_;
  std::deque<Task> now_;       // guarded by mutex_
  std::map<Key, Task> later_;  // guarded by mutex_
  uint64_t next_id_ = 1;       // guarded by mutex_
  bool was_later_ = false;     // the last that ran; guarded by mutex_
  bool stopping_ = false;      // guarded by mutex_
  std::vector<std::thread> threads_;
};

}  // namespace quorate

#endif  // QUORATE_COORD_RUNTIME_EXECUTOR_H_
