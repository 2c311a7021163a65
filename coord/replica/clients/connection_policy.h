// ConnectionPolicy: decides when a connection is served, for both ports.
//
// Under load it delays work, and gives up only on a client that stops reading.
//
// - Capacity. It counts the bytes that each client was sent and has not taken.
//   A request is answered only when there is capacity for its answer.
// - Turns. It counts the work of a turn, in units of about a nanosecond, which
//   is one byte of an answer. When a turn is used up, connections wait in line.
//
// A client that asks for little waits for neither. Not thread-safe.

#ifndef QUORATE_COORD_REPLICA_CLIENTS_CONNECTION_POLICY_H_
#define QUORATE_COORD_REPLICA_CLIENTS_CONNECTION_POLICY_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <vector>

#include "absl/container/btree_set.h"
#include "absl/container/flat_hash_map.h"
#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "coord/replica/client_message.h"
#include "coord/replica/options.h"
#include "coord/replica/sessions/connections.h"

namespace quorate::replica {

class ConnectionPolicy {
 public:
  // A few milliseconds.
  static constexpr uint64_t kTurnWork = 4 << 20;

  struct SlowClient {
    ConnectionId id;
    absl::Status why;
  };

  // `options` must outlive the policy.
  explicit ConnectionPolicy(const Options& options) : options_(options) {}

  // Adds a connection, or changes for how long its client may take no bytes.
  void Open(ConnectionId id, int64_t timeout_ms);
  // No more is sent. What was sent counts until it is taken, or Remove().
  void Finish(ConnectionId id);
  void Remove(ConnectionId id);

  // Returns Overloaded if a request of `bytes` may not join the queue.
  // `all_queued_bytes` wait at all connections together.
  absl::Status CheckRequest(const Connection& connection, size_t bytes,
                            uint64_t all_queued_bytes) const;

  // Returns whether the connection's next request may be answered now. If not,
  // NextInLine() will name the connection. `expected_bytes` is called only
  // under load. `is_reserved`: Reserve() has covered the answer.
  bool MayAnswer(ConnectionId id, bool is_reserved,
                 absl::FunctionRef<size_t()> expected_bytes);
  // The answers ahead of a write cannot wait once it commits, so it is sent
  // only after capacity is reserved for them. If this returns false, try again
  // after the next answer, or when NextInLine() names the connection.
  bool Reserve(ConnectionId id, size_t bytes);
  void Release(ConnectionId id, size_t bytes);
  // Whether not even a reserved answer fits, because znodes have grown since.
  bool IsOverdrawn(ConnectionId id) const;

  // These ignore connections that are not open.
  void CountOutput(ConnectionId id, size_t bytes);
  void CountTaken(ConnectionId id, size_t bytes);
  void CountWork(ConnectionId id, uint64_t work);

  void StartTurn();
  bool IsTurnOver() const { return turn_work_ >= kTurnWork; }
  // Returns the connection to serve next, or nullopt if the turn is over or
  // none can be served. Call it until then.
  std::optional<ConnectionId> NextInLine();
  bool HasLine() const { return !wants_turn_.empty() || CanGiveCapacity(); }

  // Returns the clients to disconnect, by id.
  std::vector<SlowClient> Tick(int64_t elapsed_ms);

 private:
  struct Account {
    // Below kReportBytes, a front end may not have reported what was taken.
    bool has_backlog() const { return unsent_bytes >= kReportBytes; }
    uint64_t used_bytes() const { return unsent_bytes + reserved_bytes; }

    int64_t timeout_ms = 0;
    uint64_t unsent_bytes = 0;
    uint64_t reserved_bytes = 0;
    uint64_t largest_bytes = 0;  // of one message in the backlog
    int64_t progress_ms = 0;
    uint64_t turn = 0;
    uint64_t work = 0;  // in `turn`
    bool is_finished = false;
    bool waits_for_client = false;
    bool wants_turn = false;
    bool wants_capacity = false;
  };

  Account* Find(ConnectionId id);
  void SetUnsent(ConnectionId id, Account& account, uint64_t bytes);
  bool IsScarce() const { return used_bytes_ >= options_.max_unsent_bytes / 2; }
  bool IsFull() const { return used_bytes_ >= options_.max_unsent_bytes; }
  bool CanGiveCapacity() const { return !wants_capacity_.empty() && !IsFull(); }
  void WaitForTurn(ConnectionId id, Account& account);

  const Options& options_;
  int64_t now_ms_ = 0;
  absl::flat_hash_map<ConnectionId, Account> accounts_;
  absl::btree_set<ConnectionId> backlogs_;
  uint64_t used_bytes_ = 0;  // by all backlogs and reservations

  uint64_t turn_ = 1;
  uint64_t turn_work_ = 0;
  // Both lines may name connections that are gone.
  std::deque<ConnectionId> wants_turn_;
  std::deque<ConnectionId> wants_capacity_;
  // The last result of NextInLine(), its line, and `turn_work_` at that time.
  ConnectionId served_;
  bool served_wanted_capacity_ = false;
  uint64_t served_since_ = 0;
};

}  // namespace quorate::replica

#endif  // QUORATE_COORD_REPLICA_CLIENTS_CONNECTION_POLICY_H_
