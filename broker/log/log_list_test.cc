#include "broker/log/log_list.h"

#include <cstdint>

#include "coord/base/seeded_random.h"
#include "coord/storage/testing/fault_file_system.h"
#include "gtest/gtest.h"
#include "tests/support/test_seed.h"

namespace quorate::broker {
namespace {

TEST(LogListTest, AWrittenListSurvivesAPowerCut) {
  const LogList logs = {{"t-0", 7}, {"u-1", 8}};
  storage::FaultFileSystem disk(1);
  ASSERT_TRUE(disk.CreateDirectory("d").ok());
  ASSERT_TRUE(WriteLogList(disk, "d", logs).ok());
  disk.Crash(storage::CrashLoss::kEverything);
  EXPECT_EQ(ReadLogList(disk, "d").value(), logs);
}

TEST(LogListTest, APowerCutDuringAWriteLeavesTheOldListOrTheNewOne) {
  const LogList old_logs = {{"t-0", 7}};
  const LogList new_logs = {{"t-0", 7}, {"u-1", 8}};
  SeededRandom random(TestSeed());
  bool has_crashed = true;
  for (uint64_t call = 1; has_crashed; ++call) {
    SCOPED_TRACE(call);
    for (int round = 0; round < 32; ++round) {
      storage::FaultFileSystem disk(random.Next());
      ASSERT_TRUE(disk.CreateDirectory("d").ok());
      ASSERT_TRUE(WriteLogList(disk, "d", old_logs).ok());
      disk.CrashAt(disk.calls() + call);
      const bool is_written = WriteLogList(disk, "d", new_logs).ok();
      has_crashed = disk.crashed();
      disk.Crash(storage::CrashLoss::kAnySectors);
      const LogList found = ReadLogList(disk, "d").value();
      ASSERT_TRUE(found == new_logs || (!is_written && found == old_logs));
    }
  }
}

}  // namespace
}  // namespace quorate::broker
