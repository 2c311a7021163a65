#include "tools/bench/net/lane_connections.h"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

#include "tools/bench/net/endpoint.h"
#include "tools/bench/net/grpc_connection.h"
#include "tools/bench/net/poller.h"

namespace quorate::tools {

LaneConnections::LaneConnections(Poller& poller,
                                 const std::vector<Endpoint>& endpoints,
                                 size_t first, size_t count,
                                 int64_t lanes_per_connection)
    : poller_(poller),
      endpoints_(endpoints),
      first_(first),
      share_(static_cast<size_t>(lanes_per_connection)),
      attempts_(count),
      shared_(share_ > 1 ? count + endpoints.size() : 0) {}

std::shared_ptr<GrpcConnection> LaneConnections::Next(size_t lane) {
  const size_t members = endpoints_.size();
  const size_t member = (first_ + lane + attempts_[lane]++) % members;
  const auto connect = [this, member] {
    return std::make_shared<GrpcConnection>(poller_, endpoints_[member]);
  };
  if (share_ == 1) return connect();
  std::shared_ptr<GrpcConnection>& shared =
      shared_[lane / members / share_ * members + member];
  if (shared == nullptr || !shared->TakesCalls()) shared = connect();
  return shared;
}

}  // namespace quorate::tools
