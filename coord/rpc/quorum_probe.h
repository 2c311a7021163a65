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
  int64_t timeout_ms = 0;
};

// Blocks until it knows, or the time is up.
bool AwaitQuorum(const QuorumProbe& probe, const Gatekeeper& gatekeeper);

}  // namespace quorate::rpc

#endif  // QUORATE_COORD_RPC_QUORUM_PROBE_H_
