// ConnectionPolicy: decides when a connection is served, for both ports.
//
// Under load it delays work. It gives up on a client that stops reading, or
// that holds memory for which others wait (waiting_line.h).
//
// - Capacity. It counts the bytes that each client was sent and has not taken,
//   and a shared answer once. A request is answered only when there is capacity
//   for its answer.
// - Turns. It counts the work of a turn, in units of about a nanosecond, which
//   is one byte of an answer. When a turn is used up, connections wait in line.
//
// A client that asks for little waits for neither. Not thread-safe.

#ifndef QUORATE_COORD_REPLICA_CLIENTS_CONNECTION_POLICY_H_
#define QUORATE_COORD_REPLICA_CLIENTS_CONNECTION_POLICY_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <list>
#include <memory>
#include <optional>
#include <vector>

#include "absl/container/btree_set.h"
#include "absl/container/flat_hash_map.h"
#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "coord/replica/client_message.h"
#include "coord/replica/clients/waiting_line.h"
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
  void Open(const Connection& connection, int64_t timeout_ms);
  // No more is sent. What was sent counts until it is taken, or Remove().
  void Finish(ConnectionId id);
  void Remove(ConnectionId id);

  // Returns Overloaded if a request of `bytes` may not join the queue.
  // `all_queued_bytes` wait at all connections together.
  absl::Status CheckRequest(const Connection& connection, size_t bytes,
                            uint64_t all_queued_bytes);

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
  // `shared` is the part of the message that other clients may be sent too.
  void CountOutput(ConnectionId id, size_t bytes,
                   const std::shared_ptr<const SharedAnswer>& shared);
  void CountTaken(ConnectionId id, size_t bytes);
  void CountWork(ConnectionId id, uint64_t work);

  void StartTurn();
  bool IsTurnOver() const { return turn_work_ >= kTurnWork; }
  // Returns the connection to serve next, or nullopt if the turn is over or
  // none can be served. Call it until then.
  std::optional<ConnectionId> NextInLine();
  bool HasLine() const { return WantsTurn() || CanGiveCapacity(); }

  // Removes the clients that are to be disconnected, and returns them.
  std::vector<SlowClient> Tick(int64_t elapsed_ms, Connections& connections);

 private:
  struct HeldAnswer {
    std::shared_ptr<const SharedAnswer> answer;
    uint64_t end = 0;  // the value of `taken_bytes` at which it is released
  };
  struct Account {
    // Below kReportBytes, a front end may not have reported what was taken.
    bool has_backlog() const { return unsent_bytes >= kReportBytes; }
    uint64_t used_bytes() const { return unsent_bytes + reserved_bytes; }
    uint64_t private_bytes() const {
      return has_backlog() && unsent_bytes > shared_bytes
                 ? unsent_bytes - shared_bytes
                 : 0;
    }

    int64_t timeout_ms = 0;
    // Otherwise its progress shows only when it has taken a whole message.
    bool reports_partial_messages = false;
    uint64_t taken_bytes = 0;  // ever
    uint64_t unsent_bytes = 0;
    std::list<HeldAnswer> held;
    uint64_t shared_bytes = 0;  // of `held`; a part of `unsent_bytes`
    uint64_t reserved_bytes = 0;
    uint64_t largest_bytes = 0;  // of one message in the backlog
    int64_t progress_ms = 0;
    uint64_t turn = 0;
    uint64_t work = 0;  // in `turn`
    bool is_finished = false;
    bool waits_for_client = false;
    bool wants_turn = false;
  };

  Account* Find(ConnectionId id);
  // Calls `change`, and brings the member's totals up to date.
  void Update(ConnectionId id, Account& account,
              absl::FunctionRef<void()> change);
  void Take(ConnectionId id, Account& account, uint64_t bytes);
  std::vector<WaitingLine::Holder> Holders() const;
  SlowClient Dismiss(ConnectionId id, absl::string_view limit);
  bool IsScarce() const { return used_bytes_ >= options_.max_unsent_bytes / 2; }
  bool IsFull() const { return used_bytes_ >= options_.max_unsent_bytes; }
  bool CanGiveCapacity() const { return !wants_capacity_.empty() && !IsFull(); }
  bool WantsTurn() const {
    return !wants_turn_.empty() || !wants_short_turn_.empty();
  }
  void WaitForTurn(ConnectionId id, Account& account, bool is_short);
  ConnectionId PopTurn();

  const Options& options_;
  int64_t now_ms_ = 0;
  absl::flat_hash_map<ConnectionId, Account> accounts_;
  absl::btree_set<ConnectionId> backlogs_;
  absl::flat_hash_map<const SharedAnswer*, size_t> holders_of_;
  uint64_t used_bytes_ = 0;     // by all backlogs and reservations
  uint64_t refused_bytes_ = 0;  // of requests, since the last tick

  uint64_t turn_ = 1;
  uint64_t turn_work_ = 0;
  // These two lines alternate. They may name connections that are gone.
  std::deque<ConnectionId> wants_turn_;
  std::deque<ConnectionId> wants_short_turn_;  // for one small answer
  bool was_short_turn_ = false;
  WaitingLine wants_capacity_;
  // The last result of NextInLine(), its line, and `turn_work_` at that time.
  ConnectionId served_;
  bool served_wanted_capacity_ = false;
  uint64_t served_since_ = 0;
};

}  // namespace quorate::replica

#endif  // QUORATE_COORD_REPLICA_CLIENTS_CONNECTION_POLICY_H_
