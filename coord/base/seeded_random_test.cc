#include "coord/base/seeded_random.h"

#include <array>
#include <cstdint>
#include <limits>
#include <set>

#include "gtest/gtest.h"

namespace quorate {
namespace {

TEST(SeededRandomTest, SequenceIsFixedForEver) {
  // By the C++ standard ([rand.predef]) the 10000th number of mt19937_64 with
  // its default seed is this one. Recorded failures rely on it.
  SeededRandom random{5489};
  for (int i = 1; i < 10'000; ++i) random.Next();
  EXPECT_EQ(random.Next(), 9981545732273789042u);
}

TEST(SeededRandomTest, SeedsGiveDifferentSequences) {
  SeededRandom first(1);
  SeededRandom same(1);
  SeededRandom other(2);
  const uint64_t value = first.Next();
  EXPECT_EQ(same.Next(), value);
  EXPECT_NE(other.Next(), value);
}

TEST(SeededRandomTest, BelowReachesEveryValueEvenly) {
  SeededRandom random{7};
  std::array<int, 6> counts = {};
  for (int i = 0; i < 60'000; ++i) ++counts[random.Below(6)];
  for (int count : counts) EXPECT_NEAR(count, 10'000, 500);
}

TEST(SeededRandomTest, BelowOneIsZero) {
  SeededRandom random{7};
  for (int i = 0; i < 100; ++i) EXPECT_EQ(random.Below(1), 0u);
}

TEST(SeededRandomTest, BetweenIncludesBothEnds) {
  SeededRandom random{7};
  std::set<int64_t> seen;
  for (int i = 0; i < 1'000; ++i) seen.insert(random.Between(-2, 2));
  EXPECT_EQ(seen, (std::set<int64_t>{-2, -1, 0, 1, 2}));
  EXPECT_EQ(random.Between(9, 9), 9);
}

TEST(SeededRandomTest, BetweenCoversTheWholeRange) {
  constexpr int64_t kLow = std::numeric_limits<int64_t>::min();
  constexpr int64_t kHigh = std::numeric_limits<int64_t>::max();
  SeededRandom random{7};
  int negative = 0;
  for (int i = 0; i < 1'000; ++i) {
    if (random.Between(kLow, kHigh) < 0) ++negative;
  }
  EXPECT_NEAR(negative, 500, 100);
}

TEST(SeededRandomTest, ChanceIsPerMillion) {
  SeededRandom random{7};
  int hits = 0;
  for (int i = 0; i < 10'000; ++i) {
    EXPECT_FALSE(random.Chance(0));
    EXPECT_TRUE(random.Chance(1'000'000));
    if (random.Chance(250'000)) ++hits;
  }
  EXPECT_NEAR(hits, 2'500, 200);
}

}  // namespace
}  // namespace quorate
