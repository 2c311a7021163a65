// QuorumProbe: lets a member that cannot take part in its ensemble ask whether
// the others have a quorum without it.

#ifndef QUORATE_COORD_RPC_QUORUM_PROBE_H_
#define QUORATE_COORD_RPC_QUORUM_PROBE_H_

#include <cstdint>
#include <string>
#include <vector>

#include "coord/base/ids.h"
#include "coord/runtime/tls/gatekeeper.h"

namespace quorate::rpc {

struct QuorumProbe {
  std::vector<std::string> addresses;
  EnsembleId ensemble;  // none: any
  // A member still serves for a moment after the quorum is lost, so one must be
  // seen to serve for this long.
  int64_t steady_ms = 0;
  int64_t timeout_ms = 0;  // for the first such answer
};

// Blocks until it knows, or the time is up.
bool AwaitQuorum(const QuorumProbe& probe, const Gatekeeper& gatekeeper);

}  // namespace quorate::rpc

#endif  // QUORATE_COORD_RPC_QUORUM_PROBE_H_
