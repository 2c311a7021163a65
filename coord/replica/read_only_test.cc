// A member that serves reads without a quorum.

#include <string>

#include "coord/replica/testing/harness.h"
#include "gtest/gtest.h"

namespace quorate::replica {
namespace {

struct ReadOnlyTest : testing::Test {
  static Options WithReadOnlyMode() {
    Options options;
    options.zookeeper_address = "host:2181";
    options.read_only_mode = true;
    return options;
  }

  // Leaves the leader alone, with a write in its log that is not committed.
  ReadOnlyTest() {
    harness.Advance(1'500);
    writer = harness.Open(member, 60'000);
    harness.Write(writer, 1, CreateOf("/committed"));
    harness.Advance(100);
    harness.Isolate(member);
    harness.Write(writer, 2, CreateOf("/lost"));
    harness.Advance(4'000);
  }

  ConnectionId Connect(bool accepts_read_only, tree::SessionId session = {},
                       const std::string& password = "sixteen bytes!!!") {
    const ConnectionId id =
        harness.Connect(member, {.pin = {},
                                 .session = session,
                                 .password = password,
                                 .timeout_ms = 3'000,
                                 .identities = {},
                                 .fenced = true,
                                 .accepts_read_only = accepts_read_only});
    harness.Advance(3'000);
    return id;
  }

  bool Answers(ConnectionId client, const char* path) {
    const int64_t tag = harness.Read(client, GetData{path}, /*local=*/true);
    harness.Settle();
    return harness.ReplyTo(client, tag).status.ok();
  }

  Harness harness{3, WithReadOnlyMode()};
  const int member = harness.Elect();
  ConnectionId writer;
};

TEST_F(ReadOnlyTest, ItShowsOnlyWhatIsCommitted) {
  const ConnectionId reader = Connect(true);
  EXPECT_TRUE(harness.WelcomeOf(reader).value_or(Welcome()).read_only);
  EXPECT_TRUE(Answers(reader, "/committed"));
  EXPECT_FALSE(Answers(reader, "/lost"));
}

TEST_F(ReadOnlyTest, AfterARestartItServesNothingOlderThanBefore) {
  harness.Heal();
  const ConnectionId client = harness.Open(harness.Elect(), 60'000);
  const auto restart_alone = [this] {
    harness.Isolate(member);
    harness.Crash(member);
    harness.Restart(member);
    harness.Advance(4'000);
  };
  harness.Advance(2'000);
  // The commit point is stored only now and then, so it misses the last write.
  harness.Write(client, 1, CreateOf("/older"));
  harness.Advance(100);
  harness.Write(client, 2, CreateOf("/newer"));
  harness.Advance(200);
  ASSERT_NE(harness.member(member).state().tree().Find("/newer"), nullptr);
  restart_alone();
  const ConnectionId reader = Connect(true);
  EXPECT_TRUE(!harness.WelcomeOf(reader) || Answers(reader, "/newer"));

  // Once it knows that all of its log is committed, it does serve.
  harness.Heal();
  harness.Advance(4'000);
  harness.Isolate(member);
  harness.Advance(10'000);
  restart_alone();
  EXPECT_TRUE(Answers(Connect(true), "/newer"));
}

TEST(ReadOnlyModeTest, AMemberShowsNothingThatARestartWouldLose) {
  Harness harness(3, ReadOnlyTest::WithReadOnlyMode());
  const ConnectionId client = harness.Open(harness.Elect());
  const int follower = harness.Follower();
  harness.HoldDisk(follower);
  harness.Write(client, 1, CreateOf("/a"));
  harness.Advance(500);
  EXPECT_TRUE(harness.LastReply(client).status.ok());
  EXPECT_EQ(harness.member(follower).state().tree().Find("/a"), nullptr);
  harness.LetDiskGo(follower);
  EXPECT_NE(harness.member(follower).state().tree().Find("/a"), nullptr);
}

TEST_F(ReadOnlyTest, AClientMustAskForItAndProveItsSession) {
  EXPECT_FALSE(harness.WelcomeOf(Connect(false)));
  const tree::SessionId session = harness.SessionOf(writer);
  EXPECT_FALSE(harness.WelcomeOf(Connect(true, session)));
  EXPECT_EQ(
      harness.SessionOf(Connect(true, session, harness.PasswordOf(writer))),
      session);
}

TEST_F(ReadOnlyTest, PingsAreAnsweredUntilTheQuorumReturns) {
  const ConnectionId reader = Connect(true);
  const int64_t ping = harness.Submit(reader, Ping());
  harness.Advance(5'000);
  EXPECT_TRUE(harness.HasReply(reader, ping));
  EXPECT_FALSE(harness.GoodbyeOf(reader));
  harness.Heal();
  harness.Advance(2'000);
  EXPECT_TRUE(harness.GoodbyeOf(reader));
}

}  // namespace
}  // namespace quorate::replica
