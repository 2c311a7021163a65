// The replies that have no result.

#ifndef QUORATE_COORD_REPLICA_CLIENTS_REPLIES_H_
#define QUORATE_COORD_REPLICA_CLIENTS_REPLIES_H_

#include <utility>

#include "absl/status/status.h"
#include "coord/replica/client_message.h"
#include "coord/replica/error.h"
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

// Not SessionExpired: a client that is told so expects its ephemerals to be
// gone. It reconnects instead, and waits for the end of the session.
inline absl::Status SessionIsClosing() {
  return Error(ErrorKind::kNoLeader, "the session is being closed");
}

inline Reply Applied(const tree::StateMachine& state) {
  Reply reply;
  reply.zxid = state.applied();
  return reply;
}

}  // namespace quorate::replica

#endif  // QUORATE_COORD_REPLICA_CLIENTS_REPLIES_H_
