#include "tests/faults/run/leader_periods.h"

#include <cstdint>
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "proto/coord/v1/admin.pb.h"

namespace quorate::faults {
namespace {

using ::testing::ElementsAre;
using ::testing::FieldsAre;
using ::testing::IsEmpty;

coord::v1::StatusResponse StatusAs(const std::string& role, uint64_t member,
                                   uint32_t epoch) {
  coord::v1::StatusResponse status;
  status.set_role(role);
  status.set_member_id(member);
  status.set_epoch(epoch);
  return status;
}

// Member 1 leads epoch 4, and stays in office after member 2 has won epoch 5.
LeaderPeriods PeriodsOfASplit() {
  LeaderPeriods periods;
  periods.Add(StatusAs("leader", 1, 4), 100);
  periods.Add(StatusAs("follower", 2, 4), 110);
  periods.Add(StatusAs("leader", 1, 4), 400);
  periods.Add(StatusAs("leader", 2, 5), 410);
  periods.Add(StatusAs("leader", 1, 4), 700);
  periods.Add(StatusAs("leader", 2, 5), 710);
  periods.Add(StatusAs("candidate", 1, 4), 1'000);
  periods.Add(StatusAs("leader", 2, 5), 1'010);
  return periods;
}

TEST(LeaderPeriodsTest, FollowAnOldLeaderBesideItsSuccessor) {
  EXPECT_THAT(
      PeriodsOfASplit().TakeAll(),
      ElementsAre(FieldsAre(100, 4, 1, 700), FieldsAre(410, 5, 2, 1'010)));
}

TEST(LeaderPeriodsTest, AReignEndsWhenAHigherEpochIsSeen) {
  EXPECT_THAT(
      PeriodsOfASplit().TakeReigns(),
      ElementsAre(FieldsAre(100, 4, 1, 400), FieldsAre(410, 5, 2, 1'010)));
}

TEST(LeaderPeriodsTest, OnlyTheLatestContinuesIntoTheNextRound) {
  LeaderPeriods periods = PeriodsOfASplit();
  periods.TakeAll();
  periods.TakeReigns();
  periods.Add(StatusAs("leader", 2, 5), 1'300);
  EXPECT_THAT(periods.TakeAll(), ElementsAre(FieldsAre(410, 5, 2, 1'300)));
  EXPECT_THAT(periods.TakeReigns(), ElementsAre(FieldsAre(410, 5, 2, 1'300)));
  EXPECT_THAT(LeaderPeriods().TakeAll(), IsEmpty());
}

}  // namespace
}  // namespace quorate::faults
