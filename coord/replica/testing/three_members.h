// A test fixture for an ensemble of three that has elected a leader.

#ifndef QUORATE_COORD_REPLICA_TESTING_THREE_MEMBERS_H_
#define QUORATE_COORD_REPLICA_TESTING_THREE_MEMBERS_H_

#include "coord/replica/testing/harness.h"
#include "gtest/gtest.h"

namespace quorate::replica {

struct ThreeMembers : testing::Test {
  Harness harness{3};
  const int leader = harness.Elect();
  const int follower = harness.Follower();
};

}  // namespace quorate::replica

#endif  // QUORATE_COORD_REPLICA_TESTING_THREE_MEMBERS_H_
