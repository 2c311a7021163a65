// Members that cannot keep up, have lost their files, or are short of
// resources.

#include <string>
#include <variant>

#include "absl/strings/str_cat.h"
#include "coord/replica/error.h"
#include "coord/replica/testing/harness.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace quorate::replica {
namespace {

using ::testing::HasSubstr;

struct ImpairmentTest : testing::Test {
  ErrorKind GoodbyeKind(ConnectionId client) const {
    return ErrorKindOf(harness.GoodbyeOf(client).value_or(absl::OkStatus()));
  }

  Reply Call(int member, const decltype(ClientRequest::body)& body) {
    const ConnectionId call = harness.Call(member, body);
    harness.Settle();
    return harness.LastReply(call);
  }
  Reply Read(int member) {
    return Call(member, ReadRequest{false, Exists{"/"}});
  }
  void StartWrite(int member) {
    harness.Call(member, WriteRequest{.body = CreateOf("/a")});
    harness.Settle();
  }

  void ExpectImpaired(int member, ConnectionId client, const std::string& why) {
    EXPECT_FALSE(harness.member(member).IsServing());
    EXPECT_THAT(std::string(harness.member(member).Impairment()),
                HasSubstr(why));
    EXPECT_EQ(GoodbyeKind(client), ErrorKind::kNotServing);
    const Reply reply = Read(member);
    EXPECT_TRUE(reply.not_taken);
    EXPECT_EQ(ErrorKindOf(reply.status), ErrorKind::kNotServing);
  }

  void ExpectRecovery(int member) {
    harness.Advance(2'000);
    EXPECT_TRUE(harness.member(member).IsServing());
    EXPECT_TRUE(Read(member).status.ok());
  }

  Harness harness{3};
  const int leader = harness.Elect();
  const int follower = harness.Follower();
};

TEST_F(ImpairmentTest, AFollowerWithAHungDiskSendsClientsAwayAndRecovers) {
  const ConnectionId client = harness.Open(follower, 60'000);
  harness.HoldDisk(follower);
  StartWrite(leader);
  harness.Advance(9'000);
  EXPECT_TRUE(harness.member(follower).IsServing());
  harness.Advance(2'000);
  ExpectImpaired(follower, client, "hung");
  harness.LetDiskGo(follower);
  ExpectRecovery(follower);
}

TEST_F(ImpairmentTest, AFollowerThatGetsOnlyHeartbeatsSendsClientsAway) {
  const ConnectionId client = harness.Open(follower, 60'000);
  harness.drop = [this](const consensus::Envelope& envelope) {
    return static_cast<int>(envelope.to.value) == follower &&
           std::holds_alternative<consensus::Proposals>(envelope.message);
  };
  StartWrite(leader);
  harness.Advance(4'000);
  ExpectImpaired(follower, client, "behind the leader");
  harness.drop = nullptr;
  ExpectRecovery(follower);
}

TEST_F(ImpairmentTest, ALeaderWithAHungDiskHandsOverAndSendsClientsAway) {
  const ConnectionId client = harness.Open(leader, 60'000);
  harness.HoldDisk(leader);
  StartWrite(follower);
  harness.Advance(13'000);
  EXPECT_NE(harness.Elect(), leader);
  ExpectImpaired(leader, client, "behind");
  harness.LetDiskGo(leader);
  ExpectRecovery(leader);
}

TEST_F(ImpairmentTest, ReadsContinueWhenAllDisksAreFull) {
  const ConnectionId client = harness.Open(follower, 60'000);
  for (int member = 1; member <= 3; ++member) harness.HoldDisk(member);
  StartWrite(leader);
  for (int member = 1; member <= 3; ++member)
    harness.member(member).SetDiskFull(true);
  harness.Advance(15'000);
  EXPECT_FALSE(harness.GoodbyeOf(client).has_value());
  for (int member = 1; member <= 3; ++member) {
    EXPECT_TRUE(harness.member(member).IsServing());
    EXPECT_TRUE(Read(member).status.ok());
  }
}

TEST_F(ImpairmentTest, APausedFollowerKeepsItsClients) {
  const ConnectionId client = harness.Open(follower, 60'000);
  harness.HoldDisk(follower);
  StartWrite(leader);
  harness.Advance(200);
  harness.member(follower).Tick(5'000, harness.wall_ms);
  harness.LetDiskGo(follower);
  ExpectRecovery(follower);
  EXPECT_FALSE(harness.GoodbyeOf(client).has_value());
}

TEST_F(ImpairmentTest, AFollowerWithoutItsFilesAcknowledgesNothing) {
  const ConnectionId client = harness.Open(follower, 60'000);
  harness.member(follower).SetFilesMissing(true);
  harness.Crash(6 - leader - follower);
  const consensus::Zxid before = harness.member(leader).core().commit();
  StartWrite(leader);
  harness.Advance(200);
  EXPECT_EQ(harness.member(leader).core().commit(), before);
  ExpectImpaired(follower, client, "files");
  harness.member(follower).SetFilesMissing(false);
  ExpectRecovery(follower);
  EXPECT_GT(harness.member(leader).core().commit(), before);
}

TEST_F(ImpairmentTest, ALeaderWithoutItsFilesAnswersUntilAnotherTakesOver) {
  const ConnectionId client = harness.Open(leader, 60'000);
  harness.member(leader).SetFilesMissing(true);
  harness.Advance(5'000);
  EXPECT_FALSE(harness.member(leader).IsServing());
  EXPECT_TRUE(Read(leader).status.ok());
  StartWrite(leader);
  harness.Advance(4'000);
  EXPECT_NE(harness.Elect(), leader);
  ExpectImpaired(leader, client, "files");
}

TEST_F(ImpairmentTest, SessionsAboveTheLimitAreRefusedButCallsAreNot) {
  harness.member(follower).LimitSessions(1);
  const ConnectionId first = harness.Open(follower);
  const ConnectionId second = harness.Open(leader);
  const ConnectionId refused = harness.Resume(follower, second);
  harness.Settle();
  EXPECT_EQ(GoodbyeKind(refused), ErrorKind::kOverloaded);
  EXPECT_EQ(harness.member(follower).counters().sessions_refused, 1);
  EXPECT_TRUE(Read(follower).status.ok());
  harness.Disconnect(first);
  EXPECT_TRUE(harness.WelcomeOf(harness.Open(follower)).has_value());
}

TEST(MemoryLimitTest, WatchesAreCountedInBytes) {
  Options options;
  options.max_watch_bytes = 100'000;
  Harness harness(1, options);
  const int leader = harness.Elect();
  const auto watch = [&](ConnectionId client, int count) {
    for (int i = 0; i < count; ++i) {
      harness.Read(client,
                   Exists{absl::StrCat("/", std::string(4'000, 'w'), i), true});
      harness.Settle();
    }
    return harness.LastReply(client);
  };
  const ConnectionId first = harness.Open(leader);
  const Reply own_limit = watch(first, 20);
  EXPECT_EQ(ErrorKindOf(own_limit.status), ErrorKind::kBadRequest);
  EXPECT_FALSE(own_limit.not_taken);
  const ConnectionId second = harness.Open(leader);
  EXPECT_EQ(ErrorKindOf(watch(second, 5).status), ErrorKind::kOverloaded);
  harness.Disconnect(first);
  EXPECT_EQ(tree::ErrorCodeOf(watch(second, 5).status),
            tree::ErrorCode::kNoNode);
}

TEST(MemoryLimitTest, ARequestThatCanNeverFitIsNotToBeRetried) {
  Options options;
  options.max_waiting_bytes = 10'000;
  Harness harness(1, options);
  const ConnectionId client = harness.Open(harness.Elect());
  harness.Write(client, 1, CreateOf("/a", std::string(20'000, 'x')));
  harness.Settle();
  EXPECT_EQ(ErrorKindOf(harness.LastReply(client).status),
            ErrorKind::kBadRequest);
  EXPECT_FALSE(harness.LastReply(client).not_taken);
  harness.Write(client, 1, CreateOf("/a"));
  harness.Settle();
  EXPECT_TRUE(harness.LastReply(client).status.ok());
}

}  // namespace
}  // namespace quorate::replica
