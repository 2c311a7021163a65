#include "tests/faults/nemesis/schedule.h"

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "gtest/gtest.h"

namespace quorate::faults {
namespace {

const std::vector<FaultKind>& Kinds() {
  static const auto* const kinds = new std::vector<FaultKind>{
      {.name = "cut", .lane = Lane::kLinks},
      {.name = "slow", .lane = Lane::kLinks, .min_ms = 3'000, .max_ms = 3'000},
      {.name = "kill", .lane = Lane::kProcesses},
      {.name = "jump", .lane = Lane::kClocks, .min_ms = 100, .max_ms = 200}};
  return *kinds;
}

Lane LaneOf(const std::string& name) {
  for (const FaultKind& kind : Kinds()) {
    if (kind.name == name) return kind.lane;
  }
  ADD_FAILURE() << name;
  return Lane::kLinks;
}

TEST(ScheduleTest, FollowsFromItsSeed) {
  const auto schedule = MakeSchedule(Kinds(), 7, 1'000, 60'000);
  EXPECT_EQ(schedule, MakeSchedule(Kinds(), 7, 1'000, 60'000));
  EXPECT_NE(schedule, MakeSchedule(Kinds(), 8, 1'000, 60'000));
}

TEST(ScheduleTest, KeepsWithinItsTime) {
  for (uint64_t seed = 1; seed <= 200; ++seed) {
    const auto schedule = MakeSchedule(Kinds(), seed, 1'000, 30'000);
    ASSERT_FALSE(schedule.empty()) << seed;
    int64_t last_ms = 1'000;
    for (const ScheduledFault& fault : schedule) {
      EXPECT_GE(fault.begin_ms, last_ms) << seed;
      EXPECT_GE(fault.end_ms, fault.begin_ms) << seed;
      EXPECT_LE(fault.end_ms, 30'000) << seed;
      last_ms = fault.begin_ms;
    }
  }
}

TEST(ScheduleTest, AtMostTwoAtATimeAndNeverTwoOfALane) {
  int overlaps = 0;
  for (uint64_t seed = 1; seed <= 200; ++seed) {
    const auto schedule = MakeSchedule(Kinds(), seed, 0, 60'000);
    for (size_t i = 0; i < schedule.size(); ++i) {
      int others = 0;
      for (size_t j = 0; j < i; ++j) {
        if (schedule[j].end_ms <= schedule[i].begin_ms) continue;
        ++others;
        EXPECT_NE(LaneOf(schedule[i].fault), LaneOf(schedule[j].fault)) << seed;
      }
      EXPECT_LE(others, 1) << seed;
      overlaps += others;
    }
  }
  EXPECT_GT(overlaps, 100);
}

TEST(ScheduleTest, EachKindComesBeforeAnyComesAgain) {
  const auto schedule = MakeSchedule(Kinds(), 3, 0, 120'000);
  ASSERT_GE(schedule.size(), 8u);
  for (size_t deal = 0; deal < 2; ++deal) {
    std::map<std::string, int> seen;
    for (size_t i = 0; i < Kinds().size(); ++i) {
      ++seen[schedule[deal * Kinds().size() + i].fault];
    }
    EXPECT_EQ(seen.size(), Kinds().size());
  }
}

TEST(ScheduleTest, NothingToDo) {
  EXPECT_TRUE(MakeSchedule({}, 1, 0, 60'000).empty());
  EXPECT_TRUE(MakeSchedule(Kinds(), 1, 60'000, 60'000).empty());
}

TEST(ScheduleTest, IsPrinted) {
  EXPECT_EQ(Describe({{"cut", 1'500, 4'000, 9}, {"kill", 12'000, 13'210, 1}}),
            "   1.5 s to   4.0 s  cut\n"
            "  12.0 s to  13.2 s  kill\n");
}

TEST(ScheduleTest, NamedFaultsComeFirstInOrderHoweverShortTheRoundIs) {
  for (uint64_t seed = 1; seed <= 200; ++seed) {
    const bool is_short = seed % 2 == 0;
    const auto schedule = MakeSchedule(
        Kinds(), seed, 1'000, is_short ? 1 : 60'000, /*are_named=*/true);
    ASSERT_GE(schedule.size(), Kinds().size()) << seed;
    EXPECT_EQ(schedule.back().is_required, is_short) << seed;
    for (size_t i = 0; i < Kinds().size(); ++i) {
      EXPECT_EQ(schedule[i].fault, Kinds()[i].name) << seed;
      EXPECT_TRUE(schedule[i].is_required) << seed;
      EXPECT_GE(schedule[i].end_ms - schedule[i].begin_ms, Kinds()[i].min_ms);
    }
  }
}

}  // namespace
}  // namespace quorate::faults
