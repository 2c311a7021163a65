#include "coord/host/disk/log_worker.h"

#include <cerrno>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "coord/base/zxid.h"
#include "coord/host/testing/test_storage.h"
#include "coord/host/timings.h"
#include "coord/runtime/storage_error.h"
#include "coord/storage/hard_state_file.h"
#include "coord/storage/member_storage.h"
#include "coord/storage/snapshot_writer.h"
#include "gtest/gtest.h"

namespace quorate::server {
namespace {

using consensus::Zxid;
using State = LogWorker::State;
using Lines = std::vector<std::string>;

class LogWorkerTest : public testing::Test {
 protected:
  void Add(replica::WriteBatch batch) {
    std::vector<LogJob> jobs;
    jobs.push_back({now_us_, std::move(batch)});
    worker_.Add(std::move(jobs));
  }
  void Add(LogWork work) {
    std::vector<LogJob> jobs;
    jobs.push_back({now_us_, std::move(work)});
    worker_.Add(std::move(jobs));
  }
  // Makes the spare segment, so that only what a test wants needs the disk.
  void PrepareAll() {
    while (!on_disk_.storage->IsPrepared()) {
      ASSERT_TRUE(on_disk_.storage->Prepare(1 << 20).ok());
    }
  }
  uint32_t LastOnDisk() {
    on_disk_.disk.Crash(storage::CrashLoss::kEverything);
    const storage::RecoveredState state = on_disk_.Reopen();
    return state.log.empty() ? 0 : state.log.back().zxid.counter();
  }

  TestStorage on_disk_;
  NotedReport report_;
  Timings timings_;
  int64_t now_us_ = 1'000'000;
  LogWorker worker_{*on_disk_.storage, report_, timings_, [this] {
                      return now_us_ += 2'000;  // each look takes time
                    }};
};

TEST_F(LogWorkerTest, ManyBatchesShareOneSync) {
  const uint64_t before = on_disk_.disk.syncs();
  for (uint32_t i = 1; i <= 100; ++i) Add(MakeBatch(i, i));
  EXPECT_EQ(worker_.Work(), State::kIdle);
  EXPECT_EQ(on_disk_.disk.syncs() - before, 1u);
  EXPECT_EQ(report_.Take(), (Lines{"written 100", "fsync 2"}));
  EXPECT_EQ(timings_.group_batches.sum(), 100u);
  EXPECT_EQ(timings_.fsync_us.sum(), 2'000u);
  EXPECT_EQ(LastOnDisk(), 100u);
}

TEST_F(LogWorkerTest, TheSyncOfAHardStateIsMeasured) {
  LogWorker worker(*on_disk_.storage, report_, timings_, [this] {
    return static_cast<int64_t>(on_disk_.disk.syncs()) * 300'000;
  });
  replica::WriteBatch probe = MakeBatch(1, 1, /*records=*/0);
  probe.batch.hard_state = on_disk_.storage->hard_state();
  std::vector<LogJob> jobs;
  jobs.push_back({0, std::move(probe)});
  worker.Add(std::move(jobs));
  worker.Work();
  EXPECT_EQ(report_.Take(), (Lines{"written 1", "fsync 300"}));
}

TEST_F(LogWorkerTest, NothingIsSaidBeforeItIsDurable) {
  Add(MakeBatch(1, 1));
  EXPECT_TRUE(report_.lines.empty());
  worker_.Work();
  EXPECT_EQ(report_.Take().front(), "written 1");
  Add(MakeBatch(2, 2));
  EXPECT_EQ(LastOnDisk(), 1u);
}

TEST_F(LogWorkerTest, WorkRunsBetweenItsBatches) {
  std::vector<uint32_t> seen;
  const auto look = [&](storage::MemberStorage& storage) {
    seen.push_back(storage.log_last().counter());
    report_.lines.push_back("work");
    return absl::OkStatus();
  };
  Add(MakeBatch(1, 1));
  Add(MakeBatch(2, 2));
  Add(look);
  Add(MakeBatch(3, 3));
  Add(look);
  EXPECT_EQ(worker_.Work(), State::kIdle);
  EXPECT_EQ(seen, (std::vector<uint32_t>{2, 3}));
  EXPECT_EQ(report_.Take(),
            (Lines{"written 2", "fsync 2", "work", "written 3", "work"}));
}

TEST_F(LogWorkerTest, ABatchLargerThanASegmentIsWrittenInParts) {
  replica::WriteBatch batch = MakeBatch(7, 1, 100, 100'000);
  batch.batch.hard_state = storage::HardState{.ensemble = {}, .bytes = "vote"};
  Add(std::move(batch));
  EXPECT_EQ(worker_.Work(), State::kIdle) << report_.failure;
  EXPECT_EQ(report_.Take().front(), "written 7");
  EXPECT_EQ(LastOnDisk(), 100u);
  EXPECT_EQ(on_disk_.storage->hard_state().bytes, "vote");
}

TEST_F(LogWorkerTest, AsksForASegmentUntilItIsReady) {
  Add(MakeBatch(1, 1));
  worker_.Work();
  EXPECT_EQ(report_.segments_wanted, 1);
  Add(MakeBatch(2, 2));
  worker_.Work();
  EXPECT_EQ(report_.segments_wanted, 2);
  PrepareAll();
  Add(MakeBatch(3, 3));
  worker_.Work();
  EXPECT_EQ(report_.segments_wanted, 2);
}

TEST_F(LogWorkerTest, GoesOnWhenTheDiskHasRoomAgain) {
  PrepareAll();
  on_disk_.disk.SetCapacity(1);
  // More than what is left of the segment and of the spare one.
  Add(MakeBatch(1, 1));
  Add(MakeBatch(2, 2, 150, 100'000));
  Add(MakeBatch(3, 152));
  EXPECT_EQ(worker_.Work(), State::kDiskFull);
  EXPECT_EQ(report_.Take(), (Lines{"written 1", "fsync 2", "full"}));
  EXPECT_EQ(worker_.Work(), State::kDiskFull);
  EXPECT_TRUE(report_.Take().empty()) << "said once";

  on_disk_.disk.SetCapacity(uint64_t{1} << 40);
  EXPECT_EQ(worker_.Work(), State::kIdle);
  const Lines lines = report_.Take();
  ASSERT_GE(lines.size(), 2u);
  EXPECT_EQ(lines[0], "written 3");
  EXPECT_EQ(lines.back(), "room");
  EXPECT_EQ(LastOnDisk(), 152u);
}

// A disk is fullest just before superseded files go, and a snapshot that is
// finished has to pass this worker three times until they do.
TEST_F(LogWorkerTest, WhatMakesRoomDoesNotWaitForRoom) {
  Add(MakeBatch(1, 1, 60, 100'000));  // a segment and a half
  ASSERT_EQ(worker_.Work(), State::kIdle);
  const auto snapshot = on_disk_.storage->BeginSnapshot(Zxid(1, 60));
  ASSERT_TRUE(snapshot.ok());
  ASSERT_TRUE((*snapshot)->Finish("meta").ok());
  on_disk_.disk.SetCapacity(10 << 20);
  Add(MakeBatch(2, 61, 30, 100'000));
  ASSERT_EQ(worker_.Work(), State::kDiskFull);

  Add([&](storage::MemberStorage& storage) {
    EXPECT_TRUE(storage.CheckSnapshot(**snapshot).ok());
    EXPECT_TRUE(storage.NameSnapshot(**snapshot).ok());
    return absl::OkStatus();
  });
  Add([&](storage::MemberStorage& storage) {
    storage.AddSnapshot((*snapshot)->info());
    return absl::OkStatus();
  });
  Add([&](storage::MemberStorage& storage) {
    const auto files = storage.Compact(Zxid(1, 60), {});
    EXPECT_TRUE(files.ok()) << files.status();
    return files.ok() ? storage.RemoveFiles(*files) : files.status();
  });
  worker_.Work();
  EXPECT_EQ(worker_.Work(), State::kIdle);
  EXPECT_EQ(LastOnDisk(), 90u);
}

TEST_F(LogWorkerTest, WorkThatFindsNoRoomIsDoneAgain) {
  bool has_room = false;
  Add([&](storage::MemberStorage&) {
    report_.lines.push_back("work");
    return has_room ? absl::OkStatus()
                    : storage::SystemError("rename", "f", ENOSPC);
  });
  Add(MakeBatch(1, 1));
  EXPECT_EQ(worker_.Work(), State::kDiskFull);
  has_room = true;
  report_.Take();
  EXPECT_EQ(worker_.Work(), State::kIdle);
  EXPECT_EQ(report_.Take(), (Lines{"work", "room", "written 1", "fsync 2"}));
}

TEST_F(LogWorkerTest, AnyOtherErrorIsFinal) {
  Add(MakeBatch(1, 1));
  worker_.Work();
  report_.Take();
  const uint64_t calls = on_disk_.disk.calls();
  on_disk_.disk.FailAt(calls + 1, calls + 1000, EIO);
  Add(MakeBatch(2, 2));
  EXPECT_EQ(worker_.Work(), State::kFailed);
  EXPECT_EQ(report_.Take(), (Lines{"failed"}));
  EXPECT_EQ(storage::StorageErrorOf(report_.failure).kind,
            storage::StorageErrorKind::kIo);

  // The disk works again: no sync is tried again, nothing more is written.
  on_disk_.disk.FailAt(0, 0, EIO);
  const uint64_t after = on_disk_.disk.calls();
  Add(MakeBatch(3, 3));
  EXPECT_EQ(worker_.Work(), State::kFailed);
  EXPECT_FALSE(worker_.Settle().ok());
  EXPECT_TRUE(report_.Take().empty());
  EXPECT_EQ(on_disk_.disk.calls(), after);
}

class FailedProbeTest : public LogWorkerTest {
 protected:
  FailedProbeTest() {
    PrepareAll();
    on_disk_.disk.FailAt(on_disk_.disk.calls() + 2, 1'000'000, EIO);
    replica::WriteBatch probe = MakeBatch(1, 1, /*records=*/0);
    probe.batch.hard_state = on_disk_.storage->hard_state();
    Add(std::move(probe));
    for (int i = 0; i < 3; ++i) EXPECT_EQ(worker_.Work(), State::kProbeFailed);
    EXPECT_TRUE(worker_.WantsRetry());
    EXPECT_EQ(report_.Take(), Lines{});
  }
};

TEST_F(FailedProbeTest, IsRepeatedUntilTheDiskWorks) {
  on_disk_.disk.FailAt(0, 0, EIO);
  EXPECT_EQ(worker_.Work(), State::kIdle);
  EXPECT_EQ(report_.Take().at(0), "written 1");
  Add(MakeBatch(2, 1));
  EXPECT_EQ(worker_.Work(), State::kIdle);
  EXPECT_EQ(LastOnDisk(), 1u);
}

TEST_F(FailedProbeTest, ARecordThatFailsStillStopsTheMember) {
  Add(MakeBatch(2, 1));
  EXPECT_EQ(worker_.Work(), State::kFailed);
  EXPECT_EQ(report_.Take(), Lines{"failed"});
}

TEST_F(FailedProbeTest, AVoteThatFailsStillStopsTheMember) {
  replica::WriteBatch vote = MakeBatch(2, 1, /*records=*/0);
  vote.batch.hard_state = storage::HardState{.ensemble = {}, .bytes = "vote"};
  Add(std::move(vote));
  EXPECT_EQ(worker_.Work(), State::kFailed);
  EXPECT_EQ(report_.Take(), Lines{"failed"});
}

TEST_F(LogWorkerTest, WorkThatBreaksTheStorageIsFinal) {
  Add([this](storage::MemberStorage& storage) {
    const uint64_t calls = on_disk_.disk.calls();
    on_disk_.disk.FailAt(calls + 1, calls + 1000, EIO);
    EXPECT_FALSE(storage.Settle().ok());
    return absl::OkStatus();
  });
  Add(MakeBatch(1, 1));
  EXPECT_EQ(worker_.Work(), State::kFailed);
  EXPECT_EQ(report_.Take(), (Lines{"failed"}));
}

}  // namespace
}  // namespace quorate::server
