// Links that carry heartbeats but no records. Most tests also run with the mend
// switched off, and must then see the harm.

#include <cstdint>
#include <string>

#include "absl/cleanup/cleanup.h"
#include "coord/base/bytes.h"
#include "coord/base/ids.h"
#include "coord/consensus/guard.h"
#include "coord/consensus/membership/admission.h"
#include "coord/consensus/membership/can_stop.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/consensus/membership/limits.h"
#include "coord/consensus/state/requests.h"
#include "gtest/gtest.h"
#include "tests/simulation/common/event_queue.h"
#include "tests/simulation/core/cluster.h"

namespace quorate::simulation {
namespace {

// The parameter is how long a connection stalls before it breaks.
class StuckLinkTest : public testing::TestWithParam<Micros> {
 protected:
  static constexpr Micros kPoll = 50 * kMillisecond;

  // Returns whether `play` sees harm on three voters, led by its argument.
  template <typename Play>
  static bool Harms(consensus::Guard switched_off, const Play& play) {
    consensus::SwitchOff(switched_off);
    const absl::Cleanup restore = [] {
      consensus::SwitchOff(consensus::Guard::kNone);
    };
    Cluster cluster({.seed = 7});
    cluster.AddFounders(
        3, {.stabilisation_ms = 1'000, .promotion_distance_ms = 1'000});
    EXPECT_TRUE(
        cluster.RunUntil([&] { return cluster.Leader() >= 0; }, 10 * kSecond));
    cluster.RunFor(2 * kSecond);
    const bool is_harmed = play(cluster, cluster.Leader());
    EXPECT_TRUE(cluster.Converge(30 * kSecond).ok());
    EXPECT_TRUE(cluster.violations().empty());
    return is_harmed;
  }

  template <typename Play>
  static void ExpectHarmOnlyWithoutTheMend(const Play& play) {
    EXPECT_FALSE(Harms(consensus::Guard::kNone, play));
    EXPECT_TRUE(Harms(consensus::Guard::kStuckLinks, play));
  }

  // It is large enough for heartbeats to overtake it.
  static void ProposeLarge(Cluster& cluster, int leader) {
    EXPECT_TRUE(
        cluster.Propose(leader, MakeBytes(std::string(300'000, 'x'))).ok());
  }

  // Returns whether the leader accepts `learner` for `voter` within 15 s.
  static bool WouldReplace(Cluster& cluster, int leader, int voter,
                           int learner) {
    for (Micros waited = 0; waited < 15 * kSecond; waited += kPoll) {
      consensus::MembershipChange change = cluster.NewChange(leader);
      change.promote = {cluster.AsMember(learner).id};
      change.remove = {cluster.AsMember(voter).id};
      if (cluster.Plan(leader, change)->outcome ==
          consensus::AdmissionDecision::Outcome::kAccepted) {
        return true;
      }
      cluster.RunFor(kPoll);
    }
    return false;
  }
};

TEST_P(StuckLinkTest, TheOthersElectALeaderWithinTwelveSeconds) {
  ExpectHarmOnlyWithoutTheMend([](Cluster& cluster, int leader) {
    const int other = (leader + 1) % 3;
    cluster.network().DropRecords(leader, other, GetParam());
    cluster.network().DropRecords(leader, (leader + 2) % 3, GetParam());
    const consensus::Zxid before = cluster.core(other).commit();
    ProposeLarge(cluster, leader);
    return !cluster.RunUntil(
        [&] { return cluster.core(other).commit() > before; }, 12 * kSecond);
  });
}

TEST_P(StuckLinkTest, AVoterIsNotCountedOnAfterItsFirstLoss) {
  ExpectHarmOnlyWithoutTheMend([](Cluster& cluster, int leader) {
    cluster.network().DropRecords(leader, (leader + 1) % 3, GetParam());
    ProposeLarge(cluster, leader);
    cluster.RunFor(GetParam() + 200 * kMillisecond);
    const MemberId healthy = cluster.AsMember((leader + 2) % 3).id;
    for (Micros waited = 0; waited < 15 * kSecond; waited += kPoll) {
      const auto facts = consensus::AdmissionFactsOf(cluster.core(leader));
      EXPECT_TRUE(facts.has_value()) << "one stuck link has deposed the leader";
      if (!facts || !consensus::CheckCanStop(healthy, *facts)) return true;
      cluster.RunFor(kPoll);
    }
    return false;
  });
}

TEST_P(StuckLinkTest, AProvenLearnerIsRefusedAfterItsFirstLoss) {
  ExpectHarmOnlyWithoutTheMend([](Cluster& cluster, int leader) {
    const int learner =
        cluster.AddJoiner({cluster.member(leader).spec().address});
    cluster.RunFor(3 * kSecond);
    EXPECT_TRUE(WouldReplace(cluster, leader, (leader + 1) % 3, learner));
    cluster.network().DropRecords(leader, learner, GetParam());
    ProposeLarge(cluster, leader);
    cluster.RunFor(GetParam() + 200 * kMillisecond);
    return WouldReplace(cluster, leader, (leader + 1) % 3, learner);
  });
}

TEST_P(StuckLinkTest, ALearnerThatHasNeverReceivedARecordIsRefused) {
  ExpectHarmOnlyWithoutTheMend([](Cluster& cluster, int leader) {
    ProposeLarge(cluster, leader);
    const int learner =
        cluster.AddJoiner({cluster.member(leader).spec().address});
    cluster.network().DropRecords(leader, learner, GetParam());
    cluster.RunFor(500 * kMillisecond);
    return WouldReplace(cluster, leader, (leader + 1) % 3, learner);
  });
}

// A fit follower is neither stuck nor dead.
void PlayFollowers(int voters, int stuck, int dead, Micros stall) {
  SCOPED_TRACE(testing::Message() << voters << " voters, " << stuck
                                  << " stuck, " << dead << " dead");
  Cluster cluster({.seed = 7});
  cluster.AddFounders(voters, {});
  ASSERT_TRUE(
      cluster.RunUntil([&] { return cluster.Leader() >= 0; }, 10 * kSecond));
  cluster.RunFor(2 * kSecond);
  const int leader = cluster.Leader();
  const consensus::Zxid before = cluster.core(leader).commit();
  for (int i = 1; i <= stuck; ++i)
    cluster.network().DropRecords(leader, (leader + i) % voters, stall);
  for (int i = 1; i <= dead; ++i) cluster.Crash((leader + stuck + i) % voters);
  // Reads would wait for a record that was offered to a follower as it died.
  cluster.RunFor(3 * kSecond);
  cluster.Propose(leader, MakeBytes(std::string(300'000, 'x'))).IgnoreError();

  const int quorum = voters / 2 + 1;
  const int answering = voters - 1 - dead;
  const bool has_quorum = answering + 1 >= quorum;
  const bool can_commit = answering - stuck + 1 >= quorum;
  const bool is_replaceable = answering >= quorum;
  const bool stays = has_quorum && (can_commit || !is_replaceable);
  EXPECT_EQ(!cluster.RunUntil([&] { return cluster.Leader() != leader; },
                              15 * kSecond),
            stays);
  if (stays) {
    const auto read = cluster.Read(leader);
    ASSERT_TRUE(read.ok());
    cluster.RunFor(stall + kSecond);
    EXPECT_TRUE(cluster.ReadResult(leader, *read).value_or(ReadAnswer()).ok);
  }
  const auto has_committed = [&] {
    const int now = cluster.Leader();
    return now >= 0 && cluster.core(now).commit() > before;
  };
  EXPECT_EQ(cluster.RunUntil(has_committed, 5 * kSecond),
            can_commit || is_replaceable);
  EXPECT_TRUE(cluster.violations().empty());
}

TEST_P(StuckLinkTest, ALeaderGivesWayOnlyIfTheOthersCanReplaceIt) {
  for (const int voters : {3, 5}) {
    for (int stuck = 0; stuck < voters; ++stuck) {
      for (int dead = 0; stuck + dead < voters; ++dead)
        PlayFollowers(voters, stuck, dead, GetParam());
    }
  }
}

INSTANTIATE_TEST_SUITE_P(Stalls, StuckLinkTest,
                         testing::Values(0, 2 * kSecond, 2'800 * kMillisecond,
                                         4 * kSecond));

}  // namespace
}  // namespace quorate::simulation
