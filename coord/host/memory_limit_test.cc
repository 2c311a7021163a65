#include "coord/host/memory_limit.h"

#include <filesystem>
#include <fstream>
#include <string>

#include "gtest/gtest.h"

namespace quorate::server {
namespace {

struct ControlGroupTest : testing::Test {
  void Put(const std::string& path, const std::string& text) const {
    const std::filesystem::path file = root + path;
    std::filesystem::create_directories(file.parent_path());
    std::ofstream(file) << text;
  }

  const std::string root =
      testing::TempDir() + "/" +
      testing::UnitTest::GetInstance()->current_test_info()->name();
};

TEST_F(ControlGroupTest, TheLowestLimitOfAGroupAndItsParentsCounts) {
  Put("/proc/self/cgroup", "0::/a/b/c\n");
  Put("/sys/fs/cgroup/a/b/c/memory.max", "max\n");
  Put("/sys/fs/cgroup/a/b/memory.max", "2000\n");
  Put("/sys/fs/cgroup/a/memory.max", "1000\n");
  EXPECT_EQ(ControlGroupMemoryBytes(root), 1'000);
}

TEST_F(ControlGroupTest, AContainerOfVersion1SeesItsGroupAsTheRoot) {
  Put("/proc/self/cgroup", "5:cpu:/other\n4:memory:/docker/abc\n");
  EXPECT_EQ(ControlGroupMemoryBytes(root), UINT64_MAX);
  Put("/sys/fs/cgroup/memory/memory.limit_in_bytes", "3000\n");
  EXPECT_EQ(ControlGroupMemoryBytes(root), 3'000);
}

TEST_F(ControlGroupTest, TheThrottlingLimitOfVersion2Counts) {
  Put("/proc/self/cgroup", "0::/a/b\n");
  Put("/sys/fs/cgroup/a/b/memory.max", "2000\n");
  Put("/sys/fs/cgroup/a/b/memory.high", "max\n");
  EXPECT_EQ(ControlGroupMemoryBytes(root), 2'000);
  Put("/sys/fs/cgroup/a/memory.high", "1500\n");
  EXPECT_EQ(ControlGroupMemoryBytes(root), 1'500);
}

TEST_F(ControlGroupTest, AContainerOfVersion1SeesTheLimitOfAHiddenParent) {
  Put("/proc/self/cgroup", "4:memory:/pod/abc\n");
  Put("/sys/fs/cgroup/memory/memory.limit_in_bytes", "9223372036854771712\n");
  Put("/sys/fs/cgroup/memory/memory.stat",
      "cache 5\nhierarchical_memory_limit 4000\nhierarchical_memsw_limit 9\n");
  EXPECT_EQ(ControlGroupMemoryBytes(root), 4'000);
}

}  // namespace
}  // namespace quorate::server
