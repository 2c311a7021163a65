#include "tests/faults/checkers/fenced_lock.h"

#include <cstdint>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/verdict.h"

namespace quorate::faults {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

class FencedLockTest : public testing::Test {
 protected:
  void Hold(Micros called, Micros returned, uint64_t token, Micros held = 0) {
    history_.holds.push_back(
        {.call = {static_cast<int>(token), called, returned, Outcome::kOk},
         .lock = "/lock",
         .token = token,
         .held = held});
  }
  void Use(uint64_t token, bool accepted = true) {
    history_.uses.push_back({.lock = "/lock",
                             .number = history_.uses.size(),
                             .token = token,
                             .accepted = accepted});
  }
  Verdict Check() const { return CheckFencedLocks(history_); }

  LockHistory history_;
};

TEST_F(FencedLockTest, AcceptsOneHolderAfterTheOther) {
  Hold(1, 2, 5, 8);
  Hold(3, 10, 6, 20);
  Use(5);
  Use(5);
  Use(6);
  Use(5, false);
  Use(6);
  EXPECT_TRUE(Check().ok()) << Check().why;
}

TEST_F(FencedLockTest, AcceptsAnOverlapWithAHolderThatMayHaveLostIt) {
  Hold(1, 2, 5, 3);
  Hold(4, 10, 6, 20);
  EXPECT_TRUE(Check().ok()) << Check().why;
}

TEST_F(FencedLockTest, RejectsATokenGrantedTwice) {
  Hold(1, 5, 7);
  Hold(2, 6, 7);
  EXPECT_THAT(Check().operations, ElementsAre(0, 1));
  EXPECT_THAT(Check().why, HasSubstr("granted twice"));
}

TEST_F(FencedLockTest, RejectsATokenThatIsNotNewer) {
  Hold(1, 2, 7);
  Hold(3, 4, 6);
  EXPECT_THAT(Check().operations, ElementsAre(0, 1));
}

TEST_F(FencedLockTest, RejectsTwoHoldersAtOnce) {
  Hold(1, 2, 5, 12);
  Hold(3, 10, 6);
  EXPECT_THAT(Check().operations, ElementsAre(0, 1));
  EXPECT_THAT(Check().why, HasSubstr("while it was held"));
}

TEST_F(FencedLockTest, RejectsInterleavedWork) {
  Use(5);
  Use(6);
  Use(5);
  EXPECT_THAT(Check().why,
              HasSubstr("command 2 with token 0:5 was carried out after"));
}

TEST_F(FencedLockTest, RejectsARefusalOfTheNewestToken) {
  Use(5);
  Use(5, false);
  EXPECT_EQ(Check().answer, Answer::kIllegal);
}

TEST_F(FencedLockTest, RejectsAListingThatIsOlderThanAGrant) {
  Hold(1, 4, 5);
  history_.listings = {{Call::At(9, 3), "/lock", 4},
                       {Call::At(9, 6), "/lock", 5}};
  EXPECT_TRUE(Check().ok()) << Check().why;
  history_.listings.back().zxid = 4;
  EXPECT_THAT(Check().why, HasSubstr("older than a grant"));
}

}  // namespace
}  // namespace quorate::faults
