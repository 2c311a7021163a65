#include "tests/faults/checkers/sequential_names.h"

#include <string>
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

class SequentialNamesTest : public testing::Test {
 protected:
  void Create(Micros called, Micros returned, const std::string& number,
              Outcome outcome = Outcome::kOk) {
    history_.creates.push_back({.call = {0, called, returned, outcome},
                                .asked = "/q/n-",
                                .given = "/q/n-" + number});
  }
  void List(Micros called, std::vector<std::string> names) {
    history_.listings.push_back({.call = {1, called, called + 1, Outcome::kOk},
                                 .parent = "/q",
                                 .names = std::move(names)});
  }
  Verdict Check() const { return CheckSequentialNames(history_); }

  SequentialHistory history_;
};

TEST_F(SequentialNamesTest, AcceptsWhatGrows) {
  Create(1, 2, "0000000000");
  Create(3, 9, "0000000003");
  Create(4, 8, "0000000001");
  Create(10, 11, "0000000007");
  Create(12, 13, "", Outcome::kUnknown);
  List(14, {"n-0000000000", "n-0000000001", "n-0000000003", "n-0000000007",
            "n-0000000008"});
  EXPECT_TRUE(Check().ok()) << Check().why;
}

TEST_F(SequentialNamesTest, RejectsANameGivenTwice) {
  Create(1, 5, "0000000003");
  Create(1, 5, "0000000004");
  Create(2, 6, "0000000003");
  EXPECT_THAT(Check().operations, ElementsAre(0, 2));
  EXPECT_THAT(Check().why, HasSubstr("given twice"));
}

TEST_F(SequentialNamesTest, RejectsANumberBelowAKnownOne) {
  Create(1, 2, "0000000005");
  Create(1, 9, "0000000007");
  Create(3, 4, "0000000004");
  EXPECT_THAT(Check().operations, ElementsAre(0, 2));
}

TEST_F(SequentialNamesTest, RejectsANameThatWasNotAskedFor) {
  Create(1, 2, "12");
  EXPECT_THAT(Check().operations, ElementsAre(0));
}

TEST_F(SequentialNamesTest, RejectsALostZnode) {
  Create(1, 2, "0000000000");
  Create(3, 4, "0000000001");
  List(5, {"n-0000000000"});
  EXPECT_THAT(Check().operations, ElementsAre(1));
  EXPECT_THAT(Check().why, HasSubstr("/q/n-0000000001 was created"));
  EXPECT_THAT(Check().why, HasSubstr("an acknowledged write was lost"));
  List(7, {"n-0000000000", "n-0000000001"});
  EXPECT_THAT(Check().why, HasSubstr("a stale read"));
}

TEST_F(SequentialNamesTest, RejectsACreateThatWasAppliedTwice) {
  Create(1, 2, "", Outcome::kUnknown);
  List(5, {"n-0000000000"});
  EXPECT_TRUE(Check().ok()) << Check().why;
  List(7, {"n-0000000000", "n-0000000001"});
  EXPECT_THAT(Check().operations, ElementsAre(0));
}

TEST_F(SequentialNamesTest, RejectsWhatAFailedCreateHasLeft) {
  Create(1, 2, "", Outcome::kFailed);
  List(5, {"n-0000000000"});
  EXPECT_EQ(Check().answer, Answer::kIllegal);
}

}  // namespace
}  // namespace quorate::faults
