#include "coord/runtime/open_files.h"

#include <sys/resource.h>

#include "gtest/gtest.h"

namespace quorate::server {
namespace {

TEST(OpenFilesTest, RaisesTheSoftLimitToTheHardOne) {
  rlimit limit = {};
  ASSERT_EQ(getrlimit(RLIMIT_NOFILE, &limit), 0);
  const rlim_t most = limit.rlim_max;
  limit.rlim_cur = 64;
  ASSERT_EQ(setrlimit(RLIMIT_NOFILE, &limit), 0);
  AllowMostOpenFiles();
  ASSERT_EQ(getrlimit(RLIMIT_NOFILE, &limit), 0);
  EXPECT_EQ(limit.rlim_cur, most);
  EXPECT_EQ(limit.rlim_max, most);
}

}  // namespace
}  // namespace quorate::server
