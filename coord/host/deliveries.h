// Deliveries: brings what the replica gives to the connection it is for.

#ifndef QUORATE_COORD_HOST_DELIVERIES_H_
#define QUORATE_COORD_HOST_DELIVERIES_H_

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/container/flat_hash_map.h"
#include "absl/status/status.h"
#include "absl/synchronization/mutex.h"
#include "coord/host/event_loop.h"
#include "coord/host/host.h"
#include "coord/replica/client_message.h"

namespace quorate::rpc {

// One connection, as the table sees it. Thread-safe.
class Receiver {
 public:
  virtual ~Receiver() = default;
  // What must follow on the loop; the receiver counts on it.
  enum class Next : uint8_t { kNothing, kFlush, kFlushIfIdle };

  // Keeps a message. On the replica's thread: short.
  virtual Next Keep(replica::ServerMessage message) = 0;
  // Encodes and writes what is kept.
  virtual void Flush() = 0;
  // The same for news, which may go to very many at once: whatever somebody
  // waits for goes first. Unless it has gone with something else meanwhile.
  virtual void FlushIfIdle() {}
  // The server shuts down.
  virtual void End(const absl::Status& why) = 0;
  // What waits for the client to read it.
  virtual size_t UnsentBytes() { return 0; }
  // Its memory is needed: drops what waits, and ends.
  virtual void CutOff() {}
};

// Thread-safe.
class Deliveries : public DeliverySink {
 public:
  // `max_unsent_bytes`: see ServerOptions::max_all_unsent_bytes.
  Deliveries(EventLoop& loop, size_t max_unsent_bytes)
      : loop_(loop), max_unsent_bytes_(max_unsent_bytes) {}

  // Ids begin at 1 and are never used twice.
  replica::ConnectionId MintId() { return {next_id_.fetch_add(1)}; }

  // False, and nothing happens, after Close().
  bool Add(replica::ConnectionId id, std::shared_ptr<Receiver> receiver)
      ABSL_LOCKS_EXCLUDED(mutex_);
  void Remove(replica::ConnectionId id) ABSL_LOCKS_EXCLUDED(mutex_);

  void Deliver(std::vector<replica::Delivery> deliveries) override
      ABSL_LOCKS_EXCLUDED(mutex_);

  // For a receiver, so much waits now instead of `before`.
  void CountUnsent(size_t before, size_t now) {
    unsent_bytes_.fetch_add(now - before, std::memory_order_relaxed);
  }

  // Ends all connections, and takes no more.
  void Close(const absl::Status& why) ABSL_LOCKS_EXCLUDED(mutex_);

 private:
  bool HasTooMuch() const {
    return unsent_bytes_.load(std::memory_order_relaxed) > max_unsent_bytes_;
  }
  void CutOffLargest() ABSL_LOCKS_EXCLUDED(mutex_);

  EventLoop& loop_;
  const size_t max_unsent_bytes_;
  std::atomic<size_t> unsent_bytes_{0};
  std::atomic<uint64_t> next_id_{1};
  absl::Mutex mutex_;
  bool closed_ ABSL_GUARDED_BY(mutex_) = false;
  absl::flat_hash_map<uint64_t, std::shared_ptr<Receiver>> receivers_
      ABSL_GUARDED_BY(mutex_);
};

}  // namespace quorate::rpc

#endif  // QUORATE_COORD_HOST_DELIVERIES_H_
