#include "tools/quorate/verbs/broker/line_format.h"

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace quorate::tools {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

TEST(LineFormatTest, KeysAreAsMeant) {
  LineFormat format("\\t");
  const LineFormat::Parts parts = format.Split("\xef\xbb\xbfkey\t1\t2").value();
  EXPECT_EQ(parts.key, "key");
  EXPECT_EQ(parts.value, "1\t2");
  EXPECT_TRUE(format.Warnings().empty());
}

TEST(LineFormatTest, KeepsOddLinesAndWarns) {
  LineFormat format(",");
  EXPECT_EQ(format.Split("a,1\r")->value, "1\r");
  EXPECT_FALSE(format.Split("b;2")->key.has_value());
  EXPECT_THAT(format.Warnings(),
              ElementsAre(HasSubstr("first line 2, lack the separator \",\""),
                          HasSubstr("first line 1, contain a carriage")));
}

TEST(LineFormatTest, RefusesUtf16) {
  EXPECT_THAT(LineFormat("").Split("\xff\xfex").status().ToString(),
              HasSubstr("UTF-16"));
}

}  // namespace
}  // namespace quorate::tools
