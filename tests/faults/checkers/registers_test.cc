#include "tests/faults/checkers/registers.h"

#include <cstdint>
#include <string>
#include <utility>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/describe.h"
#include "tests/faults/checkers/verdict.h"

namespace quorate::faults {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::StartsWith;

class RegistersTest : public testing::Test {
 protected:
  // Takes from `called` to `returned`; returns its place in the history.
  int Add(Micros called, Micros returned, RegisterOperation operation) {
    operation.call = {.client = static_cast<int>(history_.operations.size()),
                      .called = called,
                      .returned = returned,
                      .outcome = Outcome::kOk};
    operation.path = "/k";
    history_.operations.push_back(std::move(operation));
    return static_cast<int>(history_.operations.size()) - 1;
  }
  int Create(Micros called, Micros returned, const std::string& value) {
    return Add(
        called, returned,
        {.action = RegisterAction::kCreate, .value = value, .version = 0});
  }
  int Set(Micros called, Micros returned, const std::string& value,
          int32_t version, int32_t expected = -1) {
    return Add(called, returned,
               {.action = RegisterAction::kSet,
                .expected_version = expected,
                .value = value,
                .version = version});
  }
  int Read(Micros called, Micros returned, const std::string& value,
           int32_t version = -1) {
    return Add(
        called, returned,
        {.action = RegisterAction::kRead, .value = value, .version = version});
  }
  int Answered(Micros called, Micros returned, RegisterAction action,
               RegisterAnswer answer, int32_t expected = -1) {
    return Add(called, returned,
               {.action = action,
                .expected_version = expected,
                .value = "x",
                .answer = answer});
  }
  void SetOutcome(int index, Outcome outcome) {
    history_.operations[static_cast<size_t>(index)].call.outcome = outcome;
  }
  Verdict Check() const { return CheckRegisters(history_); }

  RegisterHistory history_;
};

TEST_F(RegistersTest, AcceptsWhatAZnodeDoes) {
  Answered(1, 2, RegisterAction::kRead, RegisterAnswer::kNoNode);
  Answered(3, 4, RegisterAction::kSet, RegisterAnswer::kNoNode);
  Create(5, 6, "a");
  Answered(7, 8, RegisterAction::kCreate, RegisterAnswer::kNodeExists);
  Read(9, 10, "a", 0);
  Set(11, 12, "b", 1, 0);
  Answered(13, 14, RegisterAction::kSet, RegisterAnswer::kBadVersion, 0);
  Read(15, 16, "b", 1);
  Answered(17, 18, RegisterAction::kDelete, RegisterAnswer::kBadVersion, 0);
  Answered(19, 20, RegisterAction::kDelete, RegisterAnswer::kDone, 1);
  Create(21, 22, "c");
  EXPECT_TRUE(Check().ok()) << Check().why;
}

TEST_F(RegistersTest, AcceptsEitherOrderOfWhatOverlaps) {
  Create(1, 2, "a");
  Set(3, 10, "b", 2);
  Set(3, 10, "c", 1);
  Read(4, 9, "a");
  Read(4, 9, "c");
  Read(11, 12, "b");
  EXPECT_TRUE(Check().ok()) << Check().why;
}

TEST_F(RegistersTest, RejectsAStaleRead) {
  Create(1, 2, "a");
  Read(3, 4, "a");
  const int set = Set(5, 6, "b", 1);
  const int stale = Read(7, 8, "a");
  const Verdict verdict = Check();
  EXPECT_EQ(verdict.answer, Answer::kIllegal);
  EXPECT_THAT(verdict.operations, ElementsAre(set, stale));
  EXPECT_THAT(verdict.why, HasSubstr("/k is not linearizable"));
  EXPECT_THAT(OneLine(verdict), HasSubstr("set \"b\" -> OK, version 1"));
  EXPECT_THAT(OneLine(verdict), HasSubstr("create \"a\" -> OK"));
}

TEST_F(RegistersTest, BlamesTheOldReadAndCallsItStaleIfTheWriteIsKept) {
  Create(1, 2, "a");
  Set(3, 4, "b", 1);
  Read(5, 6, "a");
  EXPECT_THAT(Check().why, StartsWith(kLostWrite));
  Read(7, 8, "b");
  const Verdict verdict = Check();
  EXPECT_THAT(verdict.why, StartsWith(kStaleRead));
  ASSERT_EQ(verdict.calls.size(), 3u);
  for (const DescribedCall& each : verdict.calls) {
    EXPECT_EQ(each.is_culprit, each.call.called == 5) << each.request;
  }
}

TEST_F(RegistersTest, BlamesAStaleReadAndNotTheCallsThatOverlapIt) {
  Create(1, 2, "a");
  Set(3, 4, "b", 1);
  Read(5, 8, "a", 0);
  Set(6, 9, "c", 2);
  Read(7, 10, "b", 1);
  Read(11, 12, "c", 2);
  const Verdict verdict = Check();
  EXPECT_THAT(verdict.why, StartsWith(kStaleRead));
  for (const DescribedCall& each : verdict.calls) {
    EXPECT_EQ(each.is_culprit, each.call.called == 5) << each.request;
  }
}

TEST_F(RegistersTest, BlamesNeitherOfTwoReadsThatOnlyContradictEachOther) {
  Create(1, 2, "a");
  Set(3, 10, "b", 1);
  Read(4, 5, "b");
  Read(6, 7, "a");
  Read(11, 12, "b");
  for (const DescribedCall& each : Check().calls) {
    EXPECT_FALSE(each.is_culprit) << each.request;
    EXPECT_TRUE(each.is_suspect || each.request != "read");
  }
}

TEST_F(RegistersTest, AWriteThatBuildsOnAnOldStateShowsALoss) {
  Create(1, 2, "a");
  Set(3, 4, "b", 1);
  Set(7, 8, "c", 1);
  Read(9, 10, "c");
  EXPECT_THAT(Check().why, StartsWith(kLostWrite));
  Read(5, 6, "a");
  EXPECT_THAT(Check().why, StartsWith(kLostWrite));
}

TEST_F(RegistersTest, AWriteThatWasNeverAcknowledgedIsNotCalledLost) {
  SetOutcome(Create(1, 2, "a"), Outcome::kUnknown);
  Read(3, 4, "a");
  Answered(5, 6, RegisterAction::kRead, RegisterAnswer::kNoNode);
  EXPECT_THAT(Check().why, StartsWith("the znode /k"));
}

TEST_F(RegistersTest, AVersionThatIsTooHighIsNeitherStaleNorLost) {
  Create(1, 2, "a");
  Set(3, 4, "b", 1);
  Set(5, 6, "c", 2);
  Answered(7, 8, RegisterAction::kDelete, RegisterAnswer::kDone);
  Create(9, 10, "d");
  Set(13, 14, "e", 2);
  EXPECT_THAT(Check().why, StartsWith("the znode /k"));
  Read(11, 12, "d", 1);
  EXPECT_THAT(Check().why, StartsWith("the znode /k"));
}

TEST_F(RegistersTest, ShowsOnlyTheLastCallsOfALongHistory) {
  for (Micros at = 0; at < 200; at += 10) {
    Create(at + 1, at + 2, "a");
    Answered(at + 3, at + 4, RegisterAction::kDelete, RegisterAnswer::kDone);
  }
  const int create = Create(201, 202, "b");
  const int stale =
      Answered(203, 204, RegisterAction::kRead, RegisterAnswer::kNoNode);
  EXPECT_THAT(Check().operations, ElementsAre(create, stale));
}

TEST_F(RegistersTest, ReportsTheEarliestViolationOfAllZnodes) {
  Answered(3, 4, RegisterAction::kDelete, RegisterAnswer::kDone);
  history_.operations.back().path = "/a";
  const int earliest =
      Answered(1, 2, RegisterAction::kDelete, RegisterAnswer::kDone);
  EXPECT_THAT(Check().operations, ElementsAre(earliest));
}

TEST_F(RegistersTest, RejectsALostWrite) {
  Create(1, 2, "a");
  Set(3, 4, "b", 1);
  Set(5, 6, "c", 1);
  const Verdict verdict = Check();
  EXPECT_EQ(verdict.answer, Answer::kIllegal);
  EXPECT_THAT(verdict.operations, ElementsAre(1, 2));
}

TEST_F(RegistersTest, RejectsAWriteThatComesBack) {
  Create(1, 2, "a");
  const int slow = Set(3, 4, "b", 1);
  SetOutcome(slow, Outcome::kUnknown);
  Read(5, 6, "b");
  Set(7, 8, "c", 2);
  Read(9, 10, "b");
  EXPECT_EQ(Check().answer, Answer::kIllegal);
}

TEST_F(RegistersTest, RejectsAValueThatNobodyHasWritten) {
  Create(1, 2, "a");
  const int read = Read(3, 4, "z");
  EXPECT_THAT(Check().operations, ElementsAre(read));
}

TEST_F(RegistersTest, RejectsAValueWhoseWriteHasFailed) {
  Create(1, 2, "a");
  SetOutcome(Set(3, 4, "b", 1), Outcome::kFailed);
  EXPECT_TRUE(Check().ok());
  const int read = Read(5, 6, "b");
  EXPECT_THAT(Check().operations, ElementsAre(read));
  EXPECT_THAT(Check().why, HasSubstr("its write had certainly failed"));
}

TEST_F(RegistersTest, RejectsTwoOrdersOfTheSameWrites) {
  Create(1, 2, "a");
  SetOutcome(Set(3, 4, "b", 1), Outcome::kUnknown);
  SetOutcome(Set(3, 4, "c", 1), Outcome::kUnknown);
  Read(5, 6, "b");
  Read(7, 8, "c");
  EXPECT_TRUE(Check().ok());
  Read(9, 10, "b");
  EXPECT_EQ(Check().answer, Answer::kIllegal);
}

TEST_F(RegistersTest, RejectsTwoWinnersOfOneVersion) {
  Create(1, 2, "a");
  const int one = Set(3, 10, "b", 1, 0);
  const int two = Set(3, 10, "c", 1, 0);
  EXPECT_THAT(Check().operations, ElementsAre(one, two));
}

TEST_F(RegistersTest, RejectsAWrongBadVersion) {
  Create(1, 2, "a");
  Answered(3, 4, RegisterAction::kSet, RegisterAnswer::kBadVersion, 0);
  EXPECT_EQ(Check().answer, Answer::kIllegal);
}

TEST_F(RegistersTest, RejectsNoNodeOfAZnodeThatIsThere) {
  Create(1, 2, "a");
  Answered(3, 4, RegisterAction::kRead, RegisterAnswer::kNoNode);
  EXPECT_THAT(Check().operations, ElementsAre(0, 1));
}

TEST_F(RegistersTest, RejectsNodeExistsOfAZnodeThatIsNot) {
  const int create =
      Answered(1, 2, RegisterAction::kCreate, RegisterAnswer::kNodeExists);
  EXPECT_THAT(Check().operations, ElementsAre(create));
}

TEST_F(RegistersTest, RejectsAWriteThatWasAppliedTwice) {
  Create(1, 2, "a");
  Set(3, 4, "b", 1);
  const int read = Read(5, 6, "b", 2);
  EXPECT_THAT(Check().operations, ElementsAre(read));
}

TEST_F(RegistersTest, AcceptsAWriteWithoutAnswerAtAnyTimeOrNever) {
  Create(1, 2, "a");
  SetOutcome(Set(3, 4, "b", 1), Outcome::kUnknown);
  EXPECT_TRUE(Check().ok());
  Read(5, 6, "a");
  EXPECT_TRUE(Check().ok());
  Read(7, 8, "b");
  EXPECT_TRUE(Check().ok());
}

TEST_F(RegistersTest, DoesNotMixZnodes) {
  Create(1, 2, "a");
  Create(3, 4, "b");
  history_.operations.back().path = "/other";
  Read(5, 6, "a");
  EXPECT_TRUE(Check().ok()) << Check().why;
}

TEST_F(RegistersTest, GivesUpAtItsBound) {
  Create(1, 2, "a");
  for (int i = 0; i < 20; ++i) Set(3, 100, std::to_string(i), -1);
  Read(200, 201, "3");
  Read(202, 203, "5");
  const Verdict verdict = CheckRegisters(history_, {.situations = 100});
  EXPECT_EQ(verdict.answer, Answer::kUnknown);
  EXPECT_THAT(verdict.why, HasSubstr("/k: no order of its 23 operations"));
  EXPECT_THAT(verdict.operations, IsEmpty());
}

}  // namespace
}  // namespace quorate::faults
