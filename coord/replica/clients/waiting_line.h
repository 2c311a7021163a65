// WaitingLine: the connections that wait for a budget of memory which they
// share, and the rule for taking it away from those that hold it.
//
// Small requests go first, the smallest of them first. The others go in the
// order of their arrival. While the line moves, no holder is closed. Not
// thread-safe.

#ifndef QUORATE_COORD_REPLICA_CLIENTS_WAITING_LINE_H_
#define QUORATE_COORD_REPLICA_CLIENTS_WAITING_LINE_H_

#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "absl/container/btree_map.h"
#include "absl/container/flat_hash_map.h"
#include "absl/functional/function_ref.h"
#include "coord/replica/client_message.h"

namespace quorate::replica {

class WaitingLine {
 public:
  static constexpr size_t kSmallBytes = 256 << 10;
  // The line is blocked if it has not moved for this long.
  static constexpr int64_t kBlockedMs = 300;
  // A holder is frozen if it has made no progress for this long.
  static constexpr int64_t kFrozenMs = 1'000;

  struct Holder {
    ConnectionId id;
    int64_t stalled_ms = 0;
    bool is_frozen = false;
  };

  // Puts the longest stalled first.
  static void Sort(std::vector<Holder>& holders);

  // Adds the connection, or changes how much it waits for.
  void Add(ConnectionId id, size_t bytes, int64_t now_ms);
  // Both ignore a connection that is not in line. Admit() moves the line.
  void Admit(ConnectionId id, int64_t now_ms);
  void Remove(ConnectionId id);

  bool empty() const { return waiters_.empty(); }
  // REQUIRES: !empty().
  ConnectionId front() const { return order_.begin()->second; }
  bool IsFrontSmall() const {
    return order_.begin()->first.first <= kSmallBytes;
  }
  bool IsBlocked(int64_t now_ms) const {
    return !empty() && now_ms - moved_ms_ >= kBlockedMs;
  }

  // Closes holders of a budget of `max_bytes`, the longest stalled first. A
  // frozen one is closed for any waiter, a slow one only for a small waiter.
  // `close` must lower `used_bytes` by what it frees. REQUIRES: IsBlocked().
  void Reclaim(std::vector<Holder> holders, uint64_t max_bytes,
               const uint64_t& used_bytes, int64_t now_ms,
               absl::FunctionRef<void(const Holder&)> close) const;

 private:
  struct Waiter {
    size_t bytes = 0;
    uint64_t ticket = 0;
    int64_t since_ms = 0;
  };
  using Place = std::pair<size_t, uint64_t>;

  static Place PlaceOf(const Waiter& waiter);

  absl::flat_hash_map<ConnectionId, Waiter> waiters_;
  absl::btree_map<Place, ConnectionId> order_;
  uint64_t last_ticket_ = 0;
  int64_t moved_ms_ = 0;
};

}  // namespace quorate::replica

#endif  // QUORATE_COORD_REPLICA_CLIENTS_WAITING_LINE_H_
