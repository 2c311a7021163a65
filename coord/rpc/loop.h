// Loop: the one thread on which a server's streams and calls, to it and from
// it, are read, written and ended.
//
// Why one: whichever thread waits for gRPC waits for all sockets of the
// process, and wakes another to wait in its place before it handles what it
// got. With several threads that is a change of threads for every message; with
// one there is nobody to wake, and what has come by the time it looks is
// handled in one go. So nothing in this process may use gRPC's callbacks, whose
// threads would join in.

#ifndef QUORATE_COORD_RPC_LOOP_H_
#define QUORATE_COORD_RPC_LOOP_H_

#include <grpcpp/alarm.h>
#include <grpcpp/completion_queue.h>

#include <array>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <thread>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "coord/host/event_loop.h"

namespace quorate::rpc {

class Loop final : public EventLoop {
 public:
  // The tag of an operation.
  class Event {
   public:
    // The operation has ended. On the loop's thread; must not block.
    virtual void Ended(bool ok) = 0;

   protected:
    ~Event() = default;
  };

  // Whoever has one may go on to begin operations. Thread-safe.
  class Use {
   public:
    explicit Use(Loop& loop) : loop_(loop) { loop_.AddUse(1); }
    ~Use() { loop_.AddUse(-1); }
    Use(const Use&) = delete;
    Use& operator=(const Use&) = delete;

   private:
    Loop& loop_;
  };

  Loop() = default;
  ~Loop() override;  // stops
  Loop(const Loop&) = delete;
  Loop& operator=(const Loop&) = delete;

  // Begins to run. `pause` is called whenever all that has come is handled, or
  // much of it. Call once; the queue is nobody else's to wait for.
  void Start(std::unique_ptr<grpc::ServerCompletionQueue> queue, Task pause);
  // For operations whose tag is an Event. REQUIRES: started.
  grpc::ServerCompletionQueue* queue() const { return queue_.get(); }

  // Runs tasks on the thread, in order. Thread-safe, does not block. After
  // Stop() they are destroyed without having run.
  void Add(Task task) ABSL_LOCKS_EXCLUDED(mutex_);
  void Add(std::vector<Task> tasks) override ABSL_LOCKS_EXCLUDED(mutex_);
  // The same, but called on the thread it runs them before it returns, ahead of
  // those that wait.
  void RunSoon(std::vector<Task> tasks) ABSL_LOCKS_EXCLUDED(mutex_);
  void AddBulk(Bulk kind, std::vector<Task> tasks) override
      ABSL_LOCKS_EXCLUDED(mutex_);

  // Waits until nobody uses it and all operations have ended, and ends the
  // thread. No new ones may be begun. May be called again; not from a task.
  void Stop() ABSL_LOCKS_EXCLUDED(mutex_);

 private:
  // The tag of the alarm, which does nothing but wake the thread.
  class Wake final : public Event {
   public:
    explicit Wake(Loop& loop) : loop_(loop) {}
    void Ended(bool ok) override;

   private:
    Loop& loop_;
  };

  void AddUse(int more) ABSL_LOCKS_EXCLUDED(mutex_);
  void Run();
  // Handles what has ended, until so many looks have found nothing. False: the
  // queue is shut down.
  bool HandleEvents(int looks);
  // False: there were none.
  bool RunTasks() ABSL_LOCKS_EXCLUDED(mutex_);
  // Returns how many looks at the sockets should follow; 0 if nothing has run.
  int RunSomeBulk() ABSL_LOCKS_EXCLUDED(mutex_);
  void WakeUp() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  // False: there is something to do first.
  bool MayWait() ABSL_LOCKS_EXCLUDED(mutex_);
  void HasWaited() ABSL_LOCKS_EXCLUDED(mutex_);

  std::unique_ptr<grpc::ServerCompletionQueue> queue_;
  Task pause_;
  Wake wake_{*this};

  absl::Mutex mutex_;
  std::vector<Task> tasks_ ABSL_GUARDED_BY(mutex_);
  std::array<std::deque<Task>, 3> bulk_ ABSL_GUARDED_BY(mutex_);  // by kind
  bool waiting_ ABSL_GUARDED_BY(mutex_) = false;
  int uses_ ABSL_GUARDED_BY(mutex_) = 0;
  bool stopping_ ABSL_GUARDED_BY(mutex_) = false;
  grpc::Alarm alarm_ ABSL_GUARDED_BY(mutex_);
  bool alarmed_ ABSL_GUARDED_BY(mutex_) = false;  // its tag is to come
  std::thread thread_;
};

}  // namespace quorate::rpc

#endif  // QUORATE_COORD_RPC_LOOP_H_
