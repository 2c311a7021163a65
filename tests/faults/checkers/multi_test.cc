#include "tests/faults/checkers/multi.h"

#include <map>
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

using Values = std::map<std::string, std::string>;

class MultiTest : public testing::Test {
 protected:
  // Each takes from one even moment to the next odd one.
  int Write(Values values, Outcome outcome = Outcome::kOk) {
    return Add(true, std::move(values), outcome);
  }
  int Read(Values values) {
    return Add(false, std::move(values), Outcome::kOk);
  }
  // Lets `index` last until the end.
  void Stretch(int index) {
    history_.operations[static_cast<size_t>(index)].call.returned = 1'000;
  }
  Verdict Check() const { return CheckMultis(history_); }

  MultiHistory history_;

 private:
  int Add(bool writes, Values values, Outcome outcome) {
    const auto i = static_cast<int>(history_.operations.size());
    history_.operations.push_back({.call = {i, 2 * i, 2 * i + 1, outcome},
                                   .group = "g",
                                   .writes = writes,
                                   .values = std::move(values)});
    return i;
  }
};

TEST_F(MultiTest, AcceptsAllOrNothing) {
  Read({{"/a", ""}, {"/b", ""}});
  Write({{"/a", "1"}, {"/b", "1"}});
  Write({{"/b", "2"}});
  Read({{"/a", "1"}, {"/b", "2"}});
  Stretch(Write({{"/a", "3"}, {"/b", "3"}}));
  Read({{"/a", "1"}, {"/b", "2"}});
  Read({{"/a", "3"}});
  Read({{"/a", "3"}, {"/b", "3"}});
  EXPECT_TRUE(Check().ok()) << Check().why;
}

TEST_F(MultiTest, RejectsHalfAMulti) {
  Write({{"/a", "1"}, {"/b", "1"}});
  Stretch(Write({{"/a", "2"}, {"/b", "2"}}));
  const int torn = Read({{"/a", "2"}, {"/b", "1"}});
  const Verdict verdict = Check();
  EXPECT_EQ(verdict.answer, Answer::kIllegal);
  EXPECT_THAT(verdict.operations, ElementsAre(torn));
  EXPECT_THAT(OneLine(verdict), HasSubstr("read -> a=\"2\" b=\"1\""));
}

TEST_F(MultiTest, RejectsHalfAMultiSeenByTwoReads) {
  Stretch(Write({{"/a", "1"}, {"/b", "1"}}));
  const int one = Read({{"/a", "1"}});
  const int two = Read({{"/b", ""}});
  EXPECT_THAT(Check().operations, ElementsAre(one, two));
}

TEST_F(MultiTest, RejectsHalfAMultiWithoutAnswer) {
  Write({{"/a", "1"}, {"/b", "1"}}, Outcome::kUnknown);
  const int torn = Read({{"/a", "1"}, {"/b", ""}});
  EXPECT_THAT(Check().operations, ElementsAre(torn));
}

TEST_F(MultiTest, RejectsWhatAFailedMultiHasLeft) {
  Write({{"/a", "1"}, {"/b", "1"}}, Outcome::kFailed);
  EXPECT_TRUE(Check().ok());
  const int read = Read({{"/a", "1"}, {"/b", ""}});
  const Verdict verdict = Check();
  EXPECT_THAT(verdict.operations, ElementsAre(read));
  EXPECT_THAT(verdict.why, HasSubstr("its write had certainly failed"));
}

TEST_F(MultiTest, RejectsAStaleRead) {
  const int write = Write({{"/a", "1"}, {"/b", "1"}});
  const int stale = Read({{"/a", ""}, {"/b", ""}});
  EXPECT_THAT(Check().operations, ElementsAre(write, stale));
}

TEST_F(MultiTest, DoesNotMixGroups) {
  Write({{"/a", "1"}, {"/b", "1"}});
  history_.operations.back().group = "other";
  Read({{"/a", ""}, {"/b", ""}});
  EXPECT_TRUE(Check().ok()) << Check().why;
}

}  // namespace
}  // namespace quorate::faults
