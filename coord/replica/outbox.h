// Outbox: collects the replica's next Output, and counts the bytes that are
// sent to clients.

#ifndef QUORATE_COORD_REPLICA_OUTBOX_H_
#define QUORATE_COORD_REPLICA_OUTBOX_H_

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "coord/base/ids.h"
#include "coord/consensus/state/core_state.h"
#include "coord/replica/client_message.h"
#include "coord/replica/clients/connection_policy.h"
#include "coord/replica/output.h"
#include "coord/replica/peer_message.h"
#include "coord/replica/replica.h"

namespace quorate::replica {

class Outbox {
 public:
  // `address` is this member's. The references must outlive the outbox.
  Outbox(const consensus::CoreState& core, std::string address,
         ConnectionPolicy& policy, Counters& counters)
      : core_(core),
        address_(std::move(address)),
        policy_(policy),
        counters_(counters) {}

  Output& output() { return output_; }
  const Output& output() const { return output_; }
  Output Take() { return std::exchange(output_, Output()); }

  // Replies go through WatchDispatcher::Send(), which keeps them behind events.
  void SendToClient(ConnectionId id, ServerMessage&& message);
  void SendToPeer(MemberId to, const std::string& address, PeerMessage message);

  // The bytes for all clients, ever.
  uint64_t client_bytes() const { return client_bytes_; }

 private:
  const consensus::CoreState& core_;
  const std::string address_;
  ConnectionPolicy& policy_;
  Counters& counters_;
  Output output_;
  uint64_t client_bytes_ = 0;
};

}  // namespace quorate::replica

#endif  // QUORATE_COORD_REPLICA_OUTBOX_H_
