// HandshakeQueue: decides which step of a TLS handshake runs next.
//
// The first step costs a signature, which is wasted if the client gives up
// before the last. So handshakes that have begun go first. Of the others the
// newest goes first, because in a crowd the oldest is about to give up.
// Thread-safe.

#ifndef QUORATE_COORD_ZOOKEEPER_HANDSHAKE_QUEUE_H_
#define QUORATE_COORD_ZOOKEEPER_HANDSHAKE_QUEUE_H_

#include <cstddef>
#include <deque>
#include <functional>
#include <mutex>

namespace quorate::zookeeper {

class HandshakeQueue {
 public:
  struct Step {
    int socket = -1;  // must stay open until `run` is called
    bool is_first = false;
    std::function<void(bool has_client_left)> run;
  };

  void Add(Step step);
  // Runs one step. Call it once after each Add().
  void RunNext();

 private:
  Step Take();

  std::mutex mutex_;
  std::deque<Step> begun_;  // guarded by mutex_
  std::deque<Step> new_;    // guarded by mutex_
  size_t swept_ = 0;        // a position in new_; guarded by mutex_
};

}  // namespace quorate::zookeeper

#endif  // QUORATE_COORD_ZOOKEEPER_HANDSHAKE_QUEUE_H_
