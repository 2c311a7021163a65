#include "coord/host/watchdog.h"

#include <filesystem>
#include <fstream>
#include <memory>
#include <mutex>
#include <sstream>
#include <string>

#include "absl/time/clock.h"
#include "coord/replica/testing/harness.h"
#include "coord/runtime/posix_file_system.h"
#include "coord/storage/file_names.h"
#include "gtest/gtest.h"

namespace quorate::server {
namespace {

namespace fs = std::filesystem;

class WatchdogTest : public testing::Test, public rpc::ReplicaHost {
 protected:
  // Not in the constructor, because the watchdog's thread calls Post().
  void SetUp() override {
    fs::create_directories(directory_);
    std::ofstream(directory_ / "state") << "x";
    std::ofstream(segment_) << "x";
    watchdog_ = std::make_unique<Watchdog>(*files_, directory_, *this, logger_);
  }
  void TearDown() override {
    watchdog_.reset();
    fs::remove_all(root_);
  }

  void Post(Work work) override {
    const std::scoped_lock lock(mutex_);
    work(harness_.member(1));
  }

  bool BecomesImpaired(bool expected) {
    for (int i = 0; i < 1'000; ++i) {
      absl::SleepFor(absl::Milliseconds(20));
      const std::scoped_lock lock(mutex_);
      if (harness_.member(1).Impairment().empty() != expected) return true;
    }
    return false;
  }

  const fs::path root_ = fs::path(testing::TempDir()) / "watchdog";
  const fs::path directory_ = root_ / "data";
  const fs::path segment_ = directory_ / storage::SegmentName(1);
  const std::unique_ptr<storage::FileSystem> files_ =
      storage::MakePosixFileSystem();
  std::ostringstream log_;
  Logger logger_{LogLevel::kInfo, LogFormat::kText, log_};
  std::mutex mutex_;
  replica::Harness harness_{1};
  std::unique_ptr<Watchdog> watchdog_;
};

TEST_F(WatchdogTest, NoticesThatTheDirectoryIsMovedAwayAndBack) {
  fs::rename(directory_, root_ / "moved");
  EXPECT_TRUE(BecomesImpaired(true));
  fs::rename(root_ / "moved", directory_);
  EXPECT_TRUE(BecomesImpaired(false));
}

TEST_F(WatchdogTest, NoticesACopyInPlaceOfTheDirectory) {
  fs::rename(directory_, root_ / "moved");
  fs::copy(root_ / "moved", directory_);
  EXPECT_TRUE(BecomesImpaired(true));
}

TEST_F(WatchdogTest, NoticesThatTheLogIsDeleted) {
  fs::remove(segment_);
  EXPECT_TRUE(BecomesImpaired(true));
}

TEST(MaxSessionsTest, LeavesAQuarterOfTheDescriptors) {
  EXPECT_EQ(MaxSessions(1'024), 752);
  EXPECT_EQ(MaxSessions(8), 1);
}

}  // namespace
}  // namespace quorate::server
