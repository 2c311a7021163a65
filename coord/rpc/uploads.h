// Uploads: bounds the memory of the messages that clients have begun to send,
// by closing the connections that have stalled longest.
//
// gRPC shows a message only when it is whole, and resets arbitrary streams when
// its own memory runs out. So this estimates what each connection holds: the
// bytes that gRPC has read from its socket, less the messages that it has
// delivered. Thread-safe.

#ifndef QUORATE_COORD_RPC_UPLOADS_H_
#define QUORATE_COORD_RPC_UPLOADS_H_

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/container/flat_hash_map.h"
#include "absl/container/flat_hash_set.h"
#include "absl/strings/string_view.h"
#include "absl/synchronization/mutex.h"
#include "coord/runtime/borrowed_socket.h"

namespace quorate::rpc {

// What the calls of one connection report.
class UploadMeter {
 public:
  // Both are generous with the framing of HTTP/2 and TLS, so that it never adds
  // up on a healthy connection.
  void CountCall() { delivered_bytes_ += 2'048; }
  void CountMessage(size_t bytes) {
    delivered_bytes_ += bytes + bytes / 64 + 64;
  }
  // The connection is another member's, and is neither counted nor closed.
  void Exempt() { is_exempt_ = true; }

  uint64_t delivered_bytes() const { return delivered_bytes_; }
  bool is_exempt() const { return is_exempt_; }

 private:
  std::atomic<uint64_t> delivered_bytes_ = 0;
  std::atomic<bool> is_exempt_ = false;
};

class Uploads {
 public:
  struct Closed {
    std::string peer;
    int64_t held_bytes = 0;
    int64_t stalled_ms = 0;
  };

  explicit Uploads(size_t max_bytes);
  ~Uploads();
  Uploads(const Uploads&) = delete;
  Uploads& operator=(const Uploads&) = delete;

  // Call it before gRPC gets the socket.
  void Add(int socket) ABSL_LOCKS_EXCLUDED(mutex_);
  // Never returns null, even if the connection has gone.
  std::shared_ptr<UploadMeter> MeterOf(absl::string_view peer);

  // Closes connections until the others fit: first the frozen ones, then those
  // that hold much. Call it often; while all fit, it looks only at connections
  // that have received something.
  std::vector<Closed> Enforce(int64_t now_ms) ABSL_LOCKS_EXCLUDED(mutex_);

 private:
  struct Connection {
    BorrowedSocket socket;
    std::shared_ptr<UploadMeter> meter = std::make_shared<UploadMeter>();
    int64_t held_bytes = 0;
    int64_t grown_ms = 0;
    // When it was last measured.
    int64_t balance_bytes = 0;
    uint32_t segments = 0;
  };

  void CollectActive() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  // Returns whether the socket has bytes that gRPC has yet to read.
  bool Measure(Connection& connection, int64_t now_ms)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  std::vector<Closed> Reclaim(int64_t now_ms)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void Forget(int socket) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  const int64_t max_bytes_;
  const int epoll_;
  absl::Mutex mutex_;
  // It may hold closed connections, but only one for each descriptor.
  absl::flat_hash_map<int, Connection> by_socket_ ABSL_GUARDED_BY(mutex_);
  absl::flat_hash_set<int> active_ ABSL_GUARDED_BY(mutex_);
  int64_t held_bytes_ ABSL_GUARDED_BY(mutex_) = 0;

  // Separate, so that a new call never waits for the system calls of Enforce().
  absl::Mutex peers_mutex_;
  absl::flat_hash_map<std::string, std::shared_ptr<UploadMeter>> by_peer_
      ABSL_GUARDED_BY(peers_mutex_);
};

}  // namespace quorate::rpc

#endif  // QUORATE_COORD_RPC_UPLOADS_H_
