// ClientParts: the parts of a replica that the classes which serve its clients
// have in common. The replica owns them all.

#ifndef QUORATE_COORD_REPLICA_CLIENTS_CLIENT_PARTS_H_
#define QUORATE_COORD_REPLICA_CLIENTS_CLIENT_PARTS_H_

#include "coord/base/seeded_random.h"
#include "coord/replica/clients/connection_policy.h"
#include "coord/replica/clients/member_view.h"
#include "coord/replica/options.h"
#include "coord/replica/outbox.h"
#include "coord/replica/replica.h"
#include "coord/replica/sessions/connections.h"
#include "coord/replica/watches/watch_dispatcher.h"
#include "coord/replica/writes/write_forwarder.h"

namespace quorate::replica {

struct ClientParts {
  const Options& options;
  MemberView& member;
  Connections& connections;
  ConnectionPolicy& policy;
  WatchDispatcher& watches;
  WriteForwarder& forwarder;
  Outbox& outbox;
  SeededRandom& random;
  Counters& counters;
};

}  // namespace quorate::replica

#endif  // QUORATE_COORD_REPLICA_CLIENTS_CLIENT_PARTS_H_
