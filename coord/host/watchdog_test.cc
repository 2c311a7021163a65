#include "coord/host/watchdog.h"

#include <condition_variable>
#include <filesystem>
#include <fstream>
#include <memory>
#include <mutex>
#include <sstream>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "coord/replica/testing/harness.h"
#include "coord/runtime/posix_file_system.h"
#include "coord/storage/file_names.h"
#include "coord/tree/tree.h"
#include "gmock/gmock.h"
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
    ++checks_;
    checked_.notify_all();
  }

  replica::Options OptionsWithSuperUser() const {
    replica::Options options;
    options.super_users = {super_user_};
    return options;
  }

  // Returns the log after the watchdog's next check.
  std::string LogAfterCheck(std::unique_lock<std::mutex>& lock) {
    checked_.wait(lock, [this, before = checks_] { return checks_ > before; });
    return log_.str();
  }

  void Write(tree::RequestBody body) {
    harness_.Call(1, replica::WriteRequest{.body = std::move(body)},
                  {super_user_});
    harness_.Settle();
  }

  // Creates `path`, and a child with the lowest sequence number that is high.
  void UseHighSequence(const std::string& path) {
    tree::CreateRequest parent = replica::CreateOf(path);
    parent.restoration = {.counters = {.creations = tree::Tree::kHighSequence}};
    Write(parent);
    Write(replica::CreateOf(path + "/n", "",
                            tree::CreateMode::kPersistentSequential));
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
  std::condition_variable checked_;
  int checks_ = 0;
  const tree::Identity super_user_ = {"sasl", "admin"};
  replica::Harness harness_{1, OptionsWithSuperUser()};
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

TEST_F(WatchdogTest, WarnsOnceOfEachHighSequence) {
  std::unique_lock lock(mutex_);
  harness_.Elect();
  UseHighSequence("/a\" b");
  const std::string first = LogAfterCheck(lock);
  EXPECT_THAT(first,
              testing::HasSubstr(R"(path="/a\" b" next_sequence=2000000001)"));
  EXPECT_EQ(LogAfterCheck(lock), first);
  UseHighSequence("/c");
  EXPECT_THAT(LogAfterCheck(lock), testing::HasSubstr(R"(path="/c")"));
}

TEST_F(WatchdogTest, DoesNotWarnOfASequenceThatItsLogRenewsLater) {
  std::unique_lock lock(mutex_);
  harness_.Elect();
  UseHighSequence("/a");
  // A member applies these in more than one step after its restart.
  for (int i = 0; i < 40; ++i)
    Write(replica::CreateOf(absl::StrCat("/", i), std::string(500'000, 'x')));
  Write(tree::DeleteRecursiveRequest{"/a"});
  harness_.member(1).StoreCommit();
  harness_.Settle();
  harness_.Crash(1);
  harness_.Restart(1);
  replica::Replica& member = harness_.member(1);
  member.TakeOutput();
  ASSERT_EQ(member.state().tree().high_sequence_parents().size(), 1);
  EXPECT_EQ(LogAfterCheck(lock), "");
}

TEST(MaxSessionsTest, LeavesAQuarterOfTheDescriptors) {
  EXPECT_EQ(MaxSessions(1'024), 752);
  EXPECT_EQ(MaxSessions(8), 1);
}

}  // namespace
}  // namespace quorate::server
