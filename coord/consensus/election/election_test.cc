// Elections among members that are far apart, or whose hosts stall.

#include "coord/consensus/election/election.h"

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <utility>
#include <variant>
#include <vector>

#include "coord/base/bytes.h"
#include "coord/base/ids.h"
#include "coord/base/seeded_random.h"
#include "coord/consensus/core.h"
#include "coord/consensus/state/election_timeout.h"
#include "coord/consensus/state/leader_view.h"
#include "coord/consensus/state/message.h"
#include "coord/consensus/testing/test_core.h"
#include "gtest/gtest.h"

namespace quorate::consensus {
namespace {

constexpr int64_t kStepMs = 5;
constexpr int64_t kTickMs = 50;

// Members on links with a delay. Like coordd, a member that has stood still
// ticks before it reads its messages.
class Hosts {
 public:
  struct Host {
    std::unique_ptr<Core> core;
    int64_t ticked_ms = 0;
    int64_t stalled_until_ms = 0;
    std::deque<std::pair<int64_t, Envelope>> inbox;  // with the time of arrival
  };

  Hosts(uint64_t count, int64_t delay_ms, uint64_t seed) : delay_ms_(delay_ms) {
    for (uint64_t id = 1; id <= count; ++id) {
      hosts_[id].core = std::make_unique<Core>(
          OptionsOf(id), MemberDisk(id, count), 10 * seed + id);
    }
    Run(2'000);
  }

  Core& At(uint64_t id) { return *hosts_.at(id).core; }
  void Kill(uint64_t id) { hosts_.erase(id); }
  void Stall(uint64_t id, int64_t ms) {
    hosts_.at(id).stalled_until_ms = now_ms_ + ms;
  }

  // Of the newest epoch; 0 if there is none.
  uint64_t Leader() {
    uint64_t leader = 0;
    for (auto& [id, host] : hosts_) {
      if (!host.core->state().IsLeader()) continue;
      if (leader == 0 ||
          host.core->state().epoch() > At(leader).state().epoch())
        leader = id;
    }
    return leader;
  }

  void Run(int64_t ms) {
    for (const int64_t end_ms = now_ms_ + ms; now_ms_ < end_ms;) {
      now_ms_ += kStepMs;
      for (auto& [id, host] : hosts_) {
        if (now_ms_ >= host.stalled_until_ms) Step(host);
      }
    }
  }

 private:
  void Step(Host& host) {
    if (now_ms_ - host.ticked_ms >= kTickMs)
      host.core->Tick(now_ms_ - std::exchange(host.ticked_ms, now_ms_));
    for (; !host.inbox.empty() && host.inbox.front().first <= now_ms_;
         host.inbox.pop_front()) {
      host.core->Step(host.inbox.front().second);
    }
    for (Envelope& envelope : Settle(*host.core)) {
      const auto to = hosts_.find(envelope.to.value);
      if (to == hosts_.end()) continue;
      to->second.inbox.emplace_back(now_ms_ + delay_ms_, std::move(envelope));
    }
  }

  const int64_t delay_ms_;
  int64_t now_ms_ = 0;
  std::map<uint64_t, Host> hosts_;
};

// The survivors notice the death in a random order, up to 60 ms apart, and one
// of them may have a record that the others lack.
void KillLeader(uint64_t voters, int64_t delay_ms, uint64_t seed) {
  SCOPED_TRACE(testing::Message()
               << voters << " voters, " << delay_ms << " ms, seed " << seed);
  SeededRandom draws(seed);
  Hosts hosts(voters, delay_ms, seed);
  const uint64_t dead = hosts.Leader();
  ASSERT_NE(dead, 0u);
  const Epoch epoch = hosts.At(dead).state().epoch();
  ASSERT_TRUE(hosts.At(dead).Propose(MakeBytes("x")).ok());
  const std::vector<Envelope> proposals = Settle(hosts.At(dead));
  hosts.Kill(dead);
  hosts.Run(delay_ms);
  std::map<uint64_t, int64_t> notices_at_step;
  for (const Envelope& envelope : proposals) {
    if (draws.Below(3) == 0) hosts.At(envelope.to.value).Step(envelope);
    notices_at_step[envelope.to.value] = draws.Between(0, 12);
  }
  for (int64_t step = 0; step <= 12; ++step) {
    for (const auto& [id, at] : notices_at_step) {
      if (at == step) hosts.At(id).PeerGone(AddressOf(dead));
    }
    hosts.Run(kStepMs);
  }
  hosts.Run(6 * delay_ms);
  ASSERT_NE(hosts.Leader(), 0u);
  EXPECT_EQ(hosts.At(hosts.Leader()).state().epoch(), epoch + 1);
}

TEST(ElectionTest, TheFirstCampaignReplacesADeadLeader) {
  for (uint64_t seed = 1; seed <= 25; ++seed) {
    for (const uint64_t voters : {3, 5}) {
      KillLeader(voters, kStepMs, seed);
      KillLeader(voters, 40, seed);
    }
  }
}

// Member 1 of three, whose leader 3 has just died.
class SurvivorTest : public testing::Test {
 protected:
  SurvivorTest() {
    Receive(3, Heartbeat{.epoch = 1, .commit = {}});
    core_.PeerGone(AddressOf(3));
    Settle(core_);
  }

  std::vector<Envelope> Receive(uint64_t from, Message message) {
    core_.Step(From(from, 1, kEnsemble, std::move(message)));
    return Settle(core_);
  }
  bool GrantsPreVote() {
    const std::vector<Envelope> sent = Receive(2, PreVote{2, kFoundingZxid});
    return std::get<PreVoteReply>(sent.at(0).message).granted;
  }

  Core core_{OptionsOf(1), MemberDisk(1, 3), 1};
};

TEST_F(SurvivorTest, RetriesASplitVoteAtOnce) {
  Receive(2, PreVoteReply{2, true, 1});
  ASSERT_EQ(core_.state().epoch(), 2u);
  const std::vector<Envelope> sent = Receive(2, VoteReply{2, false, 2});
  ASSERT_FALSE(sent.empty());
  EXPECT_EQ(std::get<PreVote>(sent[0].message).epoch, 3u);
}

TEST_F(SurvivorTest, WaitsForTheVoteOfALeaderThatHasReturned) {
  Receive(3, PreVoteReply{2, true, 1});
  Receive(2, VoteReply{2, false, 2});
  Receive(3, VoteReply{2, true, 2});
  EXPECT_TRUE(core_.state().IsLeader());
}

TEST_F(SurvivorTest, GivesWayToALowerRankIfItCannotWin) {
  EXPECT_FALSE(GrantsPreVote());
  core_.Tick(core_.state().options().election_ms / 2);
  EXPECT_TRUE(GrantsPreVote());
  EXPECT_EQ(core_.state().RoleName(), "follower");
}

TEST(ElectionTest, BusyHostsKeepTheirLeaderUntilItDies) {
  Hosts hosts(3, kStepMs, 1);
  const auto stall_in_turn = [&hosts](int rounds) {
    for (int i = 0; i < 3 * rounds; ++i) {
      hosts.Stall(i % 3 + 1, 900);
      hosts.Run(500);
    }
  };
  stall_in_turn(10);
  const uint64_t leader = hosts.Leader();
  ASSERT_NE(leader, 0u);
  const Epoch epoch = hosts.At(leader).state().epoch();
  stall_in_turn(100);
  hosts.Run(1'000);
  ASSERT_EQ(hosts.Leader(), leader);
  EXPECT_EQ(hosts.At(leader).state().epoch(), epoch);

  hosts.Kill(leader);
  hosts.Run(kStepMs);  // Its last heartbeat arrives.
  for (uint64_t id = 1; id <= 3; ++id) {
    if (id != leader) hosts.At(id).PeerGone(AddressOf(leader));
  }
  hosts.Run(kTickMs);
  ASSERT_NE(hosts.Leader(), 0u);
  const Core& next = hosts.At(hosts.Leader());
  EXPECT_GT(next.state().election_timeout_ms(),
            next.state().options().election_ms);
  hosts.Run(3 * ElectionTimeout::kShrinkAfterMs);
  EXPECT_EQ(next.state().election_timeout_ms(),
            next.state().options().election_ms);
}

TEST(ElectionTest, ALeaderPastTheShortestTimeoutNeedsAFreshAnswer) {
  Core core(OptionsOf(1), MemberDisk(1, 3), 1);
  const auto receive = [&core](Message message) {
    core.Step(From(2, 1, kEnsemble, std::move(message)));
    Settle(core);
  };
  Lead(core);
  core.Tick(500);
  ASSERT_FALSE(core.state().IsLeader());
  core.Tick(1'000);
  receive(PreVoteReply{2, true, 1});
  receive(VoteReply{2, true, 2});
  ASSERT_EQ(core.state().election_timeout_ms(), 1'000);
  EXPECT_FALSE(IsLeadershipInDoubt(core.state()));

  const int64_t before_stall_ms = core.state().now_ms();
  core.Tick(900);
  receive(HeartbeatAck{2, 0, before_stall_ms, {}, {}, 0});
  EXPECT_TRUE(IsLeadershipInDoubt(core.state()));
  receive(HeartbeatAck{2, 0, core.state().now_ms(), {}, {}, 0});
  EXPECT_TRUE(core.state().IsLeader());
  EXPECT_FALSE(IsLeadershipInDoubt(core.state()));
}

TEST(ElectionTimeoutTest, GrowsOnlyForFalseAlarmsAndWithinItsBound) {
  ElectionTimeout timeout(500);
  EXPECT_FALSE(timeout.Heard(MemberId{2}, 600));
  timeout.Suspect(MemberId{2}, 0);
  EXPECT_FALSE(timeout.Heard(MemberId{2}, 4'000));
  for (const int64_t expected_ms : {1'000, 2'000, 4'000, 4'000}) {
    timeout.Suspect(MemberId{2}, 10'000);
    timeout.Suspect(MemberId{3}, 10'000);
    timeout.Heard(MemberId{2}, 13'000);
    timeout.Heard(MemberId{3}, 13'000);
    EXPECT_EQ(timeout.ms(), expected_ms);
  }
}

TEST(SlowElectionTest, ALoserGivesItsRivalTimeToWin) {
  Core core(OptionsOf(1), MemberDisk(1, 5), 1);
  core.ReportFsync(1'000);
  core.Tick(1'000);
  for (const uint64_t id : {2, 3}) {
    core.Step(From(id, 1, kEnsemble, PreVoteReply{1, true, 0}));
  }
  Settle(core);
  core.Tick(2'000);
  for (const uint64_t id : {2, 3, 4}) {
    core.Step(From(id, 1, kEnsemble, VoteReply{1, false, 1}));
  }
  core.Tick(1'900);
  EXPECT_FALSE(std::get<Candidate>(core.state().role()).pre);
  core.Tick(100);
  EXPECT_TRUE(std::get<Candidate>(core.state().role()).pre);
}

}  // namespace
}  // namespace quorate::consensus
