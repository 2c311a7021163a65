#include "broker/log/stored_log.h"

#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "broker/log/partition_log.h"
#include "broker/log/segment.h"
#include "broker/record/record_batch.h"
#include "coord/storage/testing/fault_file_system.h"
#include "gtest/gtest.h"

namespace quorate::broker {
namespace {

using storage::CrashLoss;

constexpr char kAside[] = "d/set-aside/t-0.1";

// A durable log with the records a to f, by default two in each segment.
struct DiskWithLog {
  explicit DiskWithLog(uint64_t seed = 1, int64_t segment_bytes = 200)
      : disk(seed) {
    EXPECT_TRUE(disk.CreateDirectory("d").ok());
    const auto open = PartitionLog::Create(disk, "d", "t-0", 7).value();
    open->SetSegmentBytes(segment_bytes);
    for (const char* value : {"a", "b", "c", "d", "e", "f"}) {
      std::string batch = *EncodeBatch({}, {{.value = value}});
      EXPECT_TRUE(open->AppendAsLeader(&batch, 1).ok());
    }
    const auto point = open->BeginSync();
    open->FinishSync(*point, point->file->SyncData());
    EXPECT_TRUE(open->BeginCheckpoint()->SyncData().ok());
  }

  // The records' values, "!" if reading then fails, and the missing offsets.
  std::string Read(const StoredLog& from) {
    std::string values;
    std::vector<OffsetRange> missing;
    const auto visit = [&](const BatchHeader&, absl::string_view batch) {
      values += DecodeBatch(batch)->front().value;
      return absl::OkStatus();
    };
    if (!ReadStoredLog(disk, from, visit, missing).ok()) values += "!";
    for (const OffsetRange& range : missing) {
      absl::StrAppend(&values, " ", range.first, "-", range.last);
    }
    return values;
  }
  std::string ReadAside() {
    const auto found = FindSetAsideLog(disk, kAside);
    return found.ok() ? Read(*found) : "nothing";
  }
  absl::Status Move() { return MoveLogAside(disk, "d", log, kAside); }
  bool Opens() {
    return PartitionLog::Open(disk, "d", "t-0", [](const auto&) {}).ok();
  }

  void ExpectInterruptedMoveLostNothing() {
    if (ReadAside() == "nothing") {
      EXPECT_TRUE(Opens());
      EXPECT_EQ(Read(log), "abcdef");
      EXPECT_TRUE(Move().ok());
    }
    EXPECT_EQ(ReadAside(), "abcdef");
    EXPECT_FALSE(Opens()) << "what is left must not pass for an empty log";
  }

  storage::FaultFileSystem disk;
  const StoredLog log = LogInDirectory("d", "t", 0);
};

uint64_t CallsOfAMove() {
  DiskWithLog it;
  const uint64_t before = it.disk.calls();
  EXPECT_TRUE(it.Move().ok());
  return it.disk.calls() - before;
}

std::string SegmentAt(int64_t offset) { return "d/t-0/" + SegmentName(offset); }

TEST(StoredLogTest, MeasuresASegmentThatCannotBeOpenedAsOneByte) {
  DiskWithLog it(1, /*segment_bytes=*/10'000);
  const auto measure = [&](int error) {
    const uint64_t before = it.disk.calls();
    EXPECT_TRUE(MeasureLog(it.disk, it.log).ok());
    // Its last call opens the only segment.
    const uint64_t last = 2 * it.disk.calls() - before;
    it.disk.FailAt(last, last, error);
    auto extent = MeasureLog(it.disk, it.log);
    it.disk.FailAt(0, 0, 0);
    return extent;
  };
  EXPECT_EQ(measure(EACCES).value_or(LogExtent()).size_bytes, 1u);
  EXPECT_EQ(measure(EIO).value_or(LogExtent()).size_bytes, 1u);
  EXPECT_FALSE(measure(EMFILE).ok()) << "a lack of descriptors is no damage";
}

TEST(StoredLogTest, ACrashAtAnyCallOfAMoveLosesNoRecord) {
  for (uint64_t call = CallsOfAMove(); call > 0; --call) {
    for (const CrashLoss loss : {CrashLoss::kNothing, CrashLoss::kEverything,
                                 CrashLoss::kPrefix, CrashLoss::kAnySectors}) {
      for (uint64_t seed = 1; seed <= 8; ++seed) {
        SCOPED_TRACE(testing::Message() << "call " << call << " seed " << seed);
        DiskWithLog it(seed);
        it.disk.CrashAt(it.disk.calls() + call);
        EXPECT_FALSE(it.Move().ok());
        it.disk.Crash(loss);
        it.ExpectInterruptedMoveLostNothing();
      }
    }
  }
}

TEST(StoredLogTest, ARefusalOfAnyCallOfAMoveLosesNoRecord) {
  for (uint64_t call = CallsOfAMove(); call > 0; --call) {
    for (const int error : {ENOSPC, EMFILE}) {
      SCOPED_TRACE(testing::Message() << "call " << call << " error " << error);
      DiskWithLog it;
      it.disk.FailAt(it.disk.calls() + call, it.disk.calls() + call, error);
      it.Move().IgnoreError();
      it.ExpectInterruptedMoveLostNothing();
    }
  }
}

TEST(StoredLogTest, AFinishedMoveIsDurableAndFreesTheName) {
  DiskWithLog it;
  ASSERT_TRUE(it.Move().ok());
  it.disk.Crash(CrashLoss::kEverything);
  EXPECT_TRUE(PartitionLog::List(it.disk, "d")->empty());
  EXPECT_TRUE(PartitionLog::Create(it.disk, "d", "t-0", 8).ok());
  EXPECT_EQ(it.ReadAside(), "abcdef");
}

TEST(StoredLogTest, ALogWithoutItsCheckpointIsKeptButNotCalledWhole) {
  DiskWithLog it;
  ASSERT_TRUE(it.disk.Remove(it.log.checkpoint_path).ok());
  ASSERT_TRUE(it.Move().ok());
  EXPECT_EQ(it.ReadAside(), "abcdef!");
  it.disk.Crash(CrashLoss::kEverything);
  EXPECT_EQ(it.ReadAside(), "abcdef!");
}

TEST(StoredLogTest, ReadingGoesOnInLaterSegments) {
  DiskWithLog it;
  it.disk.FlipBit(SegmentAt(4), 150, 0);
  EXPECT_EQ(it.Read(it.log), "abcde! 5-5");
  it.disk.FlipBit(SegmentAt(2), 150, 0);
  EXPECT_EQ(it.Read(it.log), "abce! 3-3 5-5");
  it.disk.SetContent(SegmentAt(0), it.disk.Content(SegmentAt(2)));
  EXPECT_EQ(it.Read(it.log), "ce! 0-1 3-3 5-5");
}

TEST(StoredLogTest, AFlippedBitCostsAtMostItsBatch) {
  DiskWithLog it(1, 1000);
  const size_t batch_bytes = it.disk.Content(SegmentAt(0)).size() / 6;
  for (size_t bit = 0; bit < 8 * batch_bytes; ++bit) {
    const size_t byte = bit / 8;
    const bool is_epoch = byte >= 12 && byte < 16 && bit != 127;
    it.disk.FlipBit(SegmentAt(0), batch_bytes + byte,
                    static_cast<int>(bit % 8));
    EXPECT_EQ(it.Read(it.log), is_epoch ? "abcdef" : "acdef! 1-1") << bit;
    it.disk.FlipBit(SegmentAt(0), batch_bytes + byte,
                    static_cast<int>(bit % 8));
  }
}

TEST(StoredLogTest, ReadingGoesOnAfterZeros) {
  DiskWithLog it(1, 1000);
  std::string content = it.disk.Content(SegmentAt(0));
  it.disk.SetContent(SegmentAt(0), content.replace(0, 200, 200, '\0'));
  EXPECT_EQ(it.Read(it.log), "def! 0-2");
}

TEST(StoredLogTest, ABatchInTheValueOfADamagedOneIsNoRecord) {
  DiskWithLog it(1, 1000);
  const auto batch = [](const std::string& value, int64_t offset) {
    std::string bytes = EncodeBatch({}, {{.value = value}}).value();
    StampBatch(&bytes, offset, 1);
    return bytes;
  };
  it.disk.SetContent(SegmentAt(0), batch(batch("x", 1), 0) + batch("b", 1));
  it.disk.FlipBit(SegmentAt(0), 16, 0);
  EXPECT_EQ(it.Read(it.log), "b! 0-0 2-5");
}

TEST(StoredLogTest, ReadingNoticesAnyMissingSegment) {
  const auto without = [](int64_t offset) {
    DiskWithLog it;
    EXPECT_TRUE(it.disk.Remove(SegmentAt(offset)).ok());
    return it.Read(it.log);
  };
  EXPECT_EQ(without(0), "cdef! 0-1");
  EXPECT_EQ(without(2), "abef! 2-3");
  EXPECT_EQ(without(4), "abcd! 4-5");
}

TEST(StoredLogTest, ReadingLeavesATornTailAlone) {
  DiskWithLog it;
  const std::string torn = it.disk.Content(SegmentAt(4)) + "torn";
  it.disk.SetContent(SegmentAt(4), torn);
  EXPECT_EQ(it.Read(it.log), "abcdef");
  EXPECT_EQ(it.disk.Content(SegmentAt(4)), torn);
}

}  // namespace
}  // namespace quorate::broker
