#include "tools/common/words.h"

#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace quorate::tools {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

TEST(WordsTest, BlanksCommentsAndQuotes) {
  EXPECT_THAT(*SplitWords("  get  /a\t--stat "),
              ElementsAre("get", "/a", "--stat"));
  EXPECT_THAT(*SplitWords("get /a # a comment"), ElementsAre("get", "/a"));
  EXPECT_THAT(*SplitWords("set /a#b c"), ElementsAre("set", "/a#b", "c"));
  EXPECT_THAT(*SplitWords(""), IsEmpty());
  EXPECT_THAT(*SplitWords("'a b' \"c d\" '' \"\""),
              ElementsAre("a b", "c d", "", ""));
  EXPECT_THAT(*SplitWords("a'b c'd\\ e"), ElementsAre("ab cd e"));
  EXPECT_THAT(*SplitWords("'\\n' \"\\n\\t\\\"\\\\\\x41\""),
              ElementsAre("\\n", "\n\t\"\\A"));
}

TEST(WordsTest, WarnsWhereDataLosesCharacters) {
  const auto warnings_of = [](const char* line) {
    std::vector<std::string> warnings;
    EXPECT_TRUE(SplitWords(line, &warnings).ok()) << line;
    return warnings;
  };
  EXPECT_THAT(warnings_of(R"(set /a {"rate":5})"),
              ElementsAre(HasSubstr(R"({"rate":5} is read as {rate:5})")));
  EXPECT_THAT(warnings_of(R"(set /a C:\Users)"),
              ElementsAre(HasSubstr("is read as C:Users")));
  for (const char* line : {"create /a #ff0000", "# old Mac\rcreate /a"}) {
    EXPECT_THAT(warnings_of(line), ElementsAre(HasSubstr("as a comment")));
  }
  for (const char* line :
       {R"(set /a\ b '{"rate":5}' # comment)", R"(set /a 'it'\''s')",
        R"(create /a "x\ty" --acl="world:anyone:r")", "#get /a"}) {
    EXPECT_THAT(warnings_of(line), IsEmpty());
  }
}

TEST(WordsTest, AQuotedWordIsReadBack) {
  EXPECT_EQ(QuoteWord("a.example:1,/b-c"), "a.example:1,/b-c");
  EXPECT_EQ(QuoteWord("$(a)"), "'$(a)'");
  for (const char* text : {"", "a b", "it's", "[::1]:7400", "#\\\""}) {
    EXPECT_THAT(SplitWords(QuoteWord(text)).value(),
                testing::ElementsAre(text));
  }
}

TEST(WordsTest, Errors) {
  for (const char* bad :
       {"'a", "\"a", "a\\", "\"\\", "\"\\q\"", "\"\\x4\"", "\"\\xzz\""}) {
    EXPECT_FALSE(SplitWords(bad).ok()) << bad;
  }
}

}  // namespace
}  // namespace quorate::tools
