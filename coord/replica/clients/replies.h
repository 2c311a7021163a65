// The replies that have no result.

#ifndef QUORATE_COORD_REPLICA_CLIENTS_REPLIES_H_
#define QUORATE_COORD_REPLICA_CLIENTS_REPLIES_H_

#include <utility>

#include "absl/status/status.h"
#include "coord/replica/client_message.h"
#include "coord/tree/state_machine.h"

namespace quorate::replica {

inline Reply Failed(absl::Status status) {
  Reply reply;
  reply.status = std::move(status);
  return reply;
}

// The request had no effect, and may be sent again.
inline Reply NotTaken(absl::Status status) {
  Reply reply = Failed(std::move(status));
  reply.not_taken = true;
  return reply;
}

inline Reply Applied(const tree::StateMachine& state) {
  Reply reply;
  reply.zxid = state.applied();
  return reply;
}

}  // namespace quorate::replica

#endif  // QUORATE_COORD_REPLICA_CLIENTS_REPLIES_H_
