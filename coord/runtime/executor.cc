#include "coord/runtime/executor.h"

#include <chrono>
#include <cstdint>
#include <deque>
#include <map>
#include <mutex>
#include <thread>
#include <utility>

#include "coord/runtime/monotonic_clock.h"

namespace quorate {

Executor::Executor(int threads) {
  for (int i = 0; i < threads; ++i) {
    threads_.emplace_back([this] { Work(); });
  }
}

Executor::~Executor() { Stop(); }

void Executor::Run(Task task) {
  const std::scoped_lock lock(mutex_);
  if (stopping_) return;
  now_.push_back(std::move(task));
  changed_.notify_one();
}

Executor::Key Executor::After(int64_t delay_ms, Task task) {
  const std::scoped_lock lock(mutex_);
  const Key key(MonotonicUs() + delay_ms * 1'000, next_id_++);
  if (stopping_) return key;
  later_.emplace(key, std::move(task));
  if (later_.begin()->first == key) changed_.notify_one();
  return key;
}

void Executor::Cancel(Key key) {
  Task dropped;  // destroyed without the lock
  const std::scoped_lock lock(mutex_);
  const auto found = later_.find(key);
  if (found == later_.end()) return;
  dropped = std::move(found->second);
  later_.erase(found);
}

void Executor::Stop() {
  std::deque<Task> now;
  std::map<Key, Task> later;
  {
    const std::scoped_lock lock(mutex_);
    stopping_ = true;
    now.swap(now_);
    later.swap(later_);
  }
  changed_.notify_all();
  for (std::thread& thread : threads_) {
    if (thread.joinable()) thread.join();
  }
}

// There may always be one more of either kind: neither waits for the other.
Executor::Task Executor::TakeDue() {
  Task task;
  const bool is_due =
      !later_.empty() && later_.begin()->first.first <= MonotonicUs();
  if (is_due && (now_.empty() || !was_later_)) {
    task = std::move(later_.begin()->second);
    later_.erase(later_.begin());
    was_later_ = true;
  } else if (!now_.empty()) {
    task = std::move(now_.front());
    now_.pop_front();
    was_later_ = false;
  }
  return task;
}

void Executor::Work() {
  std::unique_lock lock(mutex_);
  while (!stopping_) {
    Task task = TakeDue();
    if (task == nullptr && later_.empty()) {
      changed_.wait(lock);
      continue;
    }
    if (task == nullptr) {
      changed_.wait_for(lock, std::chrono::microseconds(
                                  later_.begin()->first.first - MonotonicUs()));
      continue;
    }
    // Another thread may see to what is due next.
    if (!now_.empty() || !later_.empty()) changed_.notify_one();
    lock.unlock();
    task();
    task = nullptr;
    lock.lock();
  }
}

}  // namespace quorate
