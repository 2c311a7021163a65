#include "tools/cluster/local_cluster.h"

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "coord/base/ids.h"
#include "coord/runtime/file_system.h"
#include "coord/runtime/posix_file_system.h"
#include "coord/storage/hard_state_file.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tools/cluster/cluster_file.h"

namespace quorate::tools {
namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

constexpr EnsembleId kOld = {1, 2};
constexpr EnsembleId kFresh = {3, 4};

// A cluster of three that is down; of member 3 there is a directory.
class LocalClusterTest : public testing::Test {
 protected:
  void SetUp() override {
    directory_ = absl::StrCat(
        testing::TempDir(), "/",
        testing::UnitTest::GetInstance()->current_test_info()->name());
    std::filesystem::remove_all(directory_);
    absl::StatusOr<LocalCluster> cluster =
        LocalCluster::Make(directory_, 3, 0, "/bin/false", {});
    ASSERT_TRUE(cluster.ok()) << cluster.status();
    cluster_ = std::make_unique<LocalCluster>(*std::move(cluster));
    MakeMember(3);
  }

  std::string DataOf(uint64_t id) const {
    return absl::StrCat(MemberDirectory(directory_, id), "/data");
  }

  // The members' program: it stands still at once.
  void SetSleeper() {
    const std::string program = absl::StrCat(directory_, "/program");
    std::ofstream(program) << "#!/bin/sh\nkill -STOP $$\n";
    std::filesystem::permissions(program, std::filesystem::perms::owner_all);
    const absl::Status set = cluster_->SetCoordd(program);
    ASSERT_TRUE(set.ok()) << set;
  }

  // Its data are those of a member of the old ensemble.
  void MakeMember(uint64_t id) {
    std::filesystem::create_directories(DataOf(id));
    const absl::Status created = storage::HardStateFile::Create(
        *files_, DataOf(id), {{id}, {33}}, {.ensemble = kOld, .bytes = "old"});
    ASSERT_TRUE(created.ok()) << created;
  }

  // As far as it decides to which ensemble the member belongs.
  absl::Status Rescue(uint64_t id) {
    const absl::StatusOr<std::unique_ptr<storage::HardStateFile>> file =
        storage::HardStateFile::Open(*files_, DataOf(id));
    if (!file.ok()) return file.status();
    return (*file)->Rescue({.ensemble = kFresh, .bytes = "fresh"});
  }

  // Those that are not retired, as the next program finds it.
  std::vector<uint64_t> SavedIds() const {
    std::vector<uint64_t> ids;
    const absl::StatusOr<ClusterFile> file = LoadCluster(directory_);
    EXPECT_TRUE(file.ok()) << file.status();
    if (!file.ok()) return ids;
    for (const ClusterMember* member : file->Present()) {
      ids.push_back(member->id);
    }
    return ids;
  }

  const std::unique_ptr<storage::FileSystem> files_ =
      storage::MakePosixFileSystem();
  std::string directory_;
  std::unique_ptr<LocalCluster> cluster_;
};

TEST_F(LocalClusterTest, ARescueRetiresTheOthers) {
  ASSERT_NO_FATAL_FAILURE(MakeMember(1));
  EXPECT_THAT(SavedIds(), ElementsAre(1, 2, 3));
  ASSERT_TRUE(Rescue(3).ok());
  // Member 2 never belonged to anything; whom it asks will tell it.
  EXPECT_THAT(SavedIds(), ElementsAre(2, 3));
  // It stays so when the old data are deleted.
  cluster_.reset();
  absl::StatusOr<LocalCluster> cluster = LocalCluster::Open(directory_);
  ASSERT_TRUE(cluster.ok()) << cluster.status();
  ASSERT_TRUE(cluster->SetFounded().ok());
  std::filesystem::remove_all(MemberDirectory(directory_, 1));
  EXPECT_THAT(SavedIds(), ElementsAre(2, 3));
}

TEST_F(LocalClusterTest, WhoRunsIsNotRetiredByARescue) {
  ASSERT_NO_FATAL_FAILURE(SetSleeper());
  ASSERT_NO_FATAL_FAILURE(MakeMember(1));
  const absl::Status started = cluster_->Start(1);
  ASSERT_TRUE(started.ok()) << started;
  ASSERT_TRUE(Rescue(3).ok());
  EXPECT_THAT(SavedIds(), ElementsAre(1, 2, 3));
  ASSERT_TRUE(KillProcess(cluster_->ProcessOf({.id = 1}).value()).ok());
  EXPECT_THAT(SavedIds(), ElementsAre(2, 3));
}

TEST_F(LocalClusterTest, OnlyACopyOfItsDirectoryIsRefused) {
  const std::string copy = directory_ + ".copy";
  const std::string moved = directory_ + ".moved";
  const std::string link = directory_ + ".link";
  for (const std::string& path : {copy, moved, link}) {
    std::filesystem::remove_all(path);
  }
  std::filesystem::copy(directory_, copy,
                        std::filesystem::copy_options::recursive);
  EXPECT_THAT(std::string(LoadCluster(copy).status().message()),
              HasSubstr("is a copy of a cluster"));
  std::filesystem::rename(directory_, moved);
  std::filesystem::create_symlink(moved, link);
  for (const std::string& path : {moved, link}) {
    const absl::Status status = LoadCluster(path).status();
    EXPECT_TRUE(status.ok()) << status;
  }
}

TEST_F(LocalClusterTest, StopsThoughTheDiskIsFull) {
  ASSERT_NO_FATAL_FAILURE(SetSleeper());
  for (const uint64_t id : {1, 2}) {
    const absl::Status started = cluster_->Start(id);
    ASSERT_TRUE(started.ok()) << started;
  }
  // Nothing can be written in its place.
  std::filesystem::remove(ClusterFilePath(directory_));
  std::filesystem::create_directory(ClusterFilePath(directory_));
  EXPECT_FALSE(cluster_->SetFounded().ok());
  const absl::Status killed =
      KillProcess(cluster_->ProcessOf({.id = 1}).value());
  EXPECT_TRUE(killed.ok()) << killed;
  const absl::Status stopped = cluster_->Stop({2});
  EXPECT_TRUE(stopped.ok()) << stopped;
}

TEST_F(LocalClusterTest, AnUpgradeOpensAZooKeeperPortThatThenStays) {
  // The file as release 5f01520 wrote it.
  cluster_.reset();
  std::ofstream(ClusterFilePath(directory_)) << R"({"format": 1, "coordd": "",
      "flags": [], "founded": true, "members": [{"id": 3, "joins": false,
      "address": "127.0.0.1:7001", "metrics": "127.0.0.1:7002", "pid": 0,
      "start_ticks": 0, "boot_id": "", "retired": false}]})";
  const auto restart = [this] {
    cluster_.reset();
    cluster_ =
        std::make_unique<LocalCluster>(LocalCluster::Open(directory_).value());
    SetSleeper();
    EXPECT_TRUE(cluster_->Start(3).ok());
    EXPECT_TRUE(KillProcess(cluster_->ProcessOf({.id = 3}).value()).ok());
    return LoadCluster(directory_).value().ConnectString();
  };
  EXPECT_EQ(LoadCluster(directory_).value().ConnectString(), "");
  const std::string address = restart();
  EXPECT_THAT(address, HasSubstr("127.0.0.1:"));
  EXPECT_EQ(restart(), address);
}

TEST_F(LocalClusterTest, AnAttemptThatWasKilledIsNotInTheWay) {
  const std::string directory = directory_ + ".again";
  std::filesystem::remove_all(directory);
  std::filesystem::create_directory(directory);
  std::ofstream(directory + "/cluster.json.x1Y2z3") << "{";
  const absl::Status made =
      LocalCluster::Make(directory, 1, 0, "/bin/false", {}).status();
  EXPECT_TRUE(made.ok()) << made;
  const absl::Status twice =
      LocalCluster::Make(directory, 1, 0, "/bin/false", {}).status();
  EXPECT_THAT(std::string(twice.message()), HasSubstr("neither empty"));
}

TEST_F(LocalClusterTest, OnlyANewClusterGetsSmallLogFiles) {
  const auto environment = [this] {
    SetSleeper();
    EXPECT_TRUE(cluster_->Start(3).ok());
    const NamedProcess member = cluster_->ProcessOf({.id = 3}).value();
    while (StateOf(*member.process) == ProcessState::kRunning) {
      std::this_thread::yield();
    }
    std::string words;
    std::ifstream file(absl::StrCat("/proc/", member.process->pid, "/environ"));
    words.assign(std::istreambuf_iterator<char>(file), {});
    EXPECT_TRUE(KillProcess(member).ok());
    std::ranges::replace(words, '\0', ' ');
    return words;
  };
  EXPECT_THAT(environment(), HasSubstr(" COORDD_SEGMENT_BYTES=8388608 "));

  ClusterFile older = cluster_->file();
  older.flags.clear();
  cluster_.reset();
  ASSERT_TRUE(SaveCluster(directory_, older).ok());
  cluster_ =
      std::make_unique<LocalCluster>(LocalCluster::Open(directory_).value());
  EXPECT_THAT(environment(), AllOf(HasSubstr("QUORATE_IN_LOCAL_CLUSTER"),
                                   Not(HasSubstr("COORDD_SEGMENT_BYTES"))));
}

TEST_F(LocalClusterTest, FlagsChangeOnlyBeforeThereIsAnEnsemble) {
  EXPECT_FALSE(cluster_->MayChangeFlags());  // member 3 belongs to one
  std::filesystem::remove_all(DataOf(3));
  std::filesystem::create_directories(DataOf(3));
  const absl::Status confirmed = storage::HardStateFile::Create(
      *files_, DataOf(3), {{3}, {33}}, {.ensemble = {}, .bytes = "confirmed"});
  ASSERT_TRUE(confirmed.ok()) << confirmed;
  ASSERT_TRUE(cluster_->MayChangeFlags());
  const absl::Status changed = cluster_->SetFlags({"--limit=a=1"});
  EXPECT_TRUE(changed.ok()) << changed;
  // It has confirmed other limits, and would never take these.
  EXPECT_FALSE(std::filesystem::exists(DataOf(3)));
  const absl::StatusOr<ClusterFile> file = LoadCluster(directory_);
  ASSERT_TRUE(file.ok()) << file.status();
  EXPECT_THAT(file->flags,
              ElementsAre("--segment-bytes", "8388608", "--limit=a=1"));
  ASSERT_TRUE(cluster_->SetFounded().ok());
  EXPECT_FALSE(cluster_->MayChangeFlags());
}

}  // namespace
}  // namespace quorate::tools
