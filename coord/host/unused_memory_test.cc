#include "coord/host/unused_memory.h"

#include <algorithm>
#include <cstddef>

#include "gtest/gtest.h"

namespace quorate::server {
namespace {

class UnusedMemoryTest : public testing::Test {
 protected:
  static constexpr size_t kMiB = size_t{1} << 20;

  size_t free_bytes_ = 0;
  UnusedMemory unused_{{.free_bytes = [this] { return free_bytes_; },
                        .release =
                            [this](size_t bytes) {
                              free_bytes_ -= std::min(bytes, free_bytes_);
                            }}};
};

TEST_F(UnusedMemoryTest, ReleasesWhatWasFreeForAWholePeriod) {
  unused_.Check(0);
  free_bytes_ = 8 * kMiB;
  unused_.Check(UnusedMemory::kPeriodMs);
  unused_.Check(2 * UnusedMemory::kPeriodMs - 1);
  EXPECT_EQ(free_bytes_, 8 * kMiB);
  unused_.Check(2 * UnusedMemory::kPeriodMs);
  EXPECT_EQ(free_bytes_, 0u);
}

TEST_F(UnusedMemoryTest, KeepsWhatWasReusedDuringThePeriod) {
  free_bytes_ = 8 * kMiB;
  unused_.Check(0);
  free_bytes_ = 3 * kMiB;
  unused_.Check(1);
  free_bytes_ = 8 * kMiB;
  unused_.Check(UnusedMemory::kPeriodMs);
  EXPECT_EQ(free_bytes_, 5 * kMiB);
}

}  // namespace
}  // namespace quorate::server
