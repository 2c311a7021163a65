#include "broker/log/replace_file.h"

#include <cerrno>
#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "broker/log/checkpoint_file.h"
#include "broker/log/log_list.h"
#include "coord/storage/testing/fault_file_system.h"
#include "gtest/gtest.h"

namespace quorate::broker {
namespace {

// The calls are a removal, a creation, a write, a sync and the rename.
void LetTheNextRenameMissItsFile(storage::FaultFileSystem& disk) {
  disk.FailAt(disk.calls() + 5, disk.calls() + 5, ENOENT);
}

TEST(ReplaceFileTest, TheLogsFilesSurviveTheDeletionOfATemporaryOne) {
  storage::FaultFileSystem disk(1);
  ASSERT_TRUE(disk.CreateDirectory("d").ok());
  const LogList logs = {{"t-0", 7}};
  LetTheNextRenameMissItsFile(disk);
  ASSERT_EQ(WriteLogList(disk, "d", logs), absl::OkStatus());
  EXPECT_EQ(ReadLogList(disk, "d").value(), logs);
  LetTheNextRenameMissItsFile(disk);
  ASSERT_EQ(CheckpointFile::Create(disk, "d", "c", {.topic_id = 7}).status(),
            absl::OkStatus());
  EXPECT_EQ(CheckpointFile::Read(disk, "d/c").value().topic_id, 7U);
  EXPECT_EQ(disk.failed(), 2U);
}

TEST(ReplaceFileTest, AFailureLeavesOnlyTheOldFile) {
  for (uint64_t call = 1; call <= 5; ++call) {
    storage::FaultFileSystem disk(call);
    ASSERT_TRUE(disk.CreateDirectory("d").ok());
    disk.SetContent("d/file", "old");
    disk.FailAt(disk.calls() + call, disk.calls() + call, EIO);
    EXPECT_FALSE(ReplaceFile(disk, "d/file", "new").ok());
    EXPECT_EQ(disk.Content("d/file"), "old");
    EXPECT_EQ(disk.List("d").value(), std::vector<std::string>{"file"});
  }
}

}  // namespace
}  // namespace quorate::broker
