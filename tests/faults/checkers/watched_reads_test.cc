#include "tests/faults/checkers/watched_reads.h"

#include <cstdint>

#include "gtest/gtest.h"

namespace quorate::faults {
namespace {

// Checks a session that first reads version 5, beside another session.
bool Accepts(int32_t version, int64_t events) {
  return CheckWatchedReads(
             {{{.session = 1, .version = 5},
               {.session = 2, .version = 9, .events = 3},
               {.session = 1, .version = version, .events = events}}})
      .ok();
}

TEST(WatchedReadsTest, AcceptsOneEventForAnyNumberOfChanges) {
  EXPECT_TRUE(Accepts(5, 0));
  EXPECT_TRUE(Accepts(6, 1));
  EXPECT_TRUE(Accepts(8, 1));
}

TEST(WatchedReadsTest, RejectsLostAndSurplusEventsAndOlderData) {
  EXPECT_FALSE(Accepts(6, 0));
  EXPECT_FALSE(Accepts(5, 1));
  EXPECT_FALSE(Accepts(7, 2));
  EXPECT_FALSE(Accepts(4, 1));
}

}  // namespace
}  // namespace quorate::faults
