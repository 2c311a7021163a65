#include "coord/server/ordered_start.h"

#include "gtest/gtest.h"

namespace quorate::server {
namespace {

struct OrderedStartTest : testing::Test {
  OrderedStart start{/*election_ms=*/500, /*listen_ms=*/3'000, /*now_ms=*/0};
};

TEST_F(OrderedStartTest, AFirstFoundingGoesOnAfterListening) {
  EXPECT_FALSE(start.MayBeWaiting({}, 2'999));
  EXPECT_TRUE(start.MayBeWaiting({}, 3'000));
  EXPECT_TRUE(start.MayBeWaiting({.all_listed_answer = true}, 3'500));
}

TEST_F(OrderedStartTest, AMissingMachineMayCompleteTheQuorum) {
  EXPECT_FALSE(start.MayBeWaiting({.has_member = true}, 3'999));
  EXPECT_TRUE(start.MayBeWaiting({.has_member = true}, 4'000));
}

TEST_F(OrderedStartTest, NothingWaitsOnceThereWasAQuorum) {
  EXPECT_FALSE(start.MayBeWaiting({.has_quorum = true, .has_member = true}, 1));
  EXPECT_FALSE(start.MayBeWaiting({.has_member = true}, 60'000));
  EXPECT_FALSE(start.MayBeWaiting({}, 120'000));
}

TEST_F(OrderedStartTest, NothingWaitsWhileEveryMachineRuns) {
  EXPECT_FALSE(start.MayBeWaiting(
      {.has_member = true, .all_listed_answer = true}, 60'000));
  EXPECT_FALSE(start.MayBeWaiting({.has_member = true}, 60'500));
  EXPECT_TRUE(start.MayBeWaiting({.has_member = true}, 64'000));
}

TEST_F(OrderedStartTest, ADeniedQuestionProvesNothing) {
  EXPECT_FALSE(start.MayBeWaiting({.was_denied = true}, 60'000));
}

}  // namespace
}  // namespace quorate::server
