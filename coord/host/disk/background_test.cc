#include "coord/host/disk/background.h"

#include "gtest/gtest.h"

namespace quorate::server {
namespace {

TEST(BackgroundTest, RestsAsLongAsItHasWorked) {
  EXPECT_EQ(RestUs(0), 0);
  EXPECT_EQ(RestUs(999), 0);
  EXPECT_EQ(RestUs(1'000), 1'000);
  EXPECT_EQ(RestUs(40'000), 40'000);
}

TEST(BackgroundTest, APauseOfTheProcessWasNoWork) {
  EXPECT_EQ(RestUs(600'000'000), 100'000);
}

}  // namespace
}  // namespace quorate::server
