// QuorumProbe: lets a member that cannot take part in its ensemble ask whether
// the others have a quorum without it. The answers return on the connection of
// the question, so they also arrive while its own name leads elsewhere.

#ifndef QUORATE_COORD_RPC_QUORUM_PROBE_H_
#define QUORATE_COORD_RPC_QUORUM_PROBE_H_

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "coord/base/ids.h"
#include "coord/runtime/grpc/peer_channel.h"
#include "coord/runtime/tls/gatekeeper.h"

namespace quorate::rpc {

struct ServingEnsemble {
  EnsembleId id;
  std::vector<EnsembleId> replaced = {};  // by a rescue or a restore
};

// Not thread-safe.
class QuorumProbe {
 public:
  struct Answers {
    std::vector<ServingEnsemble> serving;
    bool has_member = false;  // of any ensemble
    bool was_denied = false;
    std::set<std::string> answering;  // addresses; a denial counts too
    std::set<std::string> voters;     // the addresses that the answers name
  };

  // `gatekeeper` must outlive this.
  explicit QuorumProbe(const Gatekeeper& gatekeeper)
      : gatekeeper_(gatekeeper) {}

  // Asks all addresses at once, and blocks for at most two seconds or until
  // `is_cancelled`. A leader goes on for a while after it has lost its quorum,
  // so only voters that it has heard within `recent_ms` count.
  Answers Ask(const std::set<std::string>& addresses, int64_t recent_ms,
              absl::FunctionRef<bool()> is_cancelled);

  // Asks until an ensemble that `is_wanted` has a quorum, and returns its id.
  // Returns none when the time is up.
  EnsembleId Await(const std::set<std::string>& addresses, int64_t timeout_ms,
                   absl::FunctionRef<bool(const ServingEnsemble&)> is_wanted);

  // Closes the channels, which stay open between two calls.
  void Disconnect() { channels_.clear(); }

 private:
  const Gatekeeper& gatekeeper_;
  std::map<std::string, PeerChannel> channels_;
};

}  // namespace quorate::rpc

#endif  // QUORATE_COORD_RPC_QUORUM_PROBE_H_
