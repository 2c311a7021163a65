// Snapshots, made and installed; restarts; the digest.

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "coord/base/zxid.h"
#include "coord/consensus/membership/admission.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/consensus/state/message.h"
#include "coord/replica/client_message.h"
#include "coord/replica/digest_log.h"
#include "coord/replica/error.h"
#include "coord/replica/options.h"
#include "coord/replica/output.h"
#include "coord/replica/peer_message.h"
#include "coord/replica/snapshots/snapshotter.h"
#include "coord/replica/testing/harness.h"
#include "coord/tree/error.h"
#include "coord/tree/txn/request.h"
#include "coord/tree/watches.h"
#include "gtest/gtest.h"

namespace quorate::replica {
namespace {

// Small pieces and logs, so that little is enough for a snapshot.
Options SmallOptions() {
  Options options;
  options.snapshot_log_bytes = 8 << 10;
  options.snapshot_piece_bytes = 512;
  options.core.retained_log_bytes = 1 << 10;
  options.core.snapshot_chunk_bytes = 1 << 10;
  return options;
}

// A member away for so long that the log does not reach back. Returns a client
// of the leader, whose next write has the number 151.
ConnectionId LeaveBehind(Harness& harness, int away,
                         const std::string& prefix = "/n") {
  harness.Isolate(away);
  const ConnectionId client = harness.Open(harness.Leader(), 600'000);
  Fill(harness, client, 1, 150, prefix);
  return client;
}

TEST(Snapshots, AreTakenWhenTheLogHasGrown) {
  Harness harness(1, SmallOptions());
  const int leader = harness.Elect();
  const ConnectionId client = harness.Open(leader);
  Fill(harness, client, 1, 200);
  EXPECT_GE(harness.member(leader).counters().snapshots_taken, 1u);
  EXPECT_LT(harness.disk(leader).log_size(), 100u);
  EXPECT_EQ(harness.disk(leader).num_snapshots(), 1u);
  const tree::Digest digest = harness.member(leader).state().digest();

  harness.Crash(leader);
  harness.Restart(leader);
  harness.Elect();
  EXPECT_EQ(harness.member(leader).state().digest(), digest);
  const ConnectionId again = harness.Resume(leader, client);
  EXPECT_EQ(harness.WelcomeOf(again)->last_request_id, 200);
}

// Makes tiny writes in `syncs` groups, and returns how many snapshots it takes.
uint64_t SnapshotsAfter(Harness& harness, int syncs, int writes_per_sync) {
  const int leader = harness.Elect();
  for (int i = 0; i < syncs; ++i) {
    const ConnectionId client = harness.Open(leader);
    for (int write = 1; write <= writes_per_sync; ++write) {
      harness.Write(client, write, tree::CheckRequest{"/"}, write - 1);
    }
    harness.Settle();
  }
  return harness.member(leader).counters().snapshots_taken;
}

TEST(Snapshots, CountASectorForEachSync) {
  Options options;
  options.snapshot_log_bytes = 100 * 512;
  Harness lone_writes(1, options);
  EXPECT_EQ(SnapshotsAfter(lone_writes, 50, 1), 1u);
  Harness batched_writes(1, options);
  EXPECT_EQ(SnapshotsAfter(batched_writes, 1, 100), 0u);
}

TEST(Snapshots, AreNotPutOffByRestarts) {
  Options options;
  options.snapshot_log_bytes = 100 * 512;
  Harness harness(1, options);
  for (int i = 0; i < 5; ++i) {
    SnapshotsAfter(harness, 10, 1);
    harness.Crash(1);
    harness.Restart(1);
  }
  EXPECT_EQ(harness.disk(1).num_snapshots(), 1u);
}

TEST(Snapshots, OfABigStateWaitForAnEighthAsMuchLog) {
  Options options = SmallOptions();
  options.snapshot_log_bytes = 2 << 10;
  options.snapshot_piece_bytes = 64 << 10;
  Harness harness(1, options);
  const int leader = harness.Elect();
  const ConnectionId client = harness.Open(leader);
  // As many znodes as there were writes, which take about as much in the log.
  std::vector<int64_t> taken_at;
  for (int64_t write = 1; write <= 300; ++write) {
    harness.Write(client, write,
                  CreateOf(absl::StrCat("/n", write), std::string(4'000, 'x')),
                  write - 1);
    harness.Settle();
    const uint64_t taken = harness.member(leader).counters().snapshots_taken;
    if (taken > taken_at.size()) taken_at.push_back(write);
  }
  ASSERT_GE(taken_at.size(), 4u);
  for (size_t i = taken_at.size() - 2; i < taken_at.size(); ++i) {
    const int64_t before = taken_at[i - 1];
    EXPECT_GT(taken_at[i] - before, before / 12);
    EXPECT_LT(taken_at[i] - before, before / 6);
  }
}

TEST(Snapshots, AreMadeInFewPiecesAtOnce) {
  Options options;
  options.snapshot_piece_bytes = 256;
  Harness harness(1, options);
  const int leader = harness.Elect();
  const ConnectionId client = harness.Open(leader);
  Fill(harness, client, 1, 50);
  harness.HoldSnapshots(leader);
  EXPECT_TRUE(harness.member(leader).TakeSnapshot().ok());
  EXPECT_TRUE(
      absl::IsFailedPrecondition(harness.member(leader).TakeSnapshot()));
  harness.Advance(2'000);
  size_t pieces = 0;
  for (const Job& job : harness.jobs(leader)) {
    if (std::holds_alternative<SnapshotPiece>(job)) ++pieces;
  }
  EXPECT_EQ(pieces, Snapshotter::kMaxInFlight);
  const int64_t write = harness.Write(client, 51, CreateOf("/meanwhile"));
  harness.Settle();
  EXPECT_TRUE(harness.ReplyTo(client, write).status.ok());
  harness.LetSnapshotsGo(leader);
  EXPECT_EQ(harness.member(leader).counters().snapshots_taken, 1u);
  harness.Crash(leader);
  harness.Restart(leader);
  harness.Elect();
  EXPECT_NE(harness.member(leader).state().tree().Find("/meanwhile"), nullptr);
}

TEST(Snapshots, PassOverNewerZnodesWithoutWaitingForTicks) {
  Options options;
  options.snapshot_piece_bytes = 256;
  Harness harness(1, options);
  const int leader = harness.Elect();
  const ConnectionId client = harness.Open(leader);
  Fill(harness, client, 1, 50, "/a");
  harness.HoldSnapshots(leader);
  ASSERT_TRUE(harness.member(leader).TakeSnapshot().ok());
  Fill(harness, client, 51, 500, "/b");
  harness.LetSnapshotsGo(leader);
  EXPECT_EQ(harness.member(leader).counters().snapshots_taken, 1u);
}

TEST(Snapshots, OfNothingNewAreRefused) {
  Harness harness(1);
  const int leader = harness.Elect();
  EXPECT_TRUE(harness.member(leader).TakeSnapshot().ok());
  harness.Settle();
  EXPECT_TRUE(
      absl::IsFailedPrecondition(harness.member(leader).TakeSnapshot()));
}

TEST(Snapshots, ThatFailAreTriedAgainLater) {
  Harness harness(1, SmallOptions());
  const int leader = harness.Elect();
  const ConnectionId client = harness.Open(leader);
  harness.FailSnapshots(leader, true);
  Fill(harness, client, 1, 120);
  EXPECT_EQ(harness.member(leader).counters().snapshots_failed, 1u);
  EXPECT_EQ(harness.member(leader).snapshot_failure().message(), "broken");
  harness.FailSnapshots(leader, false);
  for (int i = 0; i < 11; ++i) {
    harness.Submit(client, Ping());
    harness.Advance(1'000);
  }
  EXPECT_EQ(harness.member(leader).counters().snapshots_taken, 1u);
}

TEST(Snapshots, ThatAreAllUnreadableAreReplacedWithPauses) {
  Harness harness(1, SmallOptions());
  const int leader = harness.Elect();
  Fill(harness, harness.Open(leader, 600'000), 1, 120);
  Replica& member = harness.member(leader);
  const uint64_t before = member.counters().snapshots_taken;
  const auto replaced_within = [&](int64_t ms) {
    for (; ms > 0; ms -= kTickMs) {
      member.SnapshotLost(member.core().snapshot()->zxid);
      harness.Advance(kTickMs);
    }
    return member.counters().snapshots_taken - before;
  };
  EXPECT_EQ(replaced_within(500), 1u);
  EXPECT_EQ(replaced_within(25'000), 3u);
}

// A member that starts applies for a while what the log in memory has already
// forgotten. A snapshot of a state from then has to name its configuration.
TEST(Snapshots, OfAStateBehindTheLogInMemoryCanBeLoaded) {
  Options options = SmallOptions();
  options.snapshot_log_bytes = 8 << 20;
  Harness harness(1, options);
  const int member = harness.Elect();
  harness.HoldSnapshots(member);
  const ConnectionId client = harness.Open(member, 600'000);
  const auto write = [&](int64_t first, int64_t end) {
    for (int64_t i = first; i < end; ++i) {
      harness.Write(client, i,
                    CreateOf(absl::StrCat("/n", i), std::string(900'000, 'x')),
                    i - 1);
      harness.Settle();
    }
  };
  write(1, 22);
  consensus::MembershipChange change;
  change.change_id = 7;
  change.expected_version = 1;
  change.limits = harness.member(member).core().configuration().limits();
  change.limits->dead_ms += 1'000;
  ASSERT_EQ(harness.member(member).ChangeMembership(change).outcome,
            consensus::AdmissionDecision::Outcome::kAccepted);
  harness.Advance(1'000);
  write(22, 24);
  const tree::Digest digest = harness.member(member).state().digest();
  // Its snapshot is lost, so it starts from the log alone, and takes another.
  harness.Crash(member);
  harness.Restart(member);
  harness.Elect();
  harness.Advance(1'000);
  ASSERT_GE(harness.member(member).counters().snapshots_taken, 1u);
  harness.Crash(member);
  harness.Restart(member);
  harness.Elect();
  EXPECT_EQ(harness.member(member).state().digest(), digest);
}

struct InstallAtAFollower : testing::Test {
  Harness harness{3, SmallOptions()};
  const int leader = harness.Elect();
  const int away = harness.Follower();
};

TEST_F(InstallAtAFollower, BringsAMemberUpToDate) {
  LeaveBehind(harness, away);
  harness.Heal();
  harness.Advance(3'000);
  EXPECT_EQ(harness.member(away).counters().snapshots_installed, 1u);
  EXPECT_EQ(harness.member(away).state().digest(),
            harness.member(harness.Leader()).state().digest());
  EXPECT_TRUE(harness.member(away).IsServing());
  harness.Crash(away);
  harness.Restart(away);
  harness.Advance(2'000);
  EXPECT_EQ(harness.member(away).state().digest(),
            harness.member(leader).state().digest());
}

TEST_F(InstallAtAFollower, LeavesNoOlderSnapshotOnTheDisk) {
  for (uint64_t installed = 1; installed <= 2; ++installed) {
    LeaveBehind(harness, away, absl::StrCat("/", installed, "-"));
    harness.Heal();
    harness.Advance(3'000);
    EXPECT_EQ(harness.member(away).counters().snapshots_installed, installed);
    EXPECT_EQ(harness.disk(away).num_snapshots(), 1u);
  }
}

TEST_F(InstallAtAFollower, AnswersNothingUntilTheStateIsLoaded) {
  const ConnectionId client = harness.Open(away, 600'000);
  const ConnectionId writer = LeaveBehind(harness, away);
  harness.HoldSnapshots(away);
  harness.Heal();
  harness.Advance(500);
  for (int i = 0; i < 50 && harness.member(away).IsServing(); ++i) {
    harness.Advance(100);
  }
  EXPECT_FALSE(harness.member(away).IsServing());
  const int64_t local = harness.Read(client, Exists{"/n10"}, true);
  const int64_t read = harness.Read(client, Exists{"/n151"});
  const int64_t write = harness.Write(client, 1, CreateOf("/mine"));
  harness.Write(writer, 151, CreateOf("/n151"), 150);
  harness.Settle();
  EXPECT_TRUE(harness.Replies(client).empty());
  harness.LetSnapshotsGo(away);
  harness.Advance(1'000);
  EXPECT_TRUE(harness.ReplyTo(client, local).status.ok());
  EXPECT_TRUE(harness.ReplyTo(client, read).status.ok());
  EXPECT_TRUE(harness.ReplyTo(client, write).status.ok());
}

// It may take minutes; a call would go on waiting until its client gave up, and
// could not tell what became of its write.
TEST_F(InstallAtAFollower, SendsWhoComesMeanwhileToAnother) {
  LeaveBehind(harness, away);
  harness.HoldSnapshots(away);
  harness.Heal();
  harness.Advance(3'000);
  ASSERT_FALSE(harness.jobs(away).empty()) << "it loads the snapshot";
  Hello hello;
  hello.password = "0123456789abcdef";
  const ConnectionId client = harness.Connect(away, hello);
  const ConnectionId call =
      harness.Call(away, WriteRequest{0, 0, CreateOf("/a")});
  harness.Advance(1'500);
  ASSERT_EQ(harness.Replies(call).size(), 1u);
  EXPECT_EQ(ErrorKindOf(harness.LastReply(call).status),
            ErrorKind::kNotServing);
  ASSERT_TRUE(harness.GoodbyeOf(client).has_value());
  EXPECT_EQ(ErrorKindOf(*harness.GoodbyeOf(client)), ErrorKind::kNotServing);
}

// What is committed meanwhile waits in its memory.
TEST(Install, IsNotSentWithoutEndWhatItCannotApply) {
  Options options = SmallOptions();
  options.snapshot_log_bytes = 1 << 20;  // the leader takes one, and no more
  options.core.max_uncommitted_bytes = 10'000;
  Harness harness(3, options);
  const int leader = harness.Elect();
  const int away = harness.Follower();
  const ConnectionId writer = LeaveBehind(harness, away);
  ASSERT_TRUE(harness.member(leader).TakeSnapshot().ok());
  harness.Settle();
  harness.HoldSnapshots(away);
  harness.Heal();
  harness.Advance(3'000);
  ASSERT_FALSE(harness.jobs(away).empty()) << "it loads the snapshot";
  const auto last = [&](int id) {
    return harness.member(id).core().log().last();
  };
  Fill(harness, writer, 151, 50);
  EXPECT_EQ(last(away), last(leader)) << "a quorum may need it";
  Fill(harness, writer, 201, 500);
  EXPECT_LT(last(away), last(leader));
  EXPECT_TRUE(harness.LastReply(writer).status.ok());
  harness.LetSnapshotsGo(away);
  harness.Advance(3'000);
  EXPECT_EQ(harness.member(away).counters().snapshots_installed, 1u);
  EXPECT_EQ(harness.member(away).state().digest(),
            harness.member(leader).state().digest());
}

// It has the whole log, and the lowest id of those that have.
TEST(Install, WhoStillLoadsTheStateDoesNotStayLeader) {
  for (const int away : {1, 2, 3}) {
    Harness harness(3, SmallOptions());
    const int leader = harness.Elect();
    if (away == leader) continue;
    LeaveBehind(harness, away);
    harness.HoldSnapshots(away);
    harness.Heal();
    harness.Advance(500);
    for (int i = 0; i < 50 && harness.member(away).IsServing(); ++i) {
      harness.Advance(100);
    }
    ASSERT_FALSE(harness.member(away).IsServing());
    harness.Advance(5'000);  // it takes in what else there is
    ASSERT_TRUE(
        harness.member(leader).TransferLeadership({uint64_t(away)}).ok());
    harness.Advance(15'000);
    EXPECT_NE(harness.Leader(), 0);
    EXPECT_NE(harness.Leader(), away);
  }
}

// They must not hand leadership to each other for ever.
TEST(Install, NorDoTwoWhoStillLoadTheState) {
  Harness harness(5, SmallOptions());
  if (harness.Elect() != 3) {
    ASSERT_TRUE(harness.member(harness.Leader()).TransferLeadership({3}).ok());
    harness.Advance(3'000);
  }
  ASSERT_EQ(harness.Leader(), 3);
  harness.Isolate(1);
  LeaveBehind(harness, 2);
  harness.HoldSnapshots(1);
  harness.HoldSnapshots(2);
  harness.Heal();
  harness.Advance(10'000);
  ASSERT_FALSE(harness.member(1).IsServing());
  ASSERT_FALSE(harness.member(2).IsServing());
  ASSERT_TRUE(harness.member(3).TransferLeadership({1}).ok());
  harness.Advance(15'000);
  EXPECT_GE(harness.Leader(), 3);
}

// Its write was applied by the others while the member was away: the answer is
// in the snapshot.
TEST_F(InstallAtAFollower, AnswersTheWritesThatItContains) {
  const ConnectionId client = harness.Open(away, 600'000);
  // What it sends arrives; what it is told is lost.
  harness.drop = [&](const consensus::Envelope& envelope) {
    return envelope.to.value == static_cast<uint64_t>(away) &&
           std::holds_alternative<consensus::Proposals>(envelope.message);
  };
  const int64_t write = harness.Write(client, 1, CreateOf("/mine"));
  const ConnectionId call =
      harness.Call(away, WriteRequest{0, 0, CreateOf("/call")});
  harness.Submit(client, AddWatch{"/w", tree::WatchKind::kData, {}});
  harness.Settle();
  Hello hello;
  hello.password = "0123456789abcdef";
  hello.timeout_ms = 600'000;
  const ConnectionId opening = harness.Connect(away, hello);
  EXPECT_TRUE(harness.Replies(client).empty());
  LeaveBehind(harness, away);
  harness.drop = nullptr;
  harness.Heal();
  harness.Advance(3'000);
  ASSERT_EQ(harness.member(away).counters().snapshots_installed, 1u);
  EXPECT_TRUE(harness.ReplyTo(client, write).status.ok());
  EXPECT_EQ(ErrorKindOf(harness.LastReply(call).status),
            ErrorKind::kUnknownOutcome);
  EXPECT_TRUE(harness.WelcomeOf(opening).has_value());
  harness.Write(client, 2, CreateOf("/next"));
  harness.Settle();
  EXPECT_TRUE(harness.LastReply(client).status.ok());
}

// What stands between writes that the snapshot contains can be answered neither
// from the old state nor from the new one.
TEST_F(InstallAtAFollower, DoesNotShowAReadTheWritesBehindIt) {
  const ConnectionId client = harness.Open(away, 600'000);
  harness.drop = [&](const consensus::Envelope& envelope) {
    return (envelope.to.value == static_cast<uint64_t>(away) &&
            std::holds_alternative<consensus::Proposals>(envelope.message)) ||
           std::holds_alternative<consensus::ReadRequest>(envelope.message);
  };
  const int64_t local = harness.Read(client, Exists{"/1"}, true);
  const int64_t first = harness.Read(client, Exists{"/1"});
  harness.Write(client, 1, CreateOf("/1"));
  const int64_t second = harness.Read(client, Exists{"/2"}, true);
  const int64_t watch =
      harness.Submit(client, AddWatch{"/2", tree::WatchKind::kData, {}});
  harness.Write(client, 2, CreateOf("/2"));
  const int64_t third = harness.Read(client, Exists{"/2"}, true);
  const int64_t fourth = harness.Read(client, Exists{"/2"});
  harness.Settle();
  LeaveBehind(harness, away);
  harness.drop = nullptr;
  harness.Heal();
  harness.Advance(3'000);
  ASSERT_EQ(harness.member(away).counters().snapshots_installed, 1u);
  EXPECT_EQ(tree::ErrorCodeOf(harness.ReplyTo(client, local).status),
            tree::ErrorCode::kNoNode);
  for (const int64_t tag : {first, second, watch}) {
    EXPECT_TRUE(harness.ReplyTo(client, tag).not_taken);
  }
  EXPECT_TRUE(harness.ReplyTo(client, third).status.ok());
  EXPECT_TRUE(harness.ReplyTo(client, fourth).status.ok());
  EXPECT_EQ(harness.Replies(client).size(), 8u);
}

TEST_F(InstallAtAFollower, TellsWatchesOfAGap) {
  const ConnectionId client = harness.Open(away, 600'000);
  harness.Submit(client, AddWatch{"/n3", tree::WatchKind::kData, {}});
  harness.Submit(client, AddWatch{"/", tree::WatchKind::kRecursive, {}});
  harness.Settle();
  LeaveBehind(harness, away);
  harness.Heal();
  harness.Advance(3'000);
  const std::vector<WatchEvent> events = harness.Events(client);
  ASSERT_GE(events.size(), 2u);
  for (size_t i = 0; i < events.size(); ++i) EXPECT_EQ(events[i].gap, i < 2);
  EXPECT_EQ(harness.member(away).counters().watches, 1u);
}

TEST_F(InstallAtAFollower, EndsSessionsThatAreGone) {
  const ConnectionId client = harness.Open(away, 600'000);
  harness.Isolate(away);
  const ConnectionId again = harness.Resume(leader, client);
  harness.Write(again, 1, tree::CloseSessionRequest());
  harness.Settle();
  LeaveBehind(harness, away);
  harness.Heal();
  harness.Advance(3'000);
  ASSERT_TRUE(harness.GoodbyeOf(client).has_value());
  EXPECT_EQ(tree::ErrorCodeOf(*harness.GoodbyeOf(client)),
            tree::ErrorCode::kSessionExpired);
}

// A client whose Welcome was lost comes again, with its password alone, to a
// member that never saw the session being opened.
TEST_F(InstallAtAFollower, BringsThePasswordsOfSessions) {
  const ConnectionId client = LeaveBehind(harness, away);
  harness.Heal();
  harness.Advance(2'000);
  ASSERT_EQ(harness.member(away).counters().snapshots_installed, 1u);
  Hello hello;
  hello.password = harness.PasswordOf(client);
  const ConnectionId again = harness.Connect(away, hello);
  harness.Advance(200);
  ASSERT_TRUE(harness.WelcomeOf(again).has_value());
  EXPECT_EQ(harness.SessionOf(again), harness.SessionOf(client));
}

TEST(Snapshots, BringThePasswordsOfSessionsBack) {
  Harness harness(1, SmallOptions());
  const int member = harness.Elect();
  const ConnectionId client = harness.Open(member);
  Fill(harness, client, 1, 200);
  ASSERT_GE(harness.member(member).counters().snapshots_taken, 1u);
  harness.Crash(member);
  harness.Restart(member);
  harness.Elect();
  Hello hello;
  hello.password = harness.PasswordOf(client);
  const ConnectionId again = harness.Connect(member, hello);
  harness.Advance(200);
  ASSERT_TRUE(harness.WelcomeOf(again).has_value());
  EXPECT_EQ(harness.SessionOf(again), harness.SessionOf(client));
}

TEST_F(InstallAtAFollower, AbandonsTheMembersOwnSnapshot) {
  harness.HoldSnapshots(away);
  ASSERT_TRUE(harness.member(away).TakeSnapshot().ok());
  harness.Settle();
  LeaveBehind(harness, away);
  harness.Heal();
  harness.Advance(3'000);
  harness.LetSnapshotsGo(away);
  harness.Advance(1'000);
  EXPECT_EQ(harness.member(away).counters().snapshots_installed, 1u);
  EXPECT_FALSE(harness.disk(away).IsWriting());
  EXPECT_EQ(harness.member(away).state().digest(),
            harness.member(harness.Leader()).state().digest());
}

TEST(Install, OfALargeSnapshotFreesTheOldStateFirst) {
  Options options = SmallOptions();
  options.max_snapshot_beside_state_bytes = 100;
  options.read_only_mode = true;
  Harness harness(3, options);
  const int leader = harness.Elect();
  const int away = harness.Follower();
  const ConnectionId client = harness.Open(away, 600'000);
  LeaveBehind(harness, away);
  harness.HoldSnapshots(away);
  harness.Heal();
  harness.Advance(1'000);
  const Replica& member = harness.member(away);
  EXPECT_TRUE(member.state().applied().IsNone());
  EXPECT_EQ(member.counters().connections, 0u);

  // Not even a member without a quorum serves the empty tree.
  harness.Isolate(away);
  harness.Advance(5'000);
  EXPECT_FALSE(member.IsReadOnly());
  EXPECT_FALSE(member.IsServing());

  harness.Heal();
  harness.LetSnapshotsGo(away);
  harness.Advance(2'000);
  EXPECT_EQ(member.state().digest(), harness.member(leader).state().digest());
  EXPECT_TRUE(harness.WelcomeOf(harness.Resume(away, client)).has_value());
}

TEST(Install, BringsANewcomerIn) {
  Harness harness(1, SmallOptions());
  harness.Elect();
  const ConnectionId client = harness.Open(1, 600'000);
  Fill(harness, client, 1, 150);
  harness.Join(2);
  harness.Advance(3'000);
  EXPECT_EQ(harness.member(2).core().RoleName(), "learner");
  EXPECT_EQ(harness.member(2).counters().snapshots_installed, 1u);
  const ConnectionId there = harness.Open(2);
  harness.Write(there, 1, CreateOf("/through-the-learner"));
  harness.Settle();
  EXPECT_TRUE(harness.LastReply(there).status.ok());
}

TEST(Install, ASnapshotFromBeforeItsAdmissionDoesNotMakeANewcomerReady) {
  Harness harness(1, SmallOptions());
  harness.Elect();
  Fill(harness, harness.Open(1, 600'000), 1, 20);
  ASSERT_TRUE(harness.member(1).TakeSnapshot().ok());
  harness.Advance(1'000);
  harness.drop = [](const consensus::Envelope& envelope) {
    return std::holds_alternative<consensus::Proposals>(envelope.message);
  };
  harness.Join(2);
  harness.Advance(500);
  const Replica& newcomer = harness.member(2);
  ASSERT_EQ(newcomer.counters().snapshots_installed, 1u);
  ASSERT_EQ(newcomer.Impairment(), "");
  EXPECT_FALSE(newcomer.IsServing());

  harness.drop = nullptr;
  harness.Advance(500);
  EXPECT_TRUE(newcomer.IsServing());
}

TEST(Digests, ThatDifferStopTheMember) {
  Harness harness(3);
  const int leader = harness.Elect();
  const int follower = harness.Follower();
  const ConnectionId client = harness.Open(follower);
  const ConnectionId call =
      harness.Call(follower, ReadRequest{false, GetData{"/"}});
  const consensus::Zxid marked(harness.member(leader).core().epoch(), 0);
  ASSERT_TRUE(DigestLog::IsMarked(marked));
  PeerEnvelope envelope;
  envelope.ensemble = harness.WelcomeOf(client)->ensemble;
  envelope.from = harness.member(leader).core().key();
  envelope.to = harness.member(follower).core().key().id;
  envelope.message = StateDigest{marked, 12345};
  PeerEnvelope foreign = envelope;
  foreign.ensemble = {9, 9};
  harness.member(follower).Step(foreign);  // rule 1
  EXPECT_TRUE(harness.member(follower).stop_reason().ok());
  harness.member(follower).Step(envelope);
  harness.Settle();
  const absl::Status why = harness.member(follower).stop_reason();
  EXPECT_TRUE(absl::IsDataLoss(why)) << why;
  EXPECT_NE(why.message().find("0000000000003039"), std::string::npos);
  EXPECT_EQ(ErrorKindOf(*harness.GoodbyeOf(client)), ErrorKind::kStopped);
  EXPECT_EQ(ErrorKindOf(harness.LastReply(call).status), ErrorKind::kStopped);
  EXPECT_TRUE(harness.member(follower).core().IsStopped());
}

TEST(Digests, AgreeAmongMembers) {
  Harness harness(3);
  const int leader = harness.Elect();
  const ConnectionId client = harness.Open(leader);
  int told = 0;
  harness.drop_peer = [&](const PeerEnvelope& envelope) {
    if (std::holds_alternative<StateDigest>(envelope.message)) ++told;
    return false;
  };
  Fill(harness, client, 1, 600);
  harness.Advance(3'000);
  EXPECT_GE(told, 2);
  for (int id = 1; id <= 3; ++id) {
    EXPECT_TRUE(harness.member(id).stop_reason().ok());
  }
}

}  // namespace
}  // namespace quorate::replica
