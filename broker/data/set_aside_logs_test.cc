#include "broker/data/set_aside_logs.h"

#include <cerrno>
#include <cstdint>
#include <filesystem>
#include <set>
#include <sstream>
#include <string>

#include "absl/status/status.h"
#include "absl/strings/match.h"
#include "absl/strings/str_join.h"
#include "absl/strings/string_view.h"
#include "broker/data/testing/hooked_file_system.h"
#include "broker/log/partition_log.h"
#include "broker/log/segment.h"
#include "broker/record/record_batch.h"
#include "coord/runtime/logger.h"
#include "coord/runtime/posix_file_system.h"
#include "coord/runtime/storage_error.h"
#include "gtest/gtest.h"

namespace quorate::broker {
namespace {

class SetAsideLogsTest : public testing::Test {
 protected:
  using Reason = SetAsideLogs::Reason;

  SetAsideLogsTest() {
    std::filesystem::remove_all(directory_);
    std::filesystem::create_directories(directory_);
    files_.free_bytes = [] { return SetAsideLogs::kReserveBytes; };
  }

  void WriteLog(const std::string& topic) {
    const auto log =
        PartitionLog::Create(files_, directory_, topic + "-0", 7).value();
    std::string batch = batch_;
    ASSERT_TRUE(log->AppendAsLeader(&batch, 1).ok());
    log->FinishSync(*log->BeginSync(), absl::OkStatus());
  }
  void SetAside(const std::string& topic, int64_t now_ms,
                Reason reason = Reason::kUnlisted) {
    WriteLog(topic);
    ASSERT_TRUE(logs_.Add(topic, 0, now_ms, reason).ok());
  }
  std::string Folders() const {
    std::set<std::string> names;
    for (const auto& path : storage::EntriesOf(parent_)) {
      names.insert(path.filename().string());
    }
    return absl::StrJoin(names, " ");
  }
  bool HasLogged(absl::string_view text) const {
    return absl::StrContains(lines_.str(), text);
  }
  void RefuseNewFilesWhileHolding(uint64_t bytes) {
    files_.before_open = [this, bytes](absl::string_view path) {
      return absl::EndsWith(path, ".tmp") && logs_.size_bytes() >= bytes
                 ? storage::SystemError("open", path, ENOSPC)
                 : absl::OkStatus();
    };
  }

  const std::string batch_ = *EncodeBatch({}, {{.value = "a"}, {.value = "b"}});
  const std::string directory_ = testing::TempDir() + "set_aside_logs";
  const std::string parent_ = SetAsideDirectory(directory_);
  HookedFileSystem files_;
  std::ostringstream lines_;
  server::Logger logger_{server::LogLevel::kWarn, server::LogFormat::kText,
                         lines_};
  SetAsideLogs logs_{files_, directory_, &logger_};
};

TEST_F(SetAsideLogsTest, KeepsEachLogOfOneName) {
  SetAside("t.x", 5);
  SetAside("t.x", 5);
  EXPECT_EQ(Folders(), "t.x-0.5 t.x-0.6");
  EXPECT_EQ(logs_.size_bytes(), 2 * batch_.size());
  EXPECT_TRUE(
      HasLogged(R"(topic="t.x" partition=0 start_offset=0 end_offset=2)"));
  EXPECT_TRUE(HasLogged(parent_ + "/t.x-0.6"));
  EXPECT_TRUE(HasLogged("no longer lists it"));
}

TEST_F(SetAsideLogsTest, NamesAFolderThatItCannotUseAndTheCure) {
  WriteLog("t");
  std::filesystem::create_symlink("missing-disk", parent_);
  const absl::Status refused = logs_.Add("t", 0, 5, Reason::kUnlisted);
  EXPECT_TRUE(absl::StrContains(refused.message(), "into " + parent_))
      << refused;
  EXPECT_TRUE(absl::StrContains(refused.message(), "move it away"));
  std::filesystem::remove(parent_);
  ASSERT_TRUE(logs_.Add("t", 0, 5, Reason::kUnlisted).ok());
  EXPECT_EQ(logs_.size_bytes(), batch_.size());
}

TEST_F(SetAsideLogsTest, RemovesAnEmptyLog) {
  ASSERT_TRUE(PartitionLog::Create(files_, directory_, "t-0", 7).ok());
  ASSERT_TRUE(logs_.Add("t", 0, 5, Reason::kUnlisted).ok());
  EXPECT_EQ(Folders(), "");
  EXPECT_TRUE(PartitionLog::List(files_, directory_)->empty());
}

TEST_F(SetAsideLogsTest, DeletesAfterThreeDaysAlsoAcrossARestart) {
  SetAside("t.x", 5);
  SetAsideLogs restarted(files_, directory_, &logger_);
  restarted.Refresh();
  EXPECT_EQ(restarted.size_bytes(), batch_.size());
  EXPECT_FALSE(restarted.DeleteOneIfDue(SetAsideLogs::kKeepMs + 4, false));
  EXPECT_TRUE(restarted.DeleteOneIfDue(SetAsideLogs::kKeepMs + 5, false));
  EXPECT_EQ(Folders(), "");
  EXPECT_EQ(restarted.size_bytes(), 0U);
  EXPECT_TRUE(HasLogged("three days"));
}

TEST_F(SetAsideLogsTest, DeletesTheOldestWhenSpaceIsShortOrAWriteIsRefused) {
  SetAside("c", 9);
  SetAside("b", 10);
  SetAside("a", 11);
  EXPECT_TRUE(logs_.DeleteOneIfDue(12, /*disk_refuses_writes=*/true));
  EXPECT_EQ(Folders(), "a-0.11 b-0.10");
  files_.free_bytes = [] { return 4096; };
  EXPECT_TRUE(logs_.DeleteOneIfDue(12, false));
  EXPECT_EQ(Folders(), "a-0.11");
}

TEST_F(SetAsideLogsTest, OnAFullDiskOlderLogsGiveWay) {
  SetAside("a", 1);
  SetAside("b", 2);
  WriteLog("c");
  RefuseNewFilesWhileHolding(2 * batch_.size());
  ASSERT_TRUE(logs_.Add("c", 0, 3, Reason::kUnlisted).ok());
  EXPECT_EQ(Folders(), "b-0.2 c-0.3");
}

TEST_F(SetAsideLogsTest, ADamagedLogGivesWayFirstAlsoAfterARestart) {
  SetAside("only", 1);
  SetAside("a", 2, Reason::kDamaged);
  SetAside("b", 3, Reason::kDamaged);
  EXPECT_TRUE(logs_.DeleteOneIfDue(4, /*disk_refuses_writes=*/true));
  EXPECT_EQ(Folders(), "b-0.3 only-0.1");
  SetAsideLogs restarted(files_, directory_, &logger_);
  restarted.Refresh();
  EXPECT_TRUE(restarted.DeleteOneIfDue(4, /*disk_refuses_writes=*/true));
  EXPECT_EQ(Folders(), "only-0.1");
}

TEST_F(SetAsideLogsTest, OnAFullDiskADamagedLogDisplacesNoWholeOne) {
  SetAside("only", 1);
  WriteLog("t");
  RefuseNewFilesWhileHolding(batch_.size());
  ASSERT_TRUE(logs_.Add("t", 0, 2, Reason::kDamaged).ok());
  EXPECT_EQ(Folders(), "only-0.1");
  EXPECT_TRUE(PartitionLog::List(files_, directory_)->empty());
}

TEST_F(SetAsideLogsTest, SetsALogAsideWhoseSegmentIsADanglingLink) {
  WriteLog("t");
  std::filesystem::create_symlink("missing",
                                  directory_ + "/t-0/" + SegmentName(2));
  ASSERT_TRUE(logs_.Add("t", 0, 5, Reason::kDamaged).ok());
  EXPECT_EQ(Folders(), "t-0.5");
}

TEST_F(SetAsideLogsTest, ALogThatFillsTheDiskIsDeletedAndReported) {
  WriteLog("t");
  RefuseNewFilesWhileHolding(0);
  ASSERT_TRUE(logs_.Add("t", 0, 1, Reason::kUnlisted).ok());
  EXPECT_TRUE(PartitionLog::List(files_, directory_)->empty());
  EXPECT_TRUE(HasLogged("cannot be set aside"));
}

TEST_F(SetAsideLogsTest, LeavesARenamedFolderAlone) {
  SetAside("t", 1);
  std::filesystem::rename(parent_ + "/t-0.1", parent_ + "/t-0.keep");
  logs_.Refresh();
  EXPECT_EQ(logs_.size_bytes(), 0U);
  EXPECT_FALSE(logs_.DeleteOneIfDue(2, true));
}

TEST_F(SetAsideLogsTest, FinishesAnInterruptedDeletion) {
  std::filesystem::create_directories(parent_ + "/t-0.1");
  logs_.Refresh();
  EXPECT_TRUE(logs_.DeleteOneIfDue(2, true));
  EXPECT_EQ(Folders(), "");
}

}  // namespace
}  // namespace quorate::broker
