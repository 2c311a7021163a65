#include "coord/runtime/process_stats.h"

#include <fcntl.h>
#include <unistd.h>

#include <cstdint>

#include "gtest/gtest.h"

namespace quorate::server {
namespace {

TEST(ProcessStatsTest, CountsOpenFilesWhateverTheirNumbersAre) {
  const uint64_t before = ReadProcessStats().open_files;
  const int file = fcntl(STDERR_FILENO, F_DUPFD_CLOEXEC, /*at least*/ 200);
  ASSERT_GE(file, 0);
  EXPECT_EQ(ReadProcessStats().open_files, before + 1);
  close(file);
  EXPECT_EQ(ReadProcessStats().open_files, before);
}

}  // namespace
}  // namespace quorate::server
