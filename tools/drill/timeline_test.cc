#include "tools/drill/timeline.h"

#include <sstream>

#include "gtest/gtest.h"
#include "tools/common/console.h"

namespace quorate::tools {
namespace {

TEST(TimelineTest, PrintsStepsInTheOrderOfTheirTimes) {
  std::ostringstream out;
  const Console console{out, out};
  Timeline(console).Highlight({{51'100, "joined"}, {51'000, "refused"}});
  EXPECT_EQ(out.str(), "    51.0 s  refused\n    51.1 s  joined\n");
}

}  // namespace
}  // namespace quorate::tools
