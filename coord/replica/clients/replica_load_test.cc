// Herds, slow readers and members that are cut off, on a whole replica.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "absl/strings/str_cat.h"
#include "coord/replica/client_message.h"
#include "coord/replica/clients/connection_policy.h"
#include "coord/replica/error.h"
#include "coord/replica/options.h"
#include "coord/replica/testing/harness.h"
#include "coord/tree/error.h"
#include "gtest/gtest.h"

namespace quorate::replica {
namespace {

constexpr size_t kLargeBytes = 500'000;

// One member, on which `writer` has created /large.
class LoadTest : public testing::Test {
 protected:
  explicit LoadTest(const Options& options = {}) : harness(1, options) {
    writer = harness.Open(harness.Elect(), 600'000);
    Change(CreateOf("/large", std::string(kLargeBytes, 'a')));
  }

  void Change(const tree::RequestBody& body) {
    harness.Write(writer, ++writes, body);
    harness.Settle();
    ASSERT_TRUE(harness.LastReply(writer).status.ok());
  }
  void ReadLarge(ConnectionId client, int times = 1) {
    for (int i = 0; i < times; ++i)
      harness.Read(client, GetData{"/large"}, /*local=*/true);
  }
  // Returns a client that has asked for /large, and reads nothing.
  ConnectionId Stalled(int reads, int32_t timeout_ms = 60'000) {
    const ConnectionId client = harness.Open(1, timeout_ms);
    harness.StopReading(client);
    ReadLarge(client, reads);
    harness.Settle();
    return client;
  }
  size_t Answered(ConnectionId client) const {
    return harness.Messages(client).size() - 1;
  }

  Harness harness;
  ConnectionId writer;
  int64_t writes = 0;
};

TEST_F(LoadTest, AHerdSharesOneAnswerAndTakesTurnsBehindASmallReader) {
  std::vector<ConnectionId> herd(100);
  for (ConnectionId& client : herd) client = harness.Open(1);
  for (const ConnectionId client : herd) ReadLarge(client);
  harness.Read(writer, Exists{"/"}, /*local=*/true);
  std::set<const SharedAnswer*> answers;
  std::vector<ConnectionId> order;
  do {
    const Output output = harness.member(1).TakeOutput();
    EXPECT_LT(output.deliveries.size() * kLargeBytes,
              3 * ConnectionPolicy::kTurnWork);
    for (const auto& [client, message] : output.deliveries) {
      if (client == writer) {
        EXPECT_LT(order.size(), 10);
        continue;
      }
      order.push_back(client);
      answers.insert(std::get<Reply>(message).shared.get());
    }
  } while (harness.member(1).HasMoreOutput());
  EXPECT_EQ(order, herd);
  EXPECT_EQ(answers.size(), 1);
  EXPECT_FALSE(answers.contains(nullptr));
}

TEST_F(LoadTest, AModestAnswerDoesNotWaitForAHerd) {
  Change(CreateOf("/modest", std::string(100'000, 'm')));
  std::vector<ConnectionId> herd(100);
  for (ConnectionId& client : herd) client = harness.Open(1);
  for (const ConnectionId client : herd) ReadLarge(client);
  harness.Read(writer, GetData{"/modest"}, /*local=*/true);
  EXPECT_EQ(std::ranges::count(harness.member(1).TakeOutput().deliveries,
                               writer, &Delivery::connection),
            1);
}

TEST_F(LoadTest, ASharedAnswerFollowsChangesAndAcls) {
  const auto read = [this] {
    ReadLarge(writer);
    harness.Settle();
    return harness.LastReply(writer);
  };
  EXPECT_EQ(std::get<tree::DataAnswer>(read().result).data.back(), 'a');
  Change(tree::SetDataRequest{"/large", std::string(kLargeBytes, 'b')});
  EXPECT_EQ(std::get<tree::DataAnswer>(read().result).data.back(), 'b');
  Change(tree::SetAclRequest{"/large", {{tree::kRead, {"digest", "u:hash"}}}});
  const ConnectionId allowed = harness.Open(1);
  harness.Submit(allowed, AddIdentity{{"digest", "u:hash"}});
  ReadLarge(allowed);
  EXPECT_EQ(tree::ErrorCodeOf(read().status), tree::ErrorCode::kNoAuth);
  EXPECT_TRUE(harness.LastReply(allowed).status.ok());
}

TEST_F(LoadTest, SharedChildrenFollowChangesAndAreForgotten) {
  std::vector<std::string> names;
  for (char letter = 'a'; letter < 'f'; ++letter) {
    names.emplace_back(3'000, letter);
    Change(CreateOf("/large/" + names.back()));
    harness.Read(writer, GetChildren{"/large"});
    harness.Settle();
    const Reply reply = harness.LastReply(writer);
    EXPECT_EQ(std::get<tree::ChildrenAnswer>(reply.result).names, names);
  }
  const auto& shared = std::get<Reply>(harness.Messages(writer).back()).shared;
  EXPECT_EQ(shared.use_count(), 2);
  harness.Advance(2'100);
  EXPECT_EQ(shared.use_count(), 1);
}

TEST_F(LoadTest, ReadsWaitForTheirClientBeyondTheirDeadline) {
  const ConnectionId client = Stalled(200);
  harness.Advance(Options().request_deadline_ms + 1'000);
  EXPECT_LT(Answered(client), 10);
  harness.ResumeReading(client);
  harness.Settle();
  ASSERT_EQ(Answered(client), 200);
  for (size_t i = 1; i <= 200; ++i)
    ASSERT_TRUE(std::get<Reply>(harness.Messages(client)[i]).status.ok());
}

TEST_F(LoadTest, AWriteWaitsForTheLargeReadsAheadOfIt) {
  const ConnectionId client = Stalled(20);
  harness.Write(client, 1, tree::SetDataRequest{"/large", "new"});
  ReadLarge(client);
  harness.Settle();
  EXPECT_LT(Answered(client), 10);
  harness.ResumeReading(client);
  harness.Settle();
  const std::vector<Reply> replies = harness.Replies(client);
  ASSERT_EQ(replies.size(), 22);
  EXPECT_EQ(std::get<tree::DataAnswer>(replies[19].result).data.size(),
            kLargeBytes);
  EXPECT_EQ(std::get<tree::DataAnswer>(replies[21].result).data, "new");
}

TEST_F(LoadTest, OnlyAClientThatTakesNothingForItsTimeoutIsClosed) {
  const ConnectionId slow = Stalled(20, 2'000);
  const ConnectionId stuck = Stalled(20, 2'000);
  for (int ms = 0; ms < 5'000; ms += 500) {
    EXPECT_EQ(harness.GoodbyeOf(stuck).has_value(), ms >= 2'000) << ms;
    harness.Submit(stuck, Ping());
    harness.member(1).Sent(slow, 0);
    harness.member(1).KeepAlive(slow);
    harness.Advance(500);
  }
  EXPECT_TRUE(std::get<Goodbye>(harness.Messages(stuck).back()).is_too_slow);
  EXPECT_FALSE(harness.GoodbyeOf(slow).has_value());
}

class ScarcityTest : public LoadTest {
 protected:
  ScarcityTest() : LoadTest(Scarce()) {}

  // The same as Stalled(), with answers that are not shared with earlier ones.
  ConnectionId StalledAlone(int reads) {
    Change(tree::SetDataRequest{"/large", std::string(kLargeBytes, 'a')});
    return Stalled(reads);
  }

  static Options Scarce() {
    Options options;
    options.max_unsent_bytes = 2 * kLargeBytes;
    options.max_backlog_bytes = 200'000;
    options.max_watch_bytes = 400'000;
    return options;
  }
};

TEST_F(ScarcityTest, LargeAnswersWaitInOrderAndSmallRequestsPass) {
  const ConnectionId first = StalledAlone(5);
  const ConnectionId second = StalledAlone(5);
  const ConnectionId third = StalledAlone(1);
  EXPECT_EQ(Answered(first) + Answered(second), 2);
  EXPECT_EQ(Answered(third), 0);
  harness.Read(writer, GetData{"/"});
  Change(CreateOf("/small"));
  harness.ResumeReading(first);
  harness.Settle();
  EXPECT_EQ(Answered(third), 1);
  EXPECT_LT(Answered(first), 5);
  harness.Disconnect(second);
  harness.Settle();
  EXPECT_EQ(Answered(first), 5);
}

TEST_F(ScarcityTest, ASharedAnswerCountsOnce) {
  for (int i = 0; i < 20; ++i) EXPECT_EQ(Answered(Stalled(1)), 1);
}

TEST_F(ScarcityTest, FrozenHoldersAreClosedOnlyWhenOthersWait) {
  const ConnectionId oldest = StalledAlone(1);
  harness.Advance(1'000);
  const ConnectionId newer = StalledAlone(1);
  harness.Advance(10'000);
  EXPECT_FALSE(harness.GoodbyeOf(oldest).has_value());
  const ConnectionId waiter = StalledAlone(1);
  EXPECT_EQ(Answered(waiter), 0);
  harness.Advance(500);
  EXPECT_EQ(Answered(waiter), 1);
  EXPECT_TRUE(harness.GoodbyeOf(oldest).has_value());
  EXPECT_FALSE(harness.GoodbyeOf(newer).has_value());
  EXPECT_EQ(
      harness.member(1).counters().refusals.by_limit.at("unread_replies").count,
      1);
}

TEST_F(ScarcityTest, SlowHoldersGiveWayToASmallReaderButNotToALargeOne) {
  const std::vector<ConnectionId> slow = {StalledAlone(1), StalledAlone(1)};
  const auto trickle = [&](int ms) {
    for (; ms > 0; ms -= 100) {
      for (const ConnectionId id : slow) harness.member(1).Sent(id, 0);
      harness.Advance(100);
    }
  };
  const ConnectionId large = StalledAlone(1);
  trickle(5'000);
  EXPECT_EQ(Answered(large), 0);
  Change(CreateOf("/small", std::string(100'000, 's')));
  const int64_t read = harness.Read(writer, GetData{"/small"});
  trickle(500);
  EXPECT_TRUE(harness.HasReply(writer, read));
  EXPECT_FALSE(harness.GoodbyeOf(slow[1]).has_value());
}

TEST(WaitingRequestsTest, AFrozenClientGivesUpWhatItHasQueued) {
  Options options;
  options.max_waiting_bytes = 1 << 20;
  options.reply_window_bytes = 100'000;
  Harness harness(1, options);
  const ConnectionId healthy = harness.Open(harness.Elect(), 60'000);
  const ConnectionId frozen = harness.Open(1, 60'000);
  const tree::SetDataRequest set = {"/", std::string(200'000, 'x')};
  harness.Write(healthy, 1, set);
  harness.Settle();
  harness.StopReading(frozen);
  for (int i = 0; i < 2; ++i) harness.Read(frozen, GetData{"/"}, true);
  for (int i = 1; i <= 5; ++i) harness.Write(frozen, i, set);
  while (harness.member(1).counters().waiting_bytes < (1 << 20) - 300) {
    harness.Submit(frozen, Ping());
  }
  harness.Advance(2'000);
  harness.Read(healthy, Exists{"/a path that is longer than a ping, by far"});
  harness.Settle();
  EXPECT_FALSE(harness.LastReply(healthy).not_taken);
  EXPECT_FALSE(harness.GoodbyeOf(frozen).has_value());
  harness.Write(healthy, 2, set);
  harness.Advance(kTickMs);
  EXPECT_TRUE(harness.LastReply(healthy).not_taken);
  harness.Write(healthy, 2, set);
  harness.Settle();
  EXPECT_TRUE(harness.LastReply(healthy).status.ok());
}

TEST_F(ScarcityTest, ANewcomerGetsAFewWatchesWhenOthersHaveUsedUpTheLimit) {
  for (int i = 0; i < 2; ++i) {
    const ConnectionId cache = harness.Open(1);
    for (int path = 0; path < 1'000; ++path) {
      harness.Read(cache, Exists{absl::StrCat("/", i, "-", path), true}, true);
      harness.Settle();
    }
    EXPECT_EQ(harness.LastReply(cache).not_taken, i == 1);
  }
  harness.Read(writer, Exists{"/", /*watch=*/true});
  harness.Settle();
  EXPECT_TRUE(harness.LastReply(writer).status.ok());
}

TEST_F(ScarcityTest, TheReplyToACallCountsUntilTheCallIsOver) {
  std::vector<ConnectionId> calls(3);
  for (ConnectionId& call : calls) {
    Change(tree::SetDataRequest{"/large", std::string(kLargeBytes, 'a')});
    call = harness.Call(1, ReadRequest{false, GetData{"/large"}});
    harness.StopReading(call);
    harness.Settle();
  }
  EXPECT_TRUE(harness.Messages(calls[2]).empty());
  harness.Disconnect(calls[0]);
  harness.Settle();
  EXPECT_TRUE(harness.LastReply(calls[2]).status.ok());
  harness.Advance(60'000);
  EXPECT_TRUE(harness.GoodbyeOf(calls[1]).has_value());
}

TEST_F(ScarcityTest, ReadsThatOutgrowTheirReservationAreNotTaken) {
  const ConnectionId client = harness.Open(1);
  harness.StopReading(client);
  harness.Write(client, 1, CreateOf("/new", std::string(kLargeBytes, 'n')));
  for (int i = 0; i < 20; ++i) harness.Read(client, GetData{"/new"}, true);
  harness.Write(client, 2, tree::DeleteRequest{"/new"});
  harness.Settle();
  const std::vector<Reply> replies = harness.Replies(client);
  ASSERT_EQ(replies.size(), 22);
  EXPECT_TRUE(replies[1].status.ok());
  EXPECT_TRUE(replies[20].not_taken);
}

TEST_F(ScarcityTest, AWatcherThatFallsTooFarBehindIsClosed) {
  const ConnectionId client = Stalled(0);
  harness.Submit(client, AddWatch{"/", tree::WatchKind::kRecursive, {}});
  for (int i = 0; i < 60; ++i)
    Change(CreateOf(absl::StrCat("/", std::string(4'000, 'p'), i)));
  harness.Advance(kTickMs);
  ASSERT_TRUE(harness.GoodbyeOf(client).has_value());
  EXPECT_EQ(ErrorKindOf(*harness.GoodbyeOf(client)), ErrorKind::kOverloaded);
}

TEST_F(ScarcityTest, RestoredWatchesStopAtTheShareOfTheirSession) {
  for (const bool is_native : {false, true}) {
    const ConnectionId client = harness.Open(1);
    for (int i = 0; i < 60; ++i) {
      const std::string path = absl::StrCat("/", std::string(4'000, 'w'), i);
      const consensus::Zxid now = harness.member(1).state().applied();
      if (is_native) {
        harness.Submit(client, AddWatch{path, tree::WatchKind::kData, now});
      } else {
        harness.Submit(client, SetWatches{now, {}, {path}, {}, {}, {}});
      }
    }
    harness.Settle();
    EXPECT_EQ(ErrorKindOf(harness.LastReply(client).status),
              ErrorKind::kBadRequest);
    harness.Read(writer, Exists{"/", /*watch=*/true});
    harness.Settle();
    EXPECT_TRUE(harness.LastReply(writer).status.ok());
    harness.Disconnect(client);
  }
}

TEST(SignOfLifeTest, AnAnsweredPingCountsAlthoughItsConnectionCloses) {
  for (const bool at_leader : {true, false}) {
    Harness harness(3);
    const int leader = harness.Elect();
    const ConnectionId client =
        harness.Open(at_leader ? leader : harness.Follower(), 3'000);
    harness.Advance(1'000);
    harness.Submit(client, Ping());
    harness.Disconnect(client);
    harness.Advance(2'950);
    const auto& sessions = harness.member(leader).state().sessions();
    EXPECT_TRUE(sessions.Has(harness.SessionOf(client)));
    harness.Advance(300);
    EXPECT_FALSE(sessions.Has(harness.SessionOf(client)));
  }
}

TEST(CutOffTest, ClientsAreClosedAfterAThirdOfTheirTimeoutOrTenSeconds) {
  Options options;
  options.core.election_ms = 15'000;
  for (const bool at_leader : {true, false}) {
    Harness harness(3, options);
    harness.Advance(2 * options.core.election_ms);
    const int leader = harness.Elect();
    const int member = at_leader ? leader : harness.Follower();
    const ConnectionId brief = harness.Open(member, 6'000);
    const ConnectionId lasting = harness.Open(member, 60'000);
    harness.Advance(500);
    harness.Isolate(member);
    harness.Advance(1'500);
    EXPECT_FALSE(harness.GoodbyeOf(brief).has_value());
    harness.Advance(500);
    EXPECT_TRUE(harness.GoodbyeOf(brief).has_value());
    harness.Advance(7'500);
    EXPECT_FALSE(harness.GoodbyeOf(lasting).has_value());
    harness.Advance(500);
    EXPECT_TRUE(harness.GoodbyeOf(lasting).has_value());
  }
}

}  // namespace
}  // namespace quorate::replica
