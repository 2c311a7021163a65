#include "tests/faults/checkers/controllers.h"

#include <vector>

#include "gtest/gtest.h"
#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/verdict.h"

namespace quorate::faults {
namespace {

class ControllersTest : public testing::Test {
 protected:
  // Adds `count` polls with the same claims.
  void Poll(int count, const std::vector<ControllerClaim>& claims,
            Micros interval = 1'000'000) {
    for (int i = 0; i < count; ++i) {
      now_ += interval;
      polls_.push_back({Call::At(1, now_), claims});
    }
  }
  Verdict Check() const { return CheckControllers(polls_); }

 private:
  Micros now_ = 0;
  std::vector<ControllerPoll> polls_;
};

TEST_F(ControllersTest, RejectsControllersThatKeepSharingAnEpoch) {
  Poll(5, {{1, 4}});
  Poll(10, {{1, 4}, {2, 4}});
  Poll(10, {{2, 4}, {3, 4}});
  EXPECT_TRUE(Check().ok());
  Poll(1, {{1, 3}, {2, 4}, {3, 4}});
  Poll(5, {{3, 4}});
  const Verdict verdict = Check();
  EXPECT_EQ(verdict.answer, Answer::kIllegal);
  EXPECT_EQ(verdict.basis, Basis::kData);
  EXPECT_EQ(
      verdict.why,
      "several brokers were the controller in epoch 4 for more than 10 s");
  ASSERT_EQ(verdict.calls.size(), 2);
  EXPECT_EQ(verdict.calls[0].answer,
            "broker 1 in epoch 4, broker 2 in epoch 4");
  EXPECT_EQ(verdict.calls[1].call.called, 26'000'000);
}

TEST_F(ControllersTest, AcceptsADeposedControllerInItsOwnEpoch) {
  Poll(60, {{1, 4}, {2, 5}});
  EXPECT_TRUE(Check().ok());
}

TEST_F(ControllersTest, DoesNotAddUpShortOverlaps) {
  Poll(15, {{1, 4}, {2, 4}});
  Poll(1, {{2, 4}});
  Poll(15, {{2, 4}, {3, 4}});
  Poll(15, {{1, 5}, {3, 5}});
  EXPECT_TRUE(Check().ok());
}

TEST_F(ControllersTest, NeedsBothManyPollsAndALongTime) {
  Poll(3, {{1, 4}, {2, 4}}, /*interval=*/20'000'000);
  Poll(90, {{1, 5}, {2, 5}}, /*interval=*/100'000);
  EXPECT_TRUE(Check().ok());
}

TEST_F(ControllersTest, DoesNotPassWithoutHavingSeenAController) {
  EXPECT_EQ(Check().answer, Answer::kUnknown);
  Poll(3, {});
  EXPECT_EQ(Check().answer, Answer::kUnknown);
}

}  // namespace
}  // namespace quorate::faults
