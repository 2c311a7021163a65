#include "coord/server/directory.h"

#include <chrono>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>

#include "absl/status/status.h"
#include "coord/consensus/state/options.h"
#include "coord/runtime/logger.h"
#include "coord/runtime/random_bits.h"
#include "coord/runtime/storage_error.h"
#include "coord/server/settings.h"
#include "coord/start/data_directory.h"
#include "coord/storage/file_names.h"
#include "coord/storage/history.h"
#include "coord/storage/testing/fault_file_system.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace quorate::server {
namespace {

using testing::EndsWith;

// Only one that runs goes on by itself.
TEST(DirectoryTest, WhoCannotStartForWantOfRoomIsStartedAgain) {
  storage::FaultFileSystem files(1);
  files.SetCapacity(0);
  Settings settings;
  settings.directory = "data";
  settings.id = {1};
  settings.replica.core.manifest =
      consensus::Manifest{.founders = {{{1}, "a:7400"}}, .limits = {}};
  std::ostringstream out;
  Logger logger(LogLevel::kInfo, LogFormat::kText, out);
  start::DataDirectory directory(files,
                                 {.path = settings.directory,
                                  .id = settings.id,
                                  .random_bits = RandomBits},
                                 logger);
  const absl::Status status =
      directory.Load({.flags = settings.replica.core}).status();
  ASSERT_TRUE(storage::IsDiskFull(status)) << status;
  EXPECT_THAT(Explain(status, settings),
              EndsWith("; free disk space, then start the member again"));
}

TEST(DirectoryTest, OnlyTheLastTwoRemovedMembersStay) {
  namespace fs = std::filesystem;
  const fs::path home = fs::path(testing::TempDir()) / "pruned";
  auto time = fs::file_time_type::clock::now();
  // The clock was set back before the last removal, that of member 1.
  for (const char* name :
       {"removed-1-1", "mine", "removed-3-1", "removed-2-1"}) {
    fs::create_directories(home / name);
    std::ofstream(home / name / "state") << "12345";
    fs::last_write_time(home / name, time += std::chrono::hours(1));
  }
  std::ostringstream out;
  Logger logger(LogLevel::kInfo, LogFormat::kText, out);
  PruneRemovedData((home / "removed-1-1").string(), logger);
  EXPECT_FALSE(fs::exists(home / "removed-3-1"));
  for (const char* name : {"removed-1-1", "mine", "removed-2-1"})
    EXPECT_TRUE(fs::exists(home / name / "state")) << name;

  std::ofstream(home / storage::SegmentName(2)) << "log";
  std::ofstream(home / storage::HistoryName(storage::SegmentName(1), 1))
      << "history";
  EXPECT_EQ(HistoryBytes(home.string()), 7u);
}

}  // namespace
}  // namespace quorate::server
