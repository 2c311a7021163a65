#include "tests/faults/run/joint_periods.h"

#include <cstdint>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "proto/coord/v1/admin.pb.h"

namespace quorate::faults {
namespace {

using ::testing::ElementsAre;
using ::testing::FieldsAre;

coord::v1::StatusResponse StatusWith(uint64_t member, uint64_t version,
                                     bool is_joint) {
  coord::v1::StatusResponse status;
  status.set_member_id(member);
  status.set_configuration_version(version);
  status.set_joint(is_joint);
  return status;
}

TEST(JointPeriodsTest, FollowEachMemberByItself) {
  JointPeriods periods;
  periods.Add(StatusWith(1, 3, true), 100);
  periods.Add(StatusWith(2, 2, false), 100);
  periods.Add(StatusWith(1, 3, true), 400);
  periods.Add(StatusWith(2, 3, true), 400);
  periods.Add(StatusWith(2, 5, true), 700);
  EXPECT_THAT(periods.Take(),
              ElementsAre(FieldsAre(1, 3, 100, 400), FieldsAre(2, 3, 400, 400),
                          FieldsAre(2, 5, 700, 700)));
  periods.Add(StatusWith(1, 3, true), 900);
  EXPECT_THAT(periods.Take(), ElementsAre(FieldsAre(1, 3, 900, 900)));
}

// A change that was truncated leaves its version to the next one.
TEST(JointPeriodsTest, TellTwoChangesWithOneVersionApart) {
  JointPeriods periods;
  periods.Add(StatusWith(1, 3, true), 100);
  periods.Add(StatusWith(1, 2, false), 400);
  periods.Add(StatusWith(1, 3, true), 700);
  EXPECT_THAT(periods.Take(), ElementsAre(FieldsAre(1, 3, 100, 100),
                                          FieldsAre(1, 3, 700, 700)));
}

}  // namespace
}  // namespace quorate::faults
