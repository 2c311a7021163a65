#include "tests/faults/checkers/membership.h"

#include <cstdint>
#include <utility>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/verdict.h"

namespace quorate::faults {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

class MembershipTest : public testing::Test {
 protected:
  using Ids = std::vector<uint64_t>;

  LeaderSighting& Lead(uint64_t member, uint32_t epoch, uint64_t version,
                       Ids voters, Ids outgoing = {}) {
    history_.leaders.push_back({.call = Next(),
                                .ensemble = "e",
                                .member = member,
                                .epoch = epoch,
                                .version = version,
                                .voters = std::move(voters),
                                .outgoing = std::move(outgoing)});
    return history_.leaders.back();
  }
  void Remove(uint64_t member, uint32_t epoch, uint64_t version) {
    history_.changes.push_back({.call = Next(),
                                .ensemble = "e",
                                .epoch = epoch,
                                .version = version,
                                .removed = {member}});
  }
  AcknowledgedWrite& Write(uint64_t zxid) {
    history_.writes.push_back({.call = Next(), .ensemble = "e", .zxid = zxid});
    return history_.writes.back();
  }
  Verdict Check() const { return CheckMembership(history_); }

  MembershipHistory history_;

 private:
  Call Next() {
    now_ += 2;
    return {.called = now_, .returned = now_ + 1, .outcome = Outcome::kOk};
  }
  Micros now_ = 0;
};

TEST_F(MembershipTest, RejectsALeaderOfASecondEnsemble) {
  Lead(2, 4, 5, {1, 2, 3});
  ASSERT_TRUE(Check().ok());
  Lead(1, 1, 1, {1}).ensemble = "second";
  EXPECT_FALSE(Check().ok());
}

TEST_F(MembershipTest, AcceptsOneChangeAfterTheOther) {
  Lead(1, 1, 1, {1, 2, 3});
  Lead(1, 1, 2, {1, 2, 4}, {1, 2, 3});
  Lead(1, 1, 3, {1, 2, 4}).removed = {3};
  Remove(3, 1, 3);
  Write(10);
  // Cut off, it does not know yet.
  Lead(2, 2, 3, {1, 2, 4}).removed = {3};
  Lead(1, 1, 3, {1, 2, 4}).removed = {3};
  Write(11);
  EXPECT_TRUE(Check().ok()) << Check().why;
}

TEST_F(MembershipTest, RejectsTwoLeadersOfOneEpoch) {
  Lead(1, 1, 1, {1, 2, 3});
  Lead(2, 1, 1, {1, 2, 3});
  EXPECT_THAT(Check().operations, ElementsAre(0, 1));
}

TEST_F(MembershipTest, RejectsTwoEnsemblesThatAcknowledge) {
  Write(10);
  Write(11).ensemble = "other";
  EXPECT_THAT(Check().why, HasSubstr("two ensembles"));
}

TEST_F(MembershipTest, RejectsOneZxidForTwoWrites) {
  Write(10);
  Write(10);
  EXPECT_THAT(Check().why, HasSubstr("two writes have zxid 0:10"));
}

TEST_F(MembershipTest, RejectsAWriteOfAnOldLeaderAfterOneOfTheNew) {
  Write((uint64_t{2} << 32) + 5);
  Write((uint64_t{1} << 32) + 9);
  EXPECT_THAT(Check().why, HasSubstr("zxid 1:9"));
  history_.writes[0].call.returned = 1'000;
  EXPECT_TRUE(Check().ok()) << Check().why;
}

TEST_F(MembershipTest, RejectsALostChange) {
  Remove(3, 1, 3);
  Lead(2, 2, 1, {1, 2, 3});
  EXPECT_THAT(Check().operations, ElementsAre(0));
  EXPECT_THAT(Check().why, HasSubstr("a change is lost"));
}

TEST_F(MembershipTest, RejectsARemovedMemberThatLeads) {
  Remove(3, 1, 3);
  Lead(3, 2, 3, {1, 2}).removed = {3};
  EXPECT_THAT(Check().why, HasSubstr("a removed member leads"));
}

TEST_F(MembershipTest, RejectsARemovedMemberThatReturns) {
  Remove(3, 1, 3);
  Lead(1, 2, 4, {1, 2}).learners = {3};
  EXPECT_THAT(Check().why, HasSubstr("is a member again"));
}

TEST_F(MembershipTest, RejectsARemovalThatIsForgotten) {
  Remove(3, 1, 3);
  Lead(1, 2, 4, {1, 2});
  EXPECT_THAT(Check().why, HasSubstr("nobody remembers"));
}

TEST_F(MembershipTest, RejectsTwoContentsOfOneVersion) {
  Lead(1, 1, 4, {1, 2, 3});
  Lead(1, 1, 4, {1, 2});
  EXPECT_THAT(Check().why, HasSubstr("one version has two contents"));
}

TEST_F(MembershipTest, RejectsAVersionThatGoesBack) {
  Lead(1, 1, 4, {1, 2, 3});
  Lead(1, 1, 3, {1, 2, 3});
  EXPECT_THAT(Check().operations, ElementsAre(0, 1));
}

TEST_F(MembershipTest, RejectsAChangeOnTopOfAnother) {
  Lead(1, 1, 4, {1, 2, 4}, {1, 2, 3});
  Lead(1, 1, 5, {1, 2, 5}, {1, 2, 4});
  EXPECT_THAT(Check().why, HasSubstr("before the one under way was over"));
}

TEST_F(MembershipTest, RejectsNewVotersWithoutAJointConfiguration) {
  Lead(1, 1, 4, {1, 2, 3});
  Lead(1, 1, 5, {1, 2, 4});
  EXPECT_THAT(Check().why, HasSubstr("without a joint configuration"));
}

TEST_F(MembershipTest, RejectsAJointConfigurationThatLeavesOthers) {
  Lead(1, 1, 4, {1, 2, 3});
  Lead(1, 1, 5, {1, 2, 4}, {1, 2, 5});
  EXPECT_THAT(Check().operations, ElementsAre(0, 1));
}

}  // namespace
}  // namespace quorate::faults
