#include "tests/faults/run/joint_periods.h"

#include <cstdint>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "proto/coord/v1/admin.pb.h"

namespace quorate::faults {
namespace {

using ::testing::_;
using ::testing::ElementsAre;
using ::testing::FieldsAre;
using ::testing::IsEmpty;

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
  EXPECT_THAT(periods.Take(), ElementsAre(FieldsAre(1, 3, 100, 400, _, _),
                                          FieldsAre(2, 3, 400, 400, _, _),
                                          FieldsAre(2, 5, 700, 700, _, _)));
  periods.Add(StatusWith(1, 3, true), 900);
  EXPECT_THAT(periods.Take(), ElementsAre(FieldsAre(1, 3, 900, 900, _, _)));
}

// A change that was truncated leaves its version to the next one.
TEST(JointPeriodsTest, TellTwoChangesWithOneVersionApart) {
  JointPeriods periods;
  periods.Add(StatusWith(1, 3, true), 100);
  periods.Add(StatusWith(1, 2, false), 400);
  periods.Add(StatusWith(1, 3, true), 700);
  EXPECT_THAT(periods.Take(), ElementsAre(FieldsAre(1, 3, 100, 100, _, _),
                                          FieldsAre(1, 3, 700, 700, _, _)));
}

// The voters {1 2 3} become {1 4}, and member 5 is a learner.
coord::v1::MembersResponse JointMembers(uint64_t version) {
  coord::v1::MembersResponse members;
  members.set_configuration_version(version);
  members.set_joint(true);
  for (uint64_t id = 1; id <= 5; ++id) {
    coord::v1::MemberInfo& member = *members.add_members();
    member.set_id(id);
    member.set_outgoing_voter(id <= 3);
    member.set_voter(id == 1 || id == 4);
  }
  return members;
}

TEST(JointPeriodsTest, NameTheOldAndTheNewVoters) {
  JointPeriods periods;
  for (const int64_t now_ms : {100, 400}) {
    periods.Add(StatusWith(1, 3, true), now_ms);
    periods.AddVoters(1, JointMembers(3));
  }
  EXPECT_THAT(periods.Take(),
              ElementsAre(FieldsAre(1, 3, 100, 400, ElementsAre(1, 2, 3),
                                    ElementsAre(1, 4))));
}

TEST(JointPeriodsTest, IgnoreTheVotersOfAnotherConfiguration) {
  JointPeriods periods;
  periods.Add(StatusWith(1, 3, true), 100);
  periods.AddVoters(1, JointMembers(5));
  periods.AddVoters(2, JointMembers(3));
  coord::v1::MembersResponse stable = JointMembers(3);
  stable.set_joint(false);
  periods.AddVoters(1, stable);
  EXPECT_THAT(periods.Take(),
              ElementsAre(FieldsAre(1, 3, 100, 100, IsEmpty(), IsEmpty())));
}

}  // namespace
}  // namespace quorate::faults
