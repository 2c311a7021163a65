// LeaderProxy: passes an operator's call on to the leader, for an operator who
// can reach only this member. Use it on the loop's thread.

#ifndef QUORATE_COORD_RPC_LEADER_PROXY_H_
#define QUORATE_COORD_RPC_LEADER_PROXY_H_

#include <functional>
#include <memory>
#include <set>
#include <string>

#include "absl/strings/string_view.h"
#include "coord/base/ids.h"
#include "coord/consensus/state/core_state.h"
#include "coord/rpc/loop.h"
#include "coord/rpc/server_call.h"
#include "coord/runtime/grpc/peer_channel.h"
#include "coord/runtime/tls/gatekeeper.h"
#include "grpcpp/support/byte_buffer.h"
#include "grpcpp/support/status.h"

namespace quorate::rpc {

class LeaderProxy {
 public:
  using Done =
      std::function<void(const grpc::Status&, grpc::ByteBuffer& response)>;

  LeaderProxy(Loop& loop, const Gatekeeper& gatekeeper)
      : loop_(loop), gatekeeper_(gatekeeper) {}

  // A call is passed on once at most. With TLS, this member calls in its own
  // name, and so passes on only what a member may ask.
  bool MayForward(const ServerCall::Parts& call) const;
  // Whether a call was passed on to `self` although it does not lead the
  // sender's ensemble.
  static bool IsMisdirected(const ServerCall::Parts& call,
                            const consensus::CoreState& self);
  void Forward(EnsembleId ensemble, const std::string& leader,
               absl::string_view method, const grpc::ByteBuffer& request,
               Done done);
  // Closes the channel unless it leads to one of `members`. Otherwise gRPC
  // would dial a former leader for ever.
  void KeepOnly(const std::set<std::string>& members) {
    if (channel_ && !members.contains(channel_->address())) channel_.reset();
  }

 private:
  Loop& loop_;
  const Gatekeeper& gatekeeper_;
  std::shared_ptr<PeerChannel> channel_;  // to the last leader
};

}  // namespace quorate::rpc

#endif  // QUORATE_COORD_RPC_LEADER_PROXY_H_
