#include "tools/zookeeper/live_tree.h"

#include "gtest/gtest.h"

namespace quorate::tools::zk {
namespace {

TEST(TreeSummaryTest, IsReadFromSrvr) {
  const TreeSummary summary =
      ParseSummary("Zxid: 0x20000000a\nMode: leader\nNode count: 6\n")
          .value_or(TreeSummary());
  EXPECT_EQ(summary.zxid, consensus::Zxid(2, 10));
  EXPECT_EQ(summary.znodes, 5u);
  EXPECT_FALSE(ParseSummary("This ZooKeeper instance is not serving\n"));
}

TEST(TreeSummaryTest, ShowsOutdatedAndForeignFiles) {
  const TreeSummary live = {{2, 10}, 5};
  const auto breaks = [&](const TreeSummary& copy, const TreeSummary& after) {
    return CompareSummaries(live, copy, after).verdict == Verdict::kBreaks;
  };
  EXPECT_FALSE(breaks(live, live));
  EXPECT_FALSE(breaks({{2, 11}, 6}, {{2, 12}, 5}));
  EXPECT_TRUE(breaks({{2, 9}, 5}, live));
  EXPECT_TRUE(breaks({{3, 1}, 5}, live));
  EXPECT_TRUE(breaks({{2, 10}, 6}, live));
}

}  // namespace
}  // namespace quorate::tools::zk
