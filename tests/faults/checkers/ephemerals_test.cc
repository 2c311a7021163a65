#include "tests/faults/checkers/ephemerals.h"

#include <cstdint>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/verdict.h"

namespace quorate::faults {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

constexpr Micros kTimeout = 1'000;
constexpr Micros kBound = 100;

class EphemeralsTest : public testing::Test {
 protected:
  EphemeralsTest() {
    history_.sessions = {{.id = 7, .timeout = kTimeout},
                         {.id = 8, .timeout = kTimeout}};
  }
  EphemeralSession& session() { return history_.sessions[0]; }
  void Add(Micros called, EphemeralAction action, int64_t session,
           Outcome outcome = Outcome::kOk) {
    history_.operations.push_back({.call = {0, called, called + 1, outcome},
                                   .action = action,
                                   .path = "/e",
                                   .session = session});
  }
  void Create(Micros called, int64_t session, Outcome outcome = Outcome::kOk) {
    Add(called, EphemeralAction::kCreate, session, outcome);
  }
  void Look(Micros called, int64_t session) {
    Add(called, EphemeralAction::kLook, session);
  }
  Verdict Check() const { return CheckEphemerals(history_, kBound); }

  EphemeralHistory history_;
};

TEST_F(EphemeralsTest, AcceptsOneThatLivesWithItsSession) {
  Look(1, 0);
  Create(10, 7);
  Look(20, 7);
  session().alive = 30;
  session().silent = 40;
  Look(40 + kTimeout + kBound, 7);
  Look(50 + kTimeout + kBound, 0);
  Create(2'000, 8);
  Look(2'010, 8);
  EXPECT_TRUE(Check().ok()) << Check().why;
}

TEST_F(EphemeralsTest, RejectsOneThatIsGoneBeforeItsSession) {
  Create(10, 7);
  Look(20, 0);
  EXPECT_TRUE(Check().ok()) << Check().why;
  session().alive = 30;
  EXPECT_THAT(Check().operations, ElementsAre(0, 1));
  EXPECT_THAT(Check().why, HasSubstr("though session 7 was open later"));
}

TEST_F(EphemeralsTest, AcceptsThatOneWasDeleted) {
  Create(10, 7);
  Add(15, EphemeralAction::kDelete, 0, Outcome::kUnknown);
  Look(20, 0);
  session().alive = 30;
  EXPECT_TRUE(Check().ok()) << Check().why;
}

TEST_F(EphemeralsTest, RejectsOneOfAClosedSession) {
  Create(10, 7);
  session().closed = 20;
  Look(21, 7);
  EXPECT_THAT(Check().operations, ElementsAre(1));
}

TEST_F(EphemeralsTest, RejectsOneThatOutlivesASilentSession) {
  Create(10, 7);
  session().silent = 20;
  Look(21 + kTimeout + kBound, 7);
  EXPECT_THAT(Check().operations, ElementsAre(1));
  EXPECT_EQ(Check().basis, Basis::kTiming);
}

TEST_F(EphemeralsTest, WrongDataIsReportedBeforeALateEnd) {
  Create(10, 7);
  session().silent = 20;
  Look(21 + kTimeout + kBound, 7);
  Look(5'000, 8);
  EXPECT_THAT(Check().operations, ElementsAre(2));
  EXPECT_EQ(Check().basis, Basis::kData);
}

TEST_F(EphemeralsTest, CountsOnlyTimeInWhichLooksWereAnswered) {
  constexpr Micros kMinute = 60'000'000;
  Create(10, 7);
  session().silent = 20;
  Look(30, 7);
  Look(kMinute, 7);
  Look(kMinute + kTimeout, 7);
  EXPECT_TRUE(Check().ok()) << Check().why;
  Look(kMinute + 2 * kTimeout, 7);
  EXPECT_THAT(Check().operations, ElementsAre(4));
}

TEST_F(EphemeralsTest, CountsOnlyCalmTime) {
  Create(10, 7);
  session().silent = 20;
  history_.unrest = {{.from = 100, .to = 900}, {.from = 200, .to = 300}};
  Look(900 + kTimeout + kBound, 7);
  EXPECT_TRUE(Check().ok()) << Check().why;
  history_.unrest.push_back({.from = 3'000});
  Look(901 + kTimeout + kBound, 7);
  EXPECT_THAT(Check().operations, ElementsAre(2));
}

TEST_F(EphemeralsTest, RejectsOneThatItsSessionHasNotCreated) {
  Create(10, 7, Outcome::kFailed);
  Look(20, 7);
  EXPECT_THAT(Check().operations, ElementsAre(1));
}

TEST_F(EphemeralsTest, RejectsOneThatComesBack) {
  Create(10, 7);
  Look(20, 7);
  Look(30, 0);
  Look(40, 7);
  EXPECT_THAT(Check().operations, ElementsAre(1, 2, 3));
}

}  // namespace
}  // namespace quorate::faults
