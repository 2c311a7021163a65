#include "tests/simulation/holders/holders.h"

#include <cstdint>
#include <tuple>

#include "absl/strings/str_cat.h"
#include "coord/base/seeded_random.h"
#include "gtest/gtest.h"
#include "tests/simulation/member/ensemble.h"
#include "tests/support/test_seed.h"

namespace quorate::simulation {
namespace {

constexpr int kHolders = 200;
// That of `quorate lock` with a command.
constexpr int32_t kCommandGraceMs = 5'250;

EnsembleOptions DefaultMembers(uint64_t seed) {
  EnsembleOptions options;
  options.seed = seed;
  options.member.log.segment_bytes = 64 << 10;
  return options;
}

// Returns the leader.
int Start(Ensemble& ensemble) {
  ensemble.Begin();
  ensemble.world().scheduler.RunUntil(5 * kSecond);
  return ensemble.Leader();
}

// The parameters are the session's timeout and its grace period.
class HoldersTest
    : public testing::TestWithParam<std::tuple<int32_t, int32_t>> {
 protected:
  const HolderOptions options_ = {.count = kHolders,
                                  .session_ms = std::get<0>(GetParam()),
                                  .grace_ms = std::get<1>(GetParam())};
  const Micros session_ = options_.session_ms * kMillisecond;
  SeededRandom random_{TestSeed()};
};

TEST_P(HoldersTest, KeepTheirLocksWhenTheLeaderFails) {
  enum Failure { kKilled, kFrozen, kCutOff };
  for (const Failure failure : {kKilled, kFrozen, kCutOff}) {
    SCOPED_TRACE(absl::StrCat("failure ", failure));
    Ensemble ensemble(DefaultMembers(random_.Next()));
    const int leader = Start(ensemble);
    ASSERT_GE(leader, 0);
    Holders holders(ensemble, options_);
    ASSERT_EQ(holders.CountConnected(), kHolders);
    if (failure == kKilled) ensemble.member(leader).Destroy();
    if (failure == kFrozen) ensemble.member(leader).Pause();
    if (failure == kCutOff) ensemble.Separate({leader});
    holders.Run(2 * session_);
    EXPECT_EQ(holders.CountLost(), 0);
    EXPECT_EQ(holders.CountOverlaps(), 0);
  }
}

TEST_P(HoldersTest, LeaveACutOffFollowerInTime) {
  Ensemble ensemble(DefaultMembers(random_.Next()));
  const int leader = Start(ensemble);
  ASSERT_GE(leader, 0);
  Holders holders(ensemble, options_);
  ASSERT_EQ(holders.CountConnected(), kHolders);
  ensemble.Separate({(leader + 1) % 3});
  holders.Run(2 * session_);
  EXPECT_EQ(holders.CountLost(), 0);
  EXPECT_EQ(holders.CountOverlaps(), 0);
}

TEST_P(HoldersTest, GiveUpFirstIfTheyAreCutOffWithTheirMember) {
  for (const int offset : {0, 1}) {
    SCOPED_TRACE(offset == 0 ? "at the leader" : "at a follower");
    Ensemble ensemble(DefaultMembers(random_.Next()));
    const int leader = Start(ensemble);
    ASSERT_GE(leader, 0);
    HolderOptions options = options_;
    options.member = (leader + offset) % 3;
    Holders holders(ensemble, options);
    ASSERT_EQ(holders.CountConnected(), kHolders);
    ensemble.Separate({*options.member});
    holders.Run(2 * session_);
    EXPECT_EQ(holders.CountLost(), kHolders);
    EXPECT_EQ(holders.CountOverlaps(), 0);
  }
}

TEST_P(HoldersTest, KeepTheirLocksOverADistance) {
  EnsembleOptions members = DefaultMembers(random_.Next());
  members.network.min_delay = members.network.max_delay = 75 * kMillisecond;
  Ensemble ensemble(members);
  ASSERT_GE(Start(ensemble), 0);
  Holders holders(ensemble, options_);
  holders.Run(2 * session_);
  EXPECT_EQ(holders.CountConnected(), kHolders);
}

TEST_P(HoldersTest, DoNotRelyOnHeartbeatsThatHaveWaitedInAQueue) {
  Ensemble ensemble(DefaultMembers(random_.Next()));
  const int leader = Start(ensemble);
  ASSERT_GE(leader, 0);
  const int follower = (leader + 1) % 3;
  HolderOptions options = options_;
  options.member = follower;
  Holders holders(ensemble, options);
  for (int wait_ms = 50; wait_ms <= 1'200; wait_ms += 50) {
    ensemble.peers().Congest(leader, follower, wait_ms * kMillisecond);
    holders.Run(200 * kMillisecond);
  }
  holders.Run(session_);
  ASSERT_EQ(holders.CountLost(), 0) << "the link is only slow";
  ensemble.Separate({follower});
  holders.Run(2 * session_);
  EXPECT_EQ(holders.CountLost(), kHolders);
  EXPECT_EQ(holders.CountOverlaps(), 0);
}

INSTANTIATE_TEST_SUITE_P(Sessions, HoldersTest,
                         testing::Combine(testing::Values(10'000, 4'000),
                                          testing::Values(0, kCommandGraceMs)));

}  // namespace
}  // namespace quorate::simulation
