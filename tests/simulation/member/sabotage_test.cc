// The checks bite: a driver, transport or client that breaks its contract is
// found out, and without sabotage nothing is found.

#include "tests/simulation/member/sabotage.h"

#include <cstdint>
#include <set>
#include <string>

#include "coord/base/check.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/simulation/member/ensemble_options.h"
#include "tests/simulation/member/run_ensemble.h"

namespace quorate::simulation {
namespace {

using ::testing::IsEmpty;

constexpr uint64_t kFirstSeed = 1;
// The search ends at the first catch, and the rarest one takes dozens of seeds.
constexpr uint64_t kMostSeeds = 600;
constexpr uint64_t kCleanSeeds = 60;

using Names = std::set<std::string>;

// Thrown when a member itself notices that its invariants are broken.
struct MemberStopped {};

void OnCheckFailure(const char*, const char*, int) { throw MemberStopped(); }

// The names of the checks that object to `seed`.
Names Objections(uint64_t seed, Sabotage sabotage) {
  EnsembleOptions options = DrawEnsembleOptions(seed);
  options.sabotage = sabotage;
  SetCheckFailureHandler(OnCheckFailure);
  EnsembleResult result;
  try {
    result = RunEnsemble(options, nullptr);
  } catch (const MemberStopped&) {
    return {"a member itself"};
  }
  Names names;
  for (const EnsembleViolation& violation : result.violations) {
    names.insert(violation.check);
  }
  if (!names.empty()) {
    EXPECT_EQ(result.sabotaged > 0, sabotage != Sabotage::kNone);
  }
  return names;
}

// True if one of `checks` objects to one of the seeds.
bool IsCaught(Sabotage sabotage, const Names& checks) {
  for (uint64_t seed = kFirstSeed; seed < kFirstSeed + kMostSeeds; ++seed) {
    for (const std::string& name : Objections(seed, sabotage)) {
      if (checks.contains(name)) return true;
    }
  }
  return false;
}

TEST(SabotageTest, AcknowledgingBeforeTheSync) {
  EXPECT_TRUE(IsCaught(Sabotage::kAckBeforeSync,
                       {"committed_log", "recovery", "state_digest"}));
}

TEST(SabotageTest, SwappingAnswers) {
  EXPECT_TRUE(IsCaught(Sabotage::kSwapAnswers, {"fifo"}));
}

TEST(SabotageTest, LosingAnEvent) {
  EXPECT_TRUE(IsCaught(Sabotage::kDropEvent, {"watches"}));
}

TEST(SabotageTest, DoublingAnEvent) {
  EXPECT_TRUE(IsCaught(Sabotage::kDoubleEvent, {"watches"}));
}

TEST(SabotageTest, TellingAnEventTooLate) {
  EXPECT_TRUE(IsCaught(Sabotage::kEventAfterAnswer, {"watches"}));
}

TEST(SabotageTest, ReplayingWritesUnderANewSession) {
  EXPECT_TRUE(IsCaught(Sabotage::kReplayElsewhere, {"writes_at_most_once"}));
}

TEST(SabotageTest, SendingAWriteAgainUnderANewNumber) {
  EXPECT_TRUE(IsCaught(Sabotage::kRenumberResend, {"writes_at_most_once"}));
}

TEST(SabotageTest, AnsweringFromAnOldState) {
  EXPECT_TRUE(
      IsCaught(Sabotage::kStaleAnswer, {"never_back", "real_time_order"}));
}

TEST(SabotageTest, AnsweringWithOtherData) {
  EXPECT_TRUE(IsCaught(Sabotage::kWrongData, {"answers_match_model"}));
}

TEST(SabotageTest, LosingAnAnswer) {
  EXPECT_TRUE(IsCaught(Sabotage::kLoseAnswer, {"fifo"}));
}

TEST(SabotageTest, NeverTellingTheLeaderThatSessionsLive) {
  EXPECT_TRUE(IsCaught(Sabotage::kDropTouches, {"sessions"}));
}

TEST(SabotageTest, ResumingWithoutAFence) {
  EXPECT_TRUE(IsCaught(Sabotage::kNoFence, {"fence"}));
}

TEST(SabotageTest, NothingIsFoundWithoutSabotage) {
  for (uint64_t seed = kFirstSeed; seed < kFirstSeed + kCleanSeeds; ++seed) {
    EXPECT_THAT(Objections(seed, Sabotage::kNone), IsEmpty()) << seed;
  }
}

// A member had to stop as it could not read the snapshot that it had received.
TEST(SabotageTest, AStopForAnErrorOfTheDiskIsNotNeedless) {
  constexpr uint64_t kSeed = 99'004'238;
  // ZooKeeper clients or a slow heartbeat would make it a different run.
  ASSERT_EQ(DrawEnsembleOptions(kSeed).member.replica.zookeeper_address, "");
  ASSERT_LE(DrawEnsembleOptions(kSeed).member.replica.core.heartbeat_ms, 120);
  EXPECT_THAT(Objections(kSeed, Sabotage::kNone), IsEmpty());
}

}  // namespace
}  // namespace quorate::simulation
