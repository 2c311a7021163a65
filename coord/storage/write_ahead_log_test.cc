#include "coord/storage/write_ahead_log.h"

#include <cerrno>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "coord/base/bytes.h"
#include "coord/base/seeded_random.h"
#include "coord/base/zxid.h"
#include "coord/runtime/file_system.h"
#include "coord/runtime/storage_error.h"
#include "coord/storage/log_format.h"
#include "coord/storage/log_record.h"
#include "coord/storage/log_replay.h"
#include "coord/storage/member_storage.h"
#include "coord/storage/owner.h"
#include "coord/storage/testing/fault_file_system.h"
#include "gtest/gtest.h"
#include "tests/support/test_seed.h"

namespace quorate::storage {
namespace {

using consensus::Zxid;

constexpr Owner kOwner{.ensemble = {.high = 1, .low = 2},
                       .member = {.id = {3}, .incarnation = {4}}};

class WriteAheadLogTest : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_TRUE(disk_.CreateDirectory("d").ok());
    BeginAnew(8192);
  }

  void BeginAnew(uint64_t segment_bytes) {
    log_.reset();
    const auto names = disk_.List("d");
    for (const std::string& name : *names) {
      ASSERT_TRUE(disk_.Remove("d/" + name).ok());
    }
    options_.segment_bytes = segment_bytes;
    ASSERT_TRUE(WriteAheadLog::Create(disk_, "d", kOwner, options_).ok());
    Reopen();
  }
  void Reopen() {
    log_.reset();
    absl::StatusOr<ReplayedLog> replayed = ReplayLog(disk_, "d");
    ASSERT_TRUE(replayed.ok()) << replayed.status();
    auto opened = WriteAheadLog::Open(disk_, "d", kOwner, options_, *replayed);
    ASSERT_TRUE(opened.ok()) << opened.status();
    log_ = *std::move(opened);
    replayed_ = *std::move(replayed);
  }

  absl::Status Stage(Zxid from, uint32_t count, size_t payload_bytes = 100) {
    std::vector<LogRecord> records;
    for (uint32_t i = 0; i < count; ++i) {
      records.push_back(
          {.zxid = Zxid(from.epoch(), from.counter() + i),
           .kind = 1,
           .payload = MakeBytes(std::string(payload_bytes, 'r'))});
    }
    LogChange change;
    change.append = records;
    return log_->Stage(change);
  }
  absl::Status Truncate(Zxid zxid) {
    LogChange change;
    change.truncate_after = zxid;
    return log_->Stage(change);
  }
  absl::Status Append(Zxid from, uint32_t count) {
    absl::Status s = Stage(from, count);
    return s.ok() ? log_->Sync() : s;
  }
  absl::Status DropUpTo(Zxid zxid) {
    const auto files = log_->GiveUp(zxid);
    if (!files.ok()) return files.status();
    for (const std::string& file : *files) {
      if (absl::Status s = disk_.Remove(file); !s.ok()) return s;
    }
    return disk_.SyncDirectory("d");
  }
  size_t SegmentCount() { return SegmentNumbers(*disk_.List("d")).size(); }

  FaultFileSystem disk_{1};
  LogOptions options_;
  std::unique_ptr<WriteAheadLog> log_;
  ReplayedLog replayed_;
};

TEST_F(WriteAheadLogTest, ManyBatchesShareOneSync) {
  const uint64_t before = disk_.syncs();
  for (uint32_t i = 1; i <= 20; ++i) ASSERT_TRUE(Stage(Zxid(1, i), 1).ok());
  EXPECT_TRUE(log_->HasStaged());
  ASSERT_TRUE(log_->Sync().ok());
  EXPECT_EQ(disk_.syncs(), before + 1);
  ASSERT_TRUE(log_->Sync().ok());
  EXPECT_EQ(disk_.syncs(), before + 1) << "there was nothing to make durable";
  Reopen();
  EXPECT_EQ(replayed_.records.size(), 20u);
}

TEST_F(WriteAheadLogTest, TruncationAndAppendShareOneSync) {
  ASSERT_TRUE(Append(Zxid(1, 1), 5).ok());
  const uint64_t before = disk_.syncs();
  ASSERT_TRUE(Truncate(Zxid(1, 2)).ok());
  ASSERT_TRUE(Append(Zxid(2, 0), 2).ok());
  EXPECT_EQ(disk_.syncs(), before + 1);
  Reopen();
  ASSERT_EQ(replayed_.records.size(), 4u);
  EXPECT_EQ(replayed_.records[1].zxid, Zxid(1, 2));
  EXPECT_EQ(replayed_.records[2].zxid, Zxid(2, 0));
}

TEST_F(WriteAheadLogTest, TruncationReachesIntoEarlierSegments) {
  for (uint32_t i = 0; i < 20; ++i) {
    ASSERT_TRUE(Append(Zxid(1, 1 + 5 * i), 5).ok());
  }
  EXPECT_GE(SegmentCount(), 2u);
  ASSERT_TRUE(Truncate(Zxid(1, 3)).ok());
  ASSERT_TRUE(log_->Sync().ok());
  EXPECT_EQ(log_->last(), Zxid(1, 3));
  Reopen();
  EXPECT_EQ(replayed_.records.size(), 3u);
  ASSERT_TRUE(Append(Zxid(1, 4), 1).ok());
  Reopen();
  EXPECT_EQ(log_->last(), Zxid(1, 4));
}

TEST_F(WriteAheadLogTest, DroppingAfterATruncationKnowsWhereTheLogBegins) {
  for (const bool reopened : {false, true}) {
    const uint32_t epoch = reopened ? 4 : 1;
    for (uint32_t i = 0; i < 20; ++i) {
      ASSERT_TRUE(Append(Zxid(epoch, 1 + 5 * i), 5).ok());
    }
    ASSERT_TRUE(Truncate(Zxid(epoch, 3)).ok());
    ASSERT_TRUE(Append(Zxid(epoch + 1, 0), 1).ok());
    if (reopened) Reopen();
    ASSERT_TRUE(DropUpTo(Zxid(9, 9)).ok());
    EXPECT_EQ(log_->base(), Zxid(epoch, 3));
    const Zxid last = log_->last();
    Reopen();
    EXPECT_EQ(replayed_.base, Zxid(epoch, 3));
    EXPECT_EQ(replayed_.last(), last);
  }
}

TEST_F(WriteAheadLogTest, TruncationBetweenRecordsEndsWithTheOneBefore) {
  ASSERT_TRUE(Append(Zxid(1, 1), 2).ok());
  ASSERT_TRUE(Append(Zxid(2, 0), 2).ok());
  ASSERT_TRUE(Truncate(Zxid(1, 9)).ok());
  EXPECT_EQ(log_->last(), Zxid(1, 2));
  ASSERT_TRUE(Truncate(Zxid(5, 0)).ok()) << "there is nothing above";
  ASSERT_TRUE(log_->Sync().ok());
  Reopen();
  EXPECT_EQ(replayed_.records.size(), 2u);
}

TEST_F(WriteAheadLogTest, MisuseIsRefusedAndChangesNothing) {
  ASSERT_TRUE(Append(Zxid(1, 5), 2).ok());
  const auto kind = [](const absl::Status& status) {
    return StorageErrorOf(status).kind;
  };
  EXPECT_EQ(kind(Stage(Zxid(1, 6), 1)), StorageErrorKind::kMisuse);
  EXPECT_EQ(kind(Stage(Zxid(2, 0), 1, 8000)), StorageErrorKind::kMisuse);
  EXPECT_FALSE(log_->HasStaged());
  EXPECT_TRUE(Append(Zxid(1, 7), 1).ok());
}

TEST_F(WriteAheadLogTest, DropsOnlyWholeSegmentsThatAreNotNeeded) {
  for (uint32_t i = 0; i < 30; ++i) {
    ASSERT_TRUE(Append(Zxid(1, 1 + 5 * i), 5).ok());
  }
  const size_t segments = SegmentCount();
  ASSERT_GE(segments, 3u);
  ASSERT_TRUE(DropUpTo(Zxid(1, 1)).ok());
  EXPECT_EQ(SegmentCount(), segments);
  ASSERT_TRUE(DropUpTo(Zxid(1, 100)).ok());
  EXPECT_LT(SegmentCount(), segments);
  EXPECT_GT(log_->base(), Zxid());
  EXPECT_LE(log_->base(), Zxid(1, 100));
  const Zxid base = log_->base();
  Reopen();
  EXPECT_EQ(replayed_.base, base);
  EXPECT_EQ(replayed_.records.front().zxid, base.Next());
  EXPECT_EQ(replayed_.records.size(), 150 - base.counter());
  ASSERT_TRUE(DropUpTo(Zxid(9, 9)).ok());
  EXPECT_EQ(SegmentCount(), 1u) << "the one in use stays";
}

TEST_F(WriteAheadLogTest, APreparedSegmentIsTakenWithoutFilling) {
  while (!log_->spare().IsPrepared()) {
    ASSERT_TRUE(log_->spare().Prepare(1000).ok());
  }
  const uint64_t calls = disk_.calls();
  ASSERT_TRUE(log_->spare().Prepare(1000).ok());
  EXPECT_EQ(disk_.calls(), calls);
  ASSERT_TRUE(Stage(Zxid(1, 1), 1, 5000).ok());
  ASSERT_TRUE(log_->Sync().ok());
  const uint64_t syncs = disk_.syncs();
  ASSERT_TRUE(Stage(Zxid(1, 2), 1, 5000).ok());
  EXPECT_EQ(SegmentCount(), 2u);
  EXPECT_EQ(disk_.syncs(), syncs + 2) << "header and seal";
}

TEST_F(WriteAheadLogTest, ADeletedSpareOrKeptFileIsReplaced) {
  uint32_t next = 1;
  const auto begin_segment = [&] {
    const size_t segments = SegmentCount();
    while (SegmentCount() == segments) {
      ASSERT_EQ(Append(Zxid(1, next++), 1), absl::OkStatus());
    }
  };
  ASSERT_TRUE(log_->spare().Prepare(1 << 20).ok());
  ASSERT_TRUE(disk_.Remove("d/spare.tmp").ok());
  ASSERT_NO_FATAL_FAILURE(begin_segment());

  ASSERT_TRUE(log_->spare().Keep(log_->GiveUp(log_->last())->at(0)).value());
  ASSERT_TRUE(disk_.Remove("d/kept.tmp").ok());
  ASSERT_NO_FATAL_FAILURE(begin_segment());

  disk_.Crash(CrashLoss::kEverything);
  ASSERT_NO_FATAL_FAILURE(Reopen());
  EXPECT_EQ(log_->last(), Zxid(1, next - 1));
}

TEST_F(WriteAheadLogTest, ASegmentThatWasGivenUpIsUsedAgain) {
  uint32_t next = 1;
  const auto fill = [&] {
    const size_t segments = SegmentCount();
    while (SegmentCount() == segments) {
      ASSERT_TRUE(Append(Zxid(1, next), 1 + next % 7).ok());
      next += 1 + next % 7;
    }
  };
  fill();
  for (int round = 0; round < 10; ++round) {
    const auto files = log_->GiveUp(log_->last());
    ASSERT_TRUE(files.ok());
    ASSERT_EQ(files->size(), 1u);
    const absl::StatusOr<bool> kept = log_->spare().Keep(files->front());
    ASSERT_TRUE(kept.ok() && *kept) << kept.status();
    EXPECT_EQ(SegmentCount(), 1u);
    const uint64_t calls = disk_.calls();
    ASSERT_TRUE(log_->spare().Prepare(1 << 20).ok());
    EXPECT_TRUE(log_->spare().IsPrepared());
    EXPECT_LE(disk_.calls(), calls + 2) << "nothing is written";
    fill();
    const Zxid last = log_->last();
    disk_.Crash(CrashLoss::kEverything);
    Reopen();
    ASSERT_EQ(log_->last(), last);
    EXPECT_EQ(replayed_.segments.back().end.torn_sectors, 0u);
  }
}

// What was lost where in a file that is used for the third time?
TEST_F(WriteAheadLogTest, FilesThatAreUsedAgainSurviveCrashes) {
  constexpr CrashLoss kLosses[] = {CrashLoss::kNothing, CrashLoss::kEverything,
                                   CrashLoss::kPrefix, CrashLoss::kAnySectors};
  SeededRandom random(TestSeed());
  int kept = 0;
  for (int i = 0; i < 60'000; ++i) {
    const Zxid acknowledged = log_->last();
    if (random.Below(8) == 0) {
      disk_.CrashAt(disk_.calls() + 1 + random.Below(20));
    }
    // Some leave much of a segment free.
    const size_t size = random.Below(3) == 0 ? 6'000 : random.Below(1'500);
    const Zxid next = acknowledged.IsNone() ? Zxid(1, 0) : acknowledged.Next();
    absl::Status status = Stage(next, 1, size);
    if (status.ok()) status = log_->Sync();
    const bool is_acknowledged = status.ok();
    if (status.ok()) {
      const auto files = log_->GiveUp(next);
      status = files.status();
      for (size_t f = 0; status.ok() && f < files->size(); ++f) {
        const absl::StatusOr<bool> keep = log_->spare().Keep((*files)[f]);
        status = keep.status();
        if (!status.ok()) break;
        kept += *keep ? 1 : 0;
        if (*keep) continue;
        status = disk_.Remove((*files)[f]);
        if (status.ok()) status = disk_.SyncDirectory("d");
      }
    }
    if (status.ok()) continue;
    ASSERT_TRUE(disk_.crashed()) << status;
    log_.reset();
    disk_.Crash(kLosses[random.Below(4)]);
    Reopen();
    ASSERT_NE(log_, nullptr) << "step " << i;
    ASSERT_TRUE(log_->last() == next ||
                (!is_acknowledged && log_->last() == acknowledged))
        << "step " << i;
  }
  EXPECT_GT(kept, 100);
}

TEST_F(WriteAheadLogTest, OtherFilesAreNotUsedAgain) {
  const auto expect_none_kept = [&](Zxid last) {
    const auto files = log_->GiveUp(last);
    ASSERT_TRUE(files.ok());
    ASSERT_FALSE(files->empty());
    for (const std::string& file : *files) {
      EXPECT_FALSE(*log_->spare().Keep(file));
      ASSERT_TRUE(disk_.Remove(file).ok()) << "it is still there";
    }
  };
  disk_.SetContent("d/snapshot", "s");
  EXPECT_FALSE(*log_->spare().Keep("d/snapshot"));
  // An older version's, which is gone on with.
  SegmentHeader header = replayed_.segments.back().header;
  header.version = kOldLogVersion;
  disk_.SetContent(replayed_.segments.back().path,
                   EncodeHeader(header) + std::string(7680, '\0'));
  Reopen();
  ASSERT_TRUE(Stage(Zxid(1, 1), 1, 5000).ok());
  ASSERT_TRUE(Stage(Zxid(1, 2), 1, 5000).ok());
  expect_none_kept(Zxid(1, 1));
  // Of another size.
  ASSERT_TRUE(log_->Sync().ok());
  options_.segment_bytes = 16384;
  Reopen();
  ASSERT_TRUE(Stage(Zxid(1, 3), 1, 5000).ok());
  ASSERT_TRUE(log_->Sync().ok());
  expect_none_kept(Zxid(1, 2));
  EXPECT_EQ(log_->last(), Zxid(1, 3));
}

TEST_F(WriteAheadLogTest, ARefusedRenameLeavesTheFileToBeRemoved) {
  ASSERT_TRUE(Stage(Zxid(1, 1), 1, 5000).ok());
  ASSERT_TRUE(Stage(Zxid(1, 2), 1, 5000).ok());
  const auto files = log_->GiveUp(Zxid(1, 1));
  ASSERT_TRUE(files.ok());
  ASSERT_EQ(files->size(), 1u);
  disk_.FailAt(disk_.calls() + 2, disk_.calls() + 2, ENOSPC);
  const absl::StatusOr<bool> kept = log_->spare().Keep(files->front());
  ASSERT_TRUE(kept.ok()) << kept.status();
  EXPECT_FALSE(*kept);
  EXPECT_TRUE(disk_.Remove(files->front()).ok());
}

TEST_F(WriteAheadLogTest, NoPageHasToBeReadToBeWritten) {
  BeginAnew(1 << 20);
  const uint64_t before = disk_.parted_pages();
  for (uint32_t i = 1; i <= 50; ++i) {
    ASSERT_TRUE(Stage(Zxid(1, i), 1, 100 * i).ok());
    ASSERT_TRUE(log_->Sync().ok());
  }
  EXPECT_EQ(disk_.parted_pages(), before);
}

// All at once, it would hold up the syncs of the log.
TEST_F(WriteAheadLogTest, TheNextSegmentIsFilledInStepWithTheLog) {
  constexpr uint64_t kPiece = 1 << 20;
  BeginAnew(16 * kPiece);

  uint64_t filled = 0;
  for (uint32_t written = 0; written <= 8; ++written) {
    for (; !log_->spare().IsPrepared(); filled += kPiece) {
      ASSERT_TRUE(log_->spare().Prepare(kPiece).ok());
    }
    EXPECT_GE(filled, 2 * written * kPiece);
    EXPECT_LE(filled, 2 * written * kPiece + 5 * kPiece);
    for (uint32_t i = 1; i <= 32; ++i) {
      ASSERT_TRUE(Stage(Zxid(1, 32 * written + i), 1, 32'000).ok());
      ASSERT_TRUE(log_->Sync().ok());
    }
  }
  EXPECT_EQ(filled, options_.segment_bytes);
}

TEST_F(WriteAheadLogTest, LargeRecordsAreNotWrittenTwice) {
  constexpr uint64_t kPiece = 1 << 20;
  constexpr uint32_t kRecords = 40;
  BeginAnew(16 * kPiece);
  const uint64_t before = disk_.written_bytes();
  for (uint32_t i = 1; i <= kRecords; ++i) {
    while (!log_->spare().IsPrepared()) {
      ASSERT_TRUE(log_->spare().Prepare(kPiece / 4).ok());
    }
    ASSERT_TRUE(Stage(Zxid(1, i), 1, kPiece).ok());
    ASSERT_TRUE(log_->Sync().ok());
  }
  EXPECT_LT(disk_.written_bytes() - before, kRecords * kPiece * 3 / 2);
  Reopen();
  EXPECT_EQ(replayed_.records.size(), kRecords);
}

TEST_F(WriteAheadLogTest, ATornTailIsCutAndItsPlaceUsedAgain) {
  int torn = 0;
  for (uint32_t i = 1; i <= 120; ++i) {
    ASSERT_TRUE(Stage(Zxid(1, i), 1, 2000).ok());
    disk_.CrashAt(disk_.calls() + 2);  // the sync after the write
    const absl::Status status = log_->Sync();
    ASSERT_FALSE(status.ok());
    disk_.Crash(CrashLoss::kAnySectors);
    Reopen();
    torn += replayed_.segments.back().end.torn_sectors > 0 ? 1 : 0;
    if (replayed_.last() == Zxid(1, i)) continue;
    ASSERT_EQ(replayed_.last(), i == 1 ? Zxid() : Zxid(1, i - 1));
    ASSERT_TRUE(Stage(Zxid(1, i), 1, 700).ok());
    ASSERT_TRUE(log_->Sync().ok());
  }
  EXPECT_GT(torn, 10);
}

// The remains of a long frame after the start of a short one count as damage.
TEST_F(WriteAheadLogTest, TwoPowerCutsNeverMixTwoTornFrames) {
  for (int round = 0; round < 50; ++round) {
    SCOPED_TRACE(round);
    // An empty log has no last frame, which recovery would sync again.
    BeginAnew(8192);
    for (const uint32_t epoch : {1, 2}) {
      ASSERT_TRUE(Stage(Zxid(epoch, 1), 1, epoch == 1 ? 5000 : 700).ok());
      disk_.CrashAt(disk_.calls() + 1);
      ASSERT_FALSE(log_->Sync().ok());
      disk_.Crash(CrashLoss::kAnySectors);
      ASSERT_NO_FATAL_FAILURE(Reopen());
    }
  }
}

// The system takes for written what a failed sync has not written: the next
// start sees zeros where the disk still has the torn frame.
TEST_F(WriteAheadLogTest, ATornTailIsCutThoughTheFirstCutFailed) {
  int failed_cuts = 0;
  for (uint32_t i = 1; i <= 200; ++i) {
    ASSERT_TRUE(Stage(Zxid(1, i), 1, 2000).ok());
    disk_.CrashAt(disk_.calls() + 2);  // the sync after the write
    ASSERT_FALSE(log_->Sync().ok());
    disk_.Crash(CrashLoss::kAnySectors);
    log_.reset();
    const absl::StatusOr<ReplayedLog> torn = ReplayLog(disk_, "d");
    ASSERT_TRUE(torn.ok()) << torn.status();
    const uint64_t call = disk_.calls() + 1 + i % 8;
    disk_.FailAt(call, call, EIO);
    const bool is_cut =
        WriteAheadLog::Open(disk_, "d", kOwner, options_, *torn).ok();
    if (!is_cut && torn->segments.back().end.torn_sectors > 0) ++failed_cuts;
    disk_.Crash(CrashLoss::kNothing);
    Reopen();
    if (replayed_.last() == Zxid(1, i)) continue;
    ASSERT_TRUE(Append(Zxid(1, i), 1).ok());
    disk_.Crash(CrashLoss::kEverything);
    Reopen();
    ASSERT_EQ(replayed_.last(), Zxid(1, i));
  }
  EXPECT_GT(failed_cuts, 10);
}

TEST_F(WriteAheadLogTest, AZeroedSectorOfTheLastFrameIsDamageOnceSettled) {
  ASSERT_TRUE(Append(Zxid(1, 1), 10).ok());
  const std::string path = "d/log-0000000000000001";
  const std::string before = disk_.Content(path);
  std::string damaged = before;
  damaged.replace(2 * kSectorBytes, kSectorBytes, kSectorBytes, '\0');
  // Nothing tells it from a write that was under way: FORMAT.md, "The limit".
  disk_.SetContent(path, damaged);
  EXPECT_TRUE(ReplayLog(disk_, "d").ok());
  disk_.SetContent(path, before);
  ASSERT_TRUE(log_->Settle().ok());
  damaged = disk_.Content(path);
  damaged.replace(2 * kSectorBytes, kSectorBytes, kSectorBytes, '\0');
  disk_.SetContent(path, damaged);
  EXPECT_EQ(StorageErrorOf(ReplayLog(disk_, "d").status()).kind,
            StorageErrorKind::kDamaged);
}

TEST(WriteAheadLogPageTest, AZeroedPageOfRecordsIsDamageOnceSettled) {
  FaultFileSystem disk(1);
  LogOptions options;
  options.segment_bytes = 8 * kPageBytes;
  ASSERT_TRUE(MemberStorage::Format(disk, "d", {{1}, {2}}, {}, options).ok());
  const auto opened = MemberStorage::Open(disk, "d", options);
  ASSERT_TRUE(opened.ok()) << opened.status();
  Batch batch;
  for (uint32_t i = 1; i <= 10; ++i) {  // the last three are in the second page
    batch.append = {{.zxid = Zxid(1, i), .kind = 1, .payload = MakeBytes("x")}};
    ASSERT_TRUE(opened->storage->Write(batch).ok());
    ASSERT_TRUE(opened->storage->Sync().ok());
  }
  ASSERT_TRUE(opened->storage->Settle().ok());
  const std::string path = "d/log-0000000000000001";
  disk.SetContent(path, disk.Content(path).replace(kPageBytes, kPageBytes,
                                                   kPageBytes, '\0'));
  EXPECT_EQ(StorageErrorOf(ReplayLog(disk, "d").status()).kind,
            StorageErrorKind::kDamaged);
}

TEST_F(WriteAheadLogTest, AForeignOwnerIsRefused) {
  Owner other = kOwner;
  other.ensemble.low = 9;
  const auto opened =
      WriteAheadLog::Open(disk_, "d", other, options_, replayed_);
  EXPECT_EQ(StorageErrorOf(opened.status()).kind, StorageErrorKind::kForeign);
}

TEST_F(WriteAheadLogTest, BadOptionsAreRefused) {
  for (const uint64_t size : {uint64_t{0}, uint64_t{1000}, uint64_t{1} << 40}) {
    options_.segment_bytes = size;
    EXPECT_EQ(
        StorageErrorOf(WriteAheadLog::Create(disk_, "d", kOwner, options_))
            .kind,
        StorageErrorKind::kMisuse);
  }
}

TEST_F(WriteAheadLogTest, AFailedSyncIsNeverRetried) {
  ASSERT_TRUE(Stage(Zxid(1, 1), 1).ok());
  disk_.FailAt(disk_.calls() + 2, disk_.calls() + 2, ENOSPC);
  const absl::Status status = log_->Sync();
  EXPECT_EQ(StorageErrorOf(status).kind, StorageErrorKind::kIo);
  const uint64_t calls = disk_.calls();
  EXPECT_EQ(log_->Sync(), status);
  EXPECT_EQ(Stage(Zxid(1, 2), 1), status);
  EXPECT_EQ(disk_.calls(), calls);
}

TEST_F(WriteAheadLogTest, ALargeRecordGetsALargerSegmentAcrossAnyCrash) {
  options_.max_batch_bytes = 50'000;
  bool is_durable = false;
  for (uint64_t call = 1; !is_durable; ++call) {
    BeginAnew(8192);
    ASSERT_TRUE(Append(Zxid(1, 1), 1).ok());
    disk_.CrashAt(disk_.calls() + call);
    is_durable = Stage(Zxid(1, 2), 1, 40'000).ok() && log_->Sync().ok();
    disk_.Crash(CrashLoss::kAnySectors);
    Reopen();
    const auto records = static_cast<uint32_t>(replayed_.records.size());
    ASSERT_GE(records, is_durable ? 2u : 1u);
    ASSERT_TRUE(Append(Zxid(1, records + 1), 30).ok());
    Reopen();
    EXPECT_EQ(replayed_.records.size(), records + 30);
  }
}

}  // namespace
}  // namespace quorate::storage
