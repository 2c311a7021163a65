#include "coord/storage/set_aside.h"

#include <cstdint>
#include <string>

#include "coord/base/bytes.h"
#include "coord/runtime/storage_error.h"
#include "coord/storage/member_storage.h"
#include "coord/storage/testing/fault_file_system.h"
#include "gtest/gtest.h"

namespace quorate::storage {
namespace {

void MakeMemberWithRecords(FaultFileSystem& disk, uint32_t records) {
  LogOptions options;
  options.segment_bytes = 8192;
  ASSERT_TRUE(
      MemberStorage::Format(disk, "d", {{3}, {4}}, {{1, 2}, "state"}, options)
          .ok());
  const auto opened = MemberStorage::Open(disk, "d", options);
  ASSERT_TRUE(opened.ok());
  for (uint32_t i = 1; i <= records; ++i) {
    Batch batch;
    batch.append = {
        {consensus::Zxid(1, i), 1, MakeBytes(std::string(3'000, 'r'))}};
    ASSERT_TRUE(opened->storage->Write(batch).ok());
    ASSERT_TRUE(opened->storage->Sync().ok());
  }
}

TEST(SetAsideTest, KeepsOnlyTheNewestDamagedData) {
  FaultFileSystem disk(1);
  MakeMemberWithRecords(disk, 10);
  ASSERT_TRUE(SetDamagedFilesAside(disk, "d").ok());
  EXPECT_EQ(ReplayLog(disk, "d/damaged").value().records.size(), 10u);
  MakeMemberWithRecords(disk, 1);
  ASSERT_TRUE(SetDamagedFilesAside(disk, "d").ok());
  EXPECT_EQ(ReplayLog(disk, "d/damaged").value().records.size(), 1u);
}

TEST(SetAsideTest, ACrashNeverLeavesAMemberWithPartOfItsLog) {
  for (uint64_t step = 1;; ++step) {
    FaultFileSystem disk(step);
    MakeMemberWithRecords(disk, 6);
    disk.CrashAt(disk.calls() + step);
    if (SetDamagedFilesAside(disk, "d").ok()) break;
    disk.Crash(CrashLoss::kEverything);
    const auto opened = MemberStorage::Open(disk, "d", {.segment_bytes = 8192});
    const StorageErrorKind kind = StorageErrorOf(opened.status()).kind;
    EXPECT_TRUE(opened.ok() ? opened->state.log.size() == 6
                            : kind == StorageErrorKind::kDamaged ||
                                  kind == StorageErrorKind::kUnused)
        << step << ": " << opened.status();
  }
}

}  // namespace
}  // namespace quorate::storage
