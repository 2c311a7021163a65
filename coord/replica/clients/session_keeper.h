// SessionKeeper: reports to the leader which clients have shown a sign of life,
// and disconnects clients in time when the reports cannot arrive. Not
// thread-safe.

#ifndef QUORATE_COORD_REPLICA_CLIENTS_SESSION_KEEPER_H_
#define QUORATE_COORD_REPLICA_CLIENTS_SESSION_KEEPER_H_

#include <cstdint>

#include "coord/replica/clients/client_parts.h"
#include "coord/replica/clients/request_queues.h"

namespace quorate::replica {

class SessionKeeper {
 public:
  // The parts and `queues` must outlive this.
  SessionKeeper(const ClientParts& parts, RequestQueues& queues)
      : member_(parts.member),
        connections_(parts.connections),
        outbox_(parts.outbox),
        queues_(queues) {}

  // Call both on every tick.
  void SendTouches();
  void CloseIfCutOff();
  // Call it when read-only mode ends, so that clients get real sessions.
  void CloseReadOnly();

 private:
  MemberView& member_;
  Connections& connections_;
  Outbox& outbox_;
  RequestQueues& queues_;
  // When this member was last in contact with a leader, or led a quorum.
  int64_t contact_ms_ = 0;
};

}  // namespace quorate::replica

#endif  // QUORATE_COORD_REPLICA_CLIENTS_SESSION_KEEPER_H_
