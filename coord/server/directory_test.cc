#include "coord/server/directory.h"

#include <sstream>
#include <string>

#include "absl/status/status.h"
#include "coord/consensus/options.h"
#include "coord/runtime/logger.h"
#include "coord/runtime/storage_error.h"
#include "coord/server/settings.h"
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
  const absl::Status status = OpenDirectory(files, settings, logger).status();
  ASSERT_TRUE(storage::IsDiskFull(status)) << status;
  EXPECT_THAT(Explain(status, settings),
              EndsWith("; free disk space, then start the member again"));
}

}  // namespace
}  // namespace quorate::server
