#include "tools/common/proc_stat.h"

#include <optional>
#include <string>

#include "gtest/gtest.h"

namespace quorate::tools {
namespace {

TEST(ProcStatTest, ReadsTheFieldsAfterAnyName) {
  std::string text = "42 (a) b (c) T";
  for (int field = 4; field <= 32; ++field) text += " " + std::to_string(field);
  const std::optional<ProcStat> stat = ParseProcStat(text + " 33 34\n");
  ASSERT_TRUE(stat);
  EXPECT_EQ(stat->state, 'T');
  EXPECT_EQ(stat->parent, 4);
  EXPECT_EQ(stat->group, 5);
  EXPECT_EQ(stat->user_ticks, 14);
  EXPECT_EQ(stat->system_ticks, 15);
  EXPECT_EQ(stat->threads, 20);
  EXPECT_EQ(stat->start_ticks, 22u);
  EXPECT_EQ(stat->ignored_signals, 33u);
  EXPECT_FALSE(ParseProcStat(text));
  EXPECT_FALSE(ParseProcStat(""));
}

}  // namespace
}  // namespace quorate::tools
