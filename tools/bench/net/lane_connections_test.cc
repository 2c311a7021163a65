#include "tools/bench/net/lane_connections.h"

#include <cstddef>
#include <memory>
#include <set>
#include <vector>

#include "gtest/gtest.h"
#include "tools/bench/net/endpoint.h"
#include "tools/bench/net/grpc_connection.h"
#include "tools/bench/net/poller.h"

namespace quorate::tools {
namespace {

// Nobody listens there; that is not told before the poller is asked.
const std::vector<Endpoint> kMembers(3);

TEST(LaneConnectionsTest, EachHasOneOfItsOwn) {
  Poller poller;
  LaneConnections connections(poller, kMembers, /*first=*/0, /*count=*/2, 1);
  const auto one = connections.Next(0);
  EXPECT_NE(one, connections.Next(1));
  EXPECT_NE(one, connections.Next(0));
}

TEST(LaneConnectionsTest, SoManyShareOne) {
  constexpr size_t kLanes = 12;
  Poller poller;
  LaneConnections connections(poller, kMembers, /*first=*/5, kLanes, 2);
  std::set<std::shared_ptr<GrpcConnection>> different;
  for (size_t lane = 0; lane < kLanes; ++lane) {
    different.insert(connections.Next(lane));
  }
  EXPECT_EQ(different.size(), kLanes / 2);
  // At the next member, they meet those who share one there.
  for (size_t lane = 0; lane < kLanes; ++lane) {
    EXPECT_TRUE(different.contains(connections.Next(lane)));
  }
}

TEST(LaneConnectionsTest, ABrokenOneIsReplaced) {
  Poller poller;
  LaneConnections connections(poller, kMembers, /*first=*/0, /*count=*/1, 2);
  const auto broken = connections.Next(0);
  poller.Poll(0);
  EXPECT_FALSE(broken->TakesCalls());
  connections.Next(0);
  connections.Next(0);
  EXPECT_NE(broken, connections.Next(0));
}

}  // namespace
}  // namespace quorate::tools
