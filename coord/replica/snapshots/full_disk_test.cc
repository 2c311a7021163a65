// Which files a member gives up while its disk is full.

#include <cerrno>
#include <cstdint>
#include <variant>

#include "coord/base/zxid.h"
#include "coord/consensus/state/compaction.h"
#include "coord/consensus/state/message.h"
#include "coord/replica/options.h"
#include "coord/replica/replica.h"
#include "coord/replica/testing/harness.h"
#include "coord/runtime/storage_error.h"
#include "gtest/gtest.h"

namespace quorate::replica {
namespace {

// The only voter sends an old snapshot to a learner that receives nothing.
class FullDiskTest : public testing::Test {
 protected:
  static Options TightOptions() {
    Options options;
    options.snapshot_log_bytes = 8 << 10;
    options.core.retained_log_bytes = 1 << 10;
    return options;
  }

  void SetUp() override {
    Write();
    harness_.drop = [](const consensus::Envelope& envelope) {
      return std::holds_alternative<consensus::SnapshotChunk>(envelope.message);
    };
    harness_.Join(2);
    harness_.Advance(1'000);
    const auto in_use = consensus::SnapshotsInUse(leader().core());
    ASSERT_EQ(in_use.size(), 1U);
    sent_ = *in_use.begin();
    Write();
    ASSERT_GT(Newest(), sent_);
  }

  // Enough for at least one snapshot.
  void Write() {
    Fill(harness_, client_, written_ + 1, 100);
    written_ += 100;
  }
  void EndTransfer() {
    harness_.Crash(2);
    harness_.Advance(4'000);
  }
  Replica& leader() { return harness_.member(1); }
  MemoryDisk& disk() { return harness_.disk(1); }
  consensus::Zxid Newest() { return leader().core().snapshot()->zxid; }
  consensus::Zxid LogBase() { return disk().Recover().durable.log_base; }

  Harness harness_{1, TightOptions()};
  const ConnectionId client_ = harness_.Open(harness_.Elect(), 600'000);
  int64_t written_ = 0;
  consensus::Zxid sent_;
};

TEST_F(FullDiskTest, KeepsTheFilesOfATransferUntilItEnds) {
  leader().SetDiskFull(true);
  harness_.Advance(5'000);
  EXPECT_TRUE(disk().HasSnapshot(sent_));
  EXPECT_LE(LogBase(), sent_);
  EndTransfer();
  EXPECT_EQ(disk().num_snapshots(), 1U);
  EXPECT_EQ(LogBase(), Newest());
}

TEST_F(FullDiskTest, GivesThemUpAfterARestart) {
  harness_.Crash(2);
  harness_.Crash(1);
  harness_.Restart(1);
  harness_.HoldSnapshots(1);
  leader().SetDiskFull(true);
  harness_.Advance(1'000);
  EXPECT_EQ(disk().num_snapshots(), 1U);
  EXPECT_EQ(LogBase(), Newest());
}

TEST_F(FullDiskTest, ADiskWithRoomKeepsThemUntilTheNextSnapshot) {
  EndTransfer();
  EXPECT_TRUE(disk().HasSnapshot(sent_));
  EXPECT_LE(LogBase(), sent_);
}

TEST_F(FullDiskTest, KeepsTheSnapshotOfEveryRunningBackup) {
  leader().BeginSave(sent_);
  leader().BeginSave(Newest());
  leader().SetDiskFull(true);
  EndTransfer();
  EXPECT_TRUE(disk().HasSnapshot(sent_));
  EXPECT_EQ(LogBase(), Newest());
  leader().EndSave(sent_);
  harness_.Settle();
  EXPECT_EQ(disk().num_snapshots(), 1U);
}

TEST_F(FullDiskTest, MakesRoomForASnapshotAndTriesItAgainSoon) {
  harness_.HoldSnapshots(1);
  Write();
  leader().SnapshotFailed(storage::SystemError("pwrite", "snapshot", ENOSPC));
  harness_.FailSnapshots(1, true);
  harness_.LetSnapshotsGo(1);
  disk().Abandon();
  harness_.FailSnapshots(1, false);
  const uint64_t taken = leader().counters().snapshots_taken;
  harness_.Advance(2'000);
  EXPECT_EQ(leader().counters().snapshots_taken, taken + 1);
}

TEST_F(FullDiskTest, AsksAHungDiskOnlyOnce) {
  EndTransfer();
  harness_.HoldDisk(1);
  leader().SetDiskFull(true);
  harness_.Advance(10'000);
  int compactions = 0;
  for (const Job& job : harness_.jobs(1)) {
    if (std::holds_alternative<Compact>(job)) ++compactions;
  }
  EXPECT_EQ(compactions, 1);
}

}  // namespace
}  // namespace quorate::replica
