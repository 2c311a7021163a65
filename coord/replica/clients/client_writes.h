// ClientWrites: checks and numbers the writes in a connection's queue, hands
// them to the WriteForwarder, and takes them back. Not thread-safe.

#ifndef QUORATE_COORD_REPLICA_CLIENTS_CLIENT_WRITES_H_
#define QUORATE_COORD_REPLICA_CLIENTS_CLIENT_WRITES_H_

#include <cstdint>
#include <optional>

#include "absl/status/status.h"
#include "coord/base/seeded_random.h"
#include "coord/replica/client_message.h"
#include "coord/replica/clients/member_view.h"
#include "coord/replica/replica.h"
#include "coord/replica/sessions/connections.h"
#include "coord/replica/writes/write_forwarder.h"

namespace quorate::replica {

class ClientWrites {
 public:
  // The references must outlive this.
  ClientWrites(const MemberView& member, WriteForwarder& forwarder,
               SeededRandom& random, Counters& counters)
      : member_(member),
        forwarder_(forwarder),
        random_(random),
        counters_(counters) {}

  // Sends `write`, the body of `queued`, to the leader, or sets its answer.
  void TakeInWrite(Connection& connection, QueuedRequest& queued,
                   WriteRequest& write);
  // Returns the result that the session remembers, once the write is applied.
  std::optional<Reply> AnswerWrite(const Connection& connection,
                                   const WriteRequest& write) const;

  // Answers a write that the leader has refused, and the later ones.
  void RefuseSessionWrite(Connection& connection, int64_t request_id,
                          const absl::Status& why);
  // Sends them again instead, for a client that never resends.
  void RetryWrites(Connection& connection, int64_t first_request_id);
  // Returns the reply to a call whose answer will not come: `why`, unless its
  // write was sent. That may be logged, so it must not be repeated elsewhere.
  Reply GiveUp(const QueuedRequest& asked, const absl::Status& why);
  bool WasSent(const QueuedRequest& asked) const;
  // The connection is closing. Writes that are logged already still apply.
  void Withdraw(const Connection& connection);

 private:
  void TakeInSessionWrite(Connection& connection, QueuedRequest& queued,
                          WriteRequest& write);
  // Returns why a new write cannot go to the leader, or nullopt if it can.
  std::optional<Reply> RefuseNew(const Connection& connection,
                                 const WriteRequest& write) const;

  const MemberView& member_;
  WriteForwarder& forwarder_;
  SeededRandom& random_;
  Counters& counters_;
};

}  // namespace quorate::replica

#endif  // QUORATE_COORD_REPLICA_CLIENTS_CLIENT_WRITES_H_
