// WriteForwarder: takes writes to the leader's Proposer.
//
// A follower forwards the writes of its own clients. A leader proposes those of
// its own clients together with those that followers have forwarded. A batch is
// whatever has arrived since the last output; no write waits for others.

#ifndef QUORATE_COORD_REPLICA_WRITES_WRITE_FORWARDER_H_
#define QUORATE_COORD_REPLICA_WRITES_WRITE_FORWARDER_H_

#include <cstddef>
#include <cstdint>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "coord/consensus/state/core_state.h"
#include "coord/replica/outbox.h"
#include "coord/replica/peer_message.h"
#include "coord/replica/replica.h"
#include "coord/replica/writes/pending_writes.h"
#include "coord/replica/writes/proposer.h"
#include "coord/tree/session_id.h"

namespace quorate::replica {

// What a member answers when it is taken for the leader.
absl::Status NotLeading();
// What a leader answers when a session has moved to another connection.
SessionAttached Moved(tree::SessionId session, uint64_t attachment);

class WriteForwarder {
 public:
  using OnVerdict = absl::FunctionRef<void(const WriteKey&, const Verdict&)>;

  // The references must outlive the forwarder.
  WriteForwarder(const consensus::CoreState& core, Outbox& outbox,
                 Counters& counters)
      : core_(core), outbox_(outbox), counters_(counters) {}

  // The writes of this member's own clients that have not been applied yet.
  PendingWrites& writes() { return writes_; }
  // Keeps a follower's Forward for the next batch.
  void AddForward(PeerEnvelope envelope);
  void DropForwards();

  bool HasWritesToSend() const;

  // Sends what is waiting. `can_send`: the leader is known and ready.
  // `proposer` is null unless this member leads; then `on_verdict` is called
  // for each write of its own clients.
  void Send(bool can_send, Proposer* proposer, int64_t now_ms, int64_t wall_ms,
            OnVerdict on_verdict);

 private:
  bool IsWindowFull() const;
  void ForwardToLeader(int64_t now_ms);
  void ProposeForwards(Proposer* proposer, int64_t wall_ms);
  void Propose(PeerEnvelope& envelope, Proposer* proposer, int64_t wall_ms);

  const consensus::CoreState& core_;
  Outbox& outbox_;
  Counters& counters_;
  PendingWrites writes_;
  std::vector<PeerEnvelope> forwards_;
};

}  // namespace quorate::replica

#endif  // QUORATE_COORD_REPLICA_WRITES_WRITE_FORWARDER_H_
