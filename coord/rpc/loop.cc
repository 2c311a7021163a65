#include "coord/rpc/loop.h"

#include <grpc/support/time.h>
#include <grpcpp/completion_queue.h>

#include <algorithm>
#include <cstddef>
#include <deque>
#include <iterator>
#include <memory>
#include <thread>
#include <utility>
#include <vector>

#include "absl/synchronization/mutex.h"
#include "coord/base/check.h"

namespace quorate::rpc {
namespace {

// What has come is handed on at the latest after so many events.
constexpr int kMaxEvents = 256;
// As many tasks of each kind of bulk run in one go.
constexpr size_t kMaxBulk = 16;
// If an operation ends within a task, gRPC does not look at the sockets the
// next time, but returns at once.
constexpr int kLooksAfterTask = 2;
// A look serves one socket, in the order in which they became ready. A large
// answer makes its socket ready many times, mostly without ending an operation.
// If a herd's answers were begun faster than that, the peers' sockets would
// wait behind thousands of others.
constexpr int kLooksAfterHerdAnswer = 32;

// The one whose thread this is; nullptr: none.
thread_local const Loop* running = nullptr;

}  // namespace

Loop::~Loop() { Stop(); }

void Loop::Start(std::unique_ptr<grpc::ServerCompletionQueue> queue,
                 Task pause) {
  QUORATE_CHECK(queue_ == nullptr);
  queue_ = std::move(queue);
  pause_ = std::move(pause);
  thread_ = std::thread([this] { Run(); });
}

void Loop::Add(Task task) {
  absl::MutexLock lock(&mutex_);
  if (stopping_) return;
  tasks_.push_back(std::move(task));
  WakeUp();
}

void Loop::Add(std::vector<Task> tasks) {
  absl::MutexLock lock(&mutex_);
  if (stopping_ || tasks.empty()) return;
  if (tasks_.empty()) {
    tasks_ = std::move(tasks);
  } else {
    tasks_.insert(tasks_.end(), std::make_move_iterator(tasks.begin()),
                  std::make_move_iterator(tasks.end()));
  }
  WakeUp();
}

void Loop::RunSoon(std::vector<Task> tasks) {
  if (running != this) return Add(std::move(tasks));
  for (const Task& task : tasks) task();
}

void Loop::AddBulk(Bulk kind, std::vector<Task> tasks) {
  absl::MutexLock lock(&mutex_);
  if (stopping_ || tasks.empty()) return;
  std::deque<Task>& bulk = bulk_.at(static_cast<size_t>(kind));
  bulk.insert(bulk.end(), std::make_move_iterator(tasks.begin()),
              std::make_move_iterator(tasks.end()));
  WakeUp();
}

void Loop::WakeUp() {
  // It looks before it waits, and an alarm that is on its way will do.
  if (!waiting_ || alarmed_) return;
  alarmed_ = true;
  alarm_.Set(queue_.get(), gpr_inf_past(GPR_CLOCK_MONOTONIC), &wake_);
}

void Loop::AddUse(int more) {
  absl::MutexLock lock(&mutex_);
  uses_ += more;
}

void Loop::Stop() {
  std::vector<Task> dropped;  // destroyed without the lock
  decltype(bulk_) dropped_bulk;
  {
    absl::MutexLock lock(&mutex_);
    mutex_.Await(
        absl::Condition(+[](int* uses) { return *uses == 0; }, &uses_));
    dropped.swap(tasks_);
    dropped_bulk.swap(bulk_);
    if (stopping_) return;
    stopping_ = true;
    if (queue_ != nullptr) queue_->Shutdown();
  }
  if (thread_.joinable()) thread_.join();
}

bool Loop::RunTasks() {
  std::vector<Task> tasks;
  {
    absl::MutexLock lock(&mutex_);
    tasks.swap(tasks_);
  }
  for (const Task& task : tasks) task();
  return !tasks.empty();
}

int Loop::RunSomeBulk() {
  std::vector<Task> tasks;
  bool is_herd = false;
  {
    absl::MutexLock lock(&mutex_);
    const auto& large = bulk_.at(static_cast<size_t>(Bulk::kLargeAnswers));
    is_herd = large.size() > kMaxBulk;
    for (std::deque<Task>& bulk : bulk_) {
      const size_t most = is_herd && &bulk == &large ? 1 : kMaxBulk;
      for (size_t i = 0; i < most && !bulk.empty(); ++i) {
        tasks.push_back(std::move(bulk.front()));
        bulk.pop_front();
      }
    }
  }
  for (const Task& task : tasks) task();
  if (is_herd) return kLooksAfterHerdAnswer;
  return tasks.empty() ? 0 : kLooksAfterTask;
}

bool Loop::MayWait() {
  absl::MutexLock lock(&mutex_);
  const bool is_idle =
      tasks_.empty() && std::ranges::all_of(bulk_, &std::deque<Task>::empty);
  waiting_ = is_idle && !stopping_;
  return is_idle;
}

void Loop::HasWaited() {
  absl::MutexLock lock(&mutex_);
  waiting_ = false;
}

void Loop::Wake::Ended(bool) {
  absl::MutexLock lock(&loop_.mutex_);
  loop_.alarmed_ = false;
}

bool Loop::HandleEvents(int looks) {
  const gpr_timespec now = gpr_inf_past(GPR_CLOCK_MONOTONIC);
  void* tag = nullptr;
  bool ok = false;
  for (int i = 0; i < kMaxEvents && looks > 0; ++i) {
    switch (queue_->AsyncNext(&tag, &ok, now)) {
      case grpc::CompletionQueue::SHUTDOWN:
        return false;
      case grpc::CompletionQueue::TIMEOUT:
        --looks;
        break;
      case grpc::CompletionQueue::GOT_EVENT:
        static_cast<Event*>(tag)->Ended(ok);
        break;
    }
  }
  return true;
}

void Loop::Run() {
  running = this;
  void* tag = nullptr;
  bool ok = false;
  int looks = 0;
  for (;;) {
    if (!HandleEvents(std::max(looks, 1))) return;
    pause_();
    looks = RunTasks() ? kLooksAfterTask : 0;
    // Also if there is always something more urgent.
    looks = std::max(looks, RunSomeBulk());
    if (looks > 0 || !MayWait()) continue;
    if (!queue_->Next(&tag, &ok)) return;
    HasWaited();
    static_cast<Event*>(tag)->Ended(ok);
  }
}

}  // namespace quorate::rpc
