#include "broker/server/watched_disk.h"

#include <memory>

#include "absl/status/status.h"
#include "coord/storage/testing/fault_file_system.h"
#include "gtest/gtest.h"

namespace quorate::broker {
namespace {

TEST(WatchedDiskTest, CountsTheIntervalsOfTheOldestOperation) {
  WatchedDisk disk(std::make_unique<storage::FaultFileSystem>(1));
  const absl::Status result = disk.Watch([&] {
    EXPECT_EQ(disk.Poll(), 0);
    EXPECT_TRUE(disk.CreateDirectory("d").ok()) << "a quick one beside it";
    EXPECT_EQ(disk.Poll(), 1);
    EXPECT_EQ(disk.Poll(), 2);
    return absl::InternalError("failed");
  });
  EXPECT_EQ(result, absl::InternalError("failed"));
  EXPECT_EQ(disk.Poll(), 0);
}

// That is all that a busy disk shows, or a process that is paused in each sync.
TEST(WatchedDiskTest, AnotherOperationAtEachPollIsNoHang) {
  WatchedDisk disk(std::make_unique<storage::FaultFileSystem>(1));
  const auto poll = [&] {
    EXPECT_EQ(disk.Poll(), 0);
    return absl::OkStatus();
  };
  for (int i = 0; i < 3; ++i) EXPECT_TRUE(disk.Watch(poll).ok());
}

}  // namespace
}  // namespace quorate::broker
