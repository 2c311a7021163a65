#include "coord/replica/successor.h"

#include <cstdint>
#include <string>

#include "coord/base/ids.h"
#include "coord/consensus/log/durable_state.h"
#include "coord/replica/record_codec.h"
#include "coord/replica/recovery.h"
#include "coord/storage/member_storage.h"
#include "coord/storage/testing/fault_file_system.h"
#include "gtest/gtest.h"

namespace quorate::replica {
namespace {

using storage::CrashLoss;
using storage::FaultFileSystem;
using storage::MemberStorage;

constexpr char kDirectory[] = "member";
constexpr MemberKey kOld = {{2}, {7}};
constexpr MemberKey kNew = {{10'000'002}, {8}};

storage::LogOptions SmallLog() {
  storage::LogOptions options;
  options.segment_bytes = 64 << 10;
  return options;
}

// Leaves a member that was shut down: an empty one, or one that was removed.
void MakeOldMember(FaultFileSystem& disk, bool removed) {
  ASSERT_TRUE(FormatMember(disk, kDirectory, kOld, SmallLog()).ok());
  const auto opened = MemberStorage::Open(disk, kDirectory, SmallLog());
  ASSERT_TRUE(opened.ok()) << opened.status();
  if (removed) {
    consensus::HardState state;
    state.member = kOld.id;
    state.incarnation = kOld.incarnation;
    state.removed = true;
    storage::Batch batch;
    batch.hard_state = {EnsembleId{1, 1}, EncodeHardState(state)};
    ASSERT_TRUE(opened->storage->Write(batch).ok());
  }
  ASSERT_TRUE(opened->storage->Settle().ok());
}

// Crashes at call `step`, and starts as coordd does. False: it had finished.
bool SurvivesCrashAt(uint64_t step, CrashLoss loss, bool removed) {
  FaultFileSystem disk(step);
  MakeOldMember(disk, removed);
  disk.CrashAt(disk.calls() + step);
  FormatSuccessor(disk, kDirectory, kNew, SmallLog()).IgnoreError();
  const bool crashed = disk.crashed();
  disk.Crash(loss);
  if (AwaitsSuccessor(disk, kDirectory, /*rejoin=*/true)) {
    EXPECT_TRUE(FormatSuccessor(disk, kDirectory, kNew, SmallLog()).ok());
  }
  const auto opened = MemberStorage::Open(disk, kDirectory, SmallLog());
  if (!opened.ok()) {
    EXPECT_TRUE(FormatMember(disk, kDirectory, kNew, SmallLog()).ok())
        << opened.status();
  } else if (removed || !crashed) {
    EXPECT_EQ(opened->state.member, kNew);
  }
  if (removed) {
    const auto kept = disk.List("member/removed-2-0000000000000007");
    EXPECT_TRUE(kept.ok() && kept->size() >= 2 && kept->back() == "state");
  }
  return crashed;
}

TEST(SuccessorTest, ACrashAtAnyStepLeavesAUsableDirectoryAndTheOldData) {
  for (const bool removed : {false, true}) {
    for (const CrashLoss loss : {CrashLoss::kNothing, CrashLoss::kEverything}) {
      for (uint64_t step = 1;; ++step) {
        SCOPED_TRACE(testing::Message() << removed << " step " << step);
        if (!SurvivesCrashAt(step, loss, removed)) break;
      }
    }
  }
}

TEST(SuccessorTest, LeavesMarksAndEarlierDataWhereTheyAre) {
  FaultFileSystem disk(1);
  MakeOldMember(disk, /*removed=*/true);
  const std::string mark = "member/imported-from-zookeeper-5";
  ASSERT_TRUE(disk.Open(mark, storage::OpenMode::kCreate).ok());
  ASSERT_TRUE(disk.CreateDirectory("member/removed-1-1").ok());
  ASSERT_TRUE(FormatSuccessor(disk, kDirectory, kNew, SmallLog()).ok());
  EXPECT_TRUE(disk.Open(mark, storage::OpenMode::kRead).ok());
  EXPECT_TRUE(disk.List("member/removed-1-1").ok());
}

TEST(SuccessorTest, ARemovedMemberStaysUnlessItIsToRejoin) {
  FaultFileSystem disk(1);
  MakeOldMember(disk, /*removed=*/true);
  EXPECT_FALSE(AwaitsSuccessor(disk, kDirectory, /*rejoin=*/false));
  EXPECT_TRUE(AwaitsSuccessor(disk, kDirectory, /*rejoin=*/true));
}

}  // namespace
}  // namespace quorate::replica
