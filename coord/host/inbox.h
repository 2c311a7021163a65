// Inbox: works on their way to the replica's thread.
//
// What the loop reads in one go is held, and handed over together: the replica
// then takes it in one turn, and its thread is woken once.

#ifndef QUORATE_COORD_HOST_INBOX_H_
#define QUORATE_COORD_HOST_INBOX_H_

#include <utility>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "coord/host/host.h"

namespace quorate::rpc {

// Thread-safe. All works run in the order of these calls. A work that is
// destroyed must not post another one.
class Inbox {
 public:
  explicit Inbox(ReplicaHost& host) : host_(host) {}

  // Goes with the next Post() or Flush().
  void Hold(ReplicaHost::Work work) ABSL_LOCKS_EXCLUDED(mutex_) {
    absl::MutexLock lock(&mutex_);
    held_.push_back(std::move(work));
  }
  // Goes at once, behind all that is held.
  void Post(ReplicaHost::Work work) ABSL_LOCKS_EXCLUDED(mutex_) {
    absl::MutexLock lock(&mutex_);
    held_.push_back(std::move(work));
    host_.PostAll(std::exchange(held_, {}));
  }
  // The works may run before it returns: no lock may be held.
  void Flush() ABSL_LOCKS_EXCLUDED(mutex_) {
    {
      absl::MutexLock lock(&mutex_);
      if (held_.empty()) return;
      host_.Queue(std::exchange(held_, {}));
    }
    host_.RunQueued(kMaxTurns);
  }

 private:
  // Of the replica, before whoever flushes goes on with his own work.
  static constexpr int kMaxTurns = 4;

  ReplicaHost& host_;
  absl::Mutex mutex_;
  std::vector<ReplicaHost::Work> held_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace quorate::rpc

#endif  // QUORATE_COORD_HOST_INBOX_H_
