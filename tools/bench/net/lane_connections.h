// LaneConnections: through which connections a thread's lanes reach the
// members: each lane through one of its own, or so many through a shared one.

#ifndef QUORATE_TOOLS_BENCH_NET_LANE_CONNECTIONS_H_
#define QUORATE_TOOLS_BENCH_NET_LANE_CONNECTIONS_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

#include "tools/bench/net/endpoint.h"
#include "tools/bench/net/grpc_connection.h"
#include "tools/bench/net/poller.h"

namespace quorate::tools {

class LaneConnections {
 public:
  // Of lanes 0 to `count - 1`, which are `first` and so on of all threads.
  // `poller` and `endpoints` outlive it and its connections.
  LaneConnections(Poller& poller, const std::vector<Endpoint>& endpoints,
                  size_t first, size_t count, int64_t lanes_per_connection);

  // A connection of `lane` that takes calls. Each time it is one to the next of
  // the members.
  std::shared_ptr<GrpcConnection> Next(size_t lane);

 private:
  Poller& poller_;
  const std::vector<Endpoint>& endpoints_;
  const size_t first_;
  const size_t share_;
  std::vector<size_t> attempts_;                         // by lane
  std::vector<std::shared_ptr<GrpcConnection>> shared_;  // if lanes share them
};

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_BENCH_NET_LANE_CONNECTIONS_H_
