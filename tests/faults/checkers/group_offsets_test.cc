#include "tests/faults/checkers/group_offsets.h"

#include <cstdint>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/verdict.h"

namespace quorate::faults {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

class GroupOffsetsTest : public testing::Test {
 protected:
  void Poll(int member, int64_t offset, int64_t next,
            Micros processed = kNever) {
    Add({.call = {.client = member},
         .action = GroupAction::kPoll,
         .offset = offset,
         .next = next,
         .processed = processed});
  }
  void Commit(int64_t offset) {
    Add({.action = GroupAction::kCommit, .offset = offset});
  }
  void Look(int64_t offset) {
    Add({.action = GroupAction::kLook, .offset = offset});
  }
  Verdict Check() const { return CheckGroupOffsets(history_); }

  GroupHistory history_;

 private:
  // The first begins at 10, the second at 20, and so on.
  void Add(GroupOperation operation) {
    now_ += 10;
    operation.call.called = now_;
    operation.call.End(Outcome::kOk, now_ + 1);
    operation.topic = "t";
    history_.operations.push_back(operation);
  }
  Micros now_ = 0;
};

TEST_F(GroupOffsetsTest, AcceptsWorkHandedOver) {
  Poll(0, 0, 5, /*processed=*/20);
  Poll(0, 5, 9);
  Look(5);
  Poll(1, 5, 9, /*processed=*/50);
  Commit(9);
  Look(9);
  Poll(1, 9, 10);
  EXPECT_TRUE(Check().ok()) << Check().why;
}

TEST_F(GroupOffsetsTest, RejectsACommittedOffsetThatGoesBack) {
  Poll(0, 0, 9, /*processed=*/20);
  Commit(9);
  Look(5);
  EXPECT_THAT(Check().operations, ElementsAre(1, 2));
  history_.operations[1].action = GroupAction::kLook;
  EXPECT_THAT(Check().operations, ElementsAre(1, 2));
  history_.operations[1].call.outcome = Outcome::kUnknown;
  EXPECT_TRUE(Check().ok()) << Check().why;
}

TEST_F(GroupOffsetsTest, RejectsACommitOfWhatNobodyHasProcessed) {
  Poll(0, 0, 5, /*processed=*/20);
  Poll(0, 5, 9);
  Look(9);
  EXPECT_THAT(Check().operations, ElementsAre(2));
  EXPECT_THAT(Check().why,
              HasSubstr("skipped a message: in t/0, the committed offset was "
                        "9, but no member had processed offset 5"));
}

TEST_F(GroupOffsetsTest, RejectsAMemberThatBeginsTooLate) {
  Poll(0, 0, 5);
  Poll(1, 5, 9);
  EXPECT_THAT(Check().operations, ElementsAre(1));
}

TEST_F(GroupOffsetsTest, RejectsAHole) {
  Poll(0, 0, 5, /*processed=*/20);
  Poll(0, 6, 9, /*processed=*/30);
  EXPECT_THAT(Check().operations, ElementsAre(1));
}

TEST_F(GroupOffsetsTest, DoesNotMixPartitions) {
  Poll(0, 0, 5, /*processed=*/20);
  Poll(0, 0, 3);
  history_.operations.back().partition = 1;
  Look(5);
  EXPECT_TRUE(Check().ok()) << Check().why;
}

}  // namespace
}  // namespace quorate::faults
