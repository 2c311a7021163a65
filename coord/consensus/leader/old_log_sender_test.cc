#include "coord/consensus/leader/old_log_sender.h"

#include <cstdint>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "coord/base/bytes.h"
#include "coord/consensus/state/compaction.h"
#include "coord/consensus/testing/test_core.h"
#include "gtest/gtest.h"

namespace quorate::consensus {
namespace {

// Member 2 has missed 100 records, which the leader no longer has in memory.
class OldLogSenderTest : public testing::Test {
 protected:
  static Options ReadingOptions() {
    Options options = OptionsOf(1);
    options.retained_log_bytes = 0;
    options.max_batch_bytes = Record::kOverheadBytes + 1;
    options.driver_reads_log = true;
    return options;
  }

  void SetUp() override {
    Lead(core_);
    for (int i = 0; i < 100; ++i)
      ASSERT_TRUE(core_.Propose(MakeBytes("x")).ok());
    Settle(core_);
    core_.Step(From(3, 1, kEnsemble, Ack{1, core_.state().log().last()}));
    Settle(core_);
    TakeSnapshot(core_);
    ASSERT_EQ(core_.state().log().base(), Zxid(1, 100));
  }

  void Returns(Zxid last) {
    core_.Tick(100);
    const uint64_t ask = LastAsk(Settle(core_), {2});
    core_.Step(From(
        2, 1, kEnsemble,
        HistoryReply{
            1, ask, kFoundingZxid, last, {{last.epoch(), 0, last.counter()}}}));
  }

  // Answers each read with one record. Returns the last that member 2 is sent.
  Zxid ServeReads() {
    Zxid sent;
    for (bool asks = true; asks;) {
      const Output output = core_.TakeOutput();
      for (const Envelope& envelope : output.messages) {
        const auto* proposals = std::get_if<Proposals>(&envelope.message);
        if (proposals != nullptr && envelope.to == MemberId{2} &&
            !proposals->records.empty()) {
          sent = proposals->records.back().zxid;
        }
      }
      for (const LogRead& read : output.log_reads) {
        core_.LogWasRead(read, {{read.after.Next(), RecordKind::kTxn,
                                 MakeBytes("x"), nullptr}});
      }
      asks = !output.log_reads.empty();
    }
    return sent;
  }

  Progress::State StateOfPeer() const {
    return std::get<Leader>(core_.state().role()).peers.at({2}).state;
  }

  Core core_{ReadingOptions(), MemberDisk(1, 3), 1};
};

TEST_F(OldLogSenderTest, SendsWhatWasMissedNoFasterThanItIsAcknowledged) {
  Returns(Zxid(1, 10));
  Zxid sent = ServeReads();
  EXPECT_EQ(sent, Zxid(1, 11));
  for (int round = 0; round < 10 && sent < Zxid(1, 100); ++round) {
    core_.Step(From(2, 1, kEnsemble, Ack{1, sent}));
    sent = ServeReads();
  }
  EXPECT_EQ(sent, Zxid(1, 100));
  EXPECT_EQ(StateOfPeer(), Progress::State::kStreaming);
  EXPECT_TRUE(SnapshotsInUse(core_.state()).empty());
}

TEST_F(OldLogSenderTest, SendsALostBatchAgain) {
  Returns(Zxid(1, 10));
  ASSERT_EQ(ServeReads(), Zxid(1, 11));
  core_.Tick(100);
  core_.Step(
      From(2, 1, kEnsemble,
           HeartbeatAck{1, 0, core_.state().now_ms(), Zxid(), Zxid(), 0}));
  Returns(Zxid(1, 10));
  EXPECT_EQ(ServeReads(), Zxid(1, 11));
}

TEST_F(OldLogSenderTest, SendsASnapshotIfTheDiskCannotHelp) {
  Returns(Zxid(1, 10));
  const Output output = core_.TakeOutput();
  ASSERT_EQ(output.log_reads.size(), 1u);
  core_.LogWasRead(output.log_reads[0], {});
  EXPECT_EQ(StateOfPeer(), Progress::State::kSnapshotting);
}

TEST_F(OldLogSenderTest, UsesTheOldLogOnlyWhileTheFollowerAdvances) {
  const auto wait_while_it_answers = [&](int64_t ms) {
    for (; ms > 0; ms -= 100) {
      core_.Tick(100);
      for (const uint64_t id : {2U, 3U}) {
        core_.Step(
            From(id, 1, kEnsemble, HeartbeatAck{1, 0, 0, Zxid(), Zxid(), 0}));
      }
      Settle(core_);
    }
  };
  EXPECT_FALSE(IsOldLogInUse(core_.state()));
  Returns(Zxid(1, 10));
  for (int round = 0; round < 2; ++round) {
    const Zxid sent = ServeReads();
    wait_while_it_answers(15'000);
    EXPECT_TRUE(IsOldLogInUse(core_.state()));
    core_.Step(From(2, 1, kEnsemble, Ack{1, sent}));
  }
  wait_while_it_answers(6'000);
  EXPECT_EQ(StateOfPeer(), Progress::State::kSendingOldLog);
  EXPECT_FALSE(IsOldLogInUse(core_.state()));
}

// The log in memory begins long after the snapshot, and member 2 is empty.
class OlderSnapshotTest : public OldLogSenderTest {
 protected:
  void SetUp() override {
    OldLogSenderTest::SetUp();
    for (int i = 0; i < 100; ++i) {
      ASSERT_TRUE(core_.Propose(MakeBytes("x")).ok());
      Settle(core_);
      core_.Step(From(3, 1, kEnsemble, Ack{1, core_.state().log().last()}));
      core_.Tick(100);
      Settle(core_);
    }
    ASSERT_GT(core_.state().log().base(), kSnapshot);
    core_.Tick(100);
    const uint64_t ask = LastAsk(Settle(core_), {2});
    core_.Step(From(2, 1, kEnsemble, HistoryReply{1, ask, Zxid(), Zxid(), {}}));
  }

  void InstallSnapshot() {
    core_.Tick(100);
    Settle(core_);
    ASSERT_EQ(SnapshotsInUse(core_.state()), std::set{kSnapshot});
    ASSERT_FALSE(NeedsSnapshot(core_.state()));
    core_.Step(
        From(2, 1, kEnsemble,
             SnapshotAck{1, kSnapshot, core_.state().snapshot()->size_bytes}));
    ASSERT_TRUE(IsOldLogInUse(core_.state()));
    const uint64_t ask = LastAsk(Settle(core_), {2});
    core_.Step(
        From(2, 1, kEnsemble, HistoryReply{1, ask, kSnapshot, kSnapshot, {}}));
  }

  static constexpr Zxid kSnapshot{1, 100};
};

TEST_F(OlderSnapshotTest, IsSentAtOnceAndContinuedFromTheDisk) {
  InstallSnapshot();
  Zxid sent = ServeReads();
  EXPECT_EQ(sent, kSnapshot.Next());
  for (int round = 0; round < 10 && sent < core_.state().log().last();
       ++round) {
    core_.Step(From(2, 1, kEnsemble, Ack{1, sent}));
    sent = ServeReads();
  }
  EXPECT_EQ(sent, core_.state().log().last());
}

TEST_F(OlderSnapshotTest, IsFollowedByANewOneIfTheDiskCannotHelp) {
  InstallSnapshot();
  const Output output = core_.TakeOutput();
  ASSERT_EQ(output.log_reads.size(), 1u);
  core_.LogWasRead(output.log_reads[0], {});
  EXPECT_TRUE(SnapshotsInUse(core_.state()).empty());
  ASSERT_TRUE(NeedsSnapshot(core_.state()));
  TakeSnapshot(core_);
  core_.Tick(100);
  EXPECT_EQ(SnapshotsInUse(core_.state()),
            std::set{core_.state().log().last()});
}

}  // namespace
}  // namespace quorate::consensus
