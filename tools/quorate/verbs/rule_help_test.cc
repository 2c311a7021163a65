#include "tools/quorate/verbs/rule_help.h"

#include <sstream>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "coord/consensus/membership/limits.h"
#include "coord/consensus/membership/rule.h"
#include "coord/runtime/json.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tools/common/failure.h"

namespace quorate::tools {
namespace {

using ::testing::HasSubstr;

std::string RuleHelp(const std::vector<std::string>& words, bool json = false) {
  std::ostringstream out;
  EXPECT_TRUE(PrintRuleHelp({out, out, json}, words).ok());
  return out.str();
}

TEST(RuleHelpTest, ThePageHasEachRuleUnderItsNumberAndName) {
  for (int rule = 1; rule < consensus::kRuleCount; ++rule) {
    const std::string heading =
        absl::StrCat("Rule ", rule, ": ",
                     RuleName(static_cast<consensus::Rule>(rule)), "\n");
    const std::string text = RuleHelp({absl::StrCat(rule)});
    EXPECT_THAT(text, testing::StartsWith(heading));
    EXPECT_THAT(text, HasSubstr("\nIt prevents "));
    // The other scenarios are tests, which do harm on purpose.
    EXPECT_THAT(text, testing::Not(HasSubstr("tests/scenarios/rule_")));
    EXPECT_THAT(RuleHelp({}), HasSubstr(heading));
  }
}

TEST(RuleHelpTest, TheListHasOneSentenceForEachRule) {
  const std::vector<std::string> lines =
      absl::StrSplit(RuleHelp({}, /*json=*/true), '\n', absl::SkipEmpty());
  EXPECT_EQ(lines.size(), consensus::kRuleCount - 1u);
  for (const std::string& line : lines) {
    const auto sentence =
        Json::Parse(line).value().at("statement").get<std::string>();
    EXPECT_EQ(sentence.find('.'), sentence.size() - 1) << sentence;
  }
}

TEST(RuleHelpTest, EveryNamedLimitExists) {
  std::vector<std::string> known = {"none"};
  const consensus::Limits limits;
  consensus::ForEachLimit(limits, [&](absl::string_view name, auto) {
    known.push_back(absl::StrCat("`", name, "`"));
  });
  for (int rule = 1; rule < consensus::kRuleCount; ++rule) {
    const std::vector<std::string> parts =
        absl::StrSplit(RuleHelp({absl::StrCat(rule)}), "\n- Limits: ");
    ASSERT_EQ(parts.size(), 2u) << rule;
    const std::vector<std::string> named =
        absl::StrSplit(parts[1].substr(0, parts[1].find('\n')), ", ");
    EXPECT_THAT(named, testing::IsSubsetOf(known)) << rule;
  }
}

TEST(RuleHelpTest, RefusesWhatIsNoRule) {
  const std::string unused = absl::StrCat(consensus::kRuleCount);
  for (const std::string word : {"0", unused.c_str(), "x", "", "1 4"}) {
    std::ostringstream out;
    EXPECT_EQ(KindOf(PrintRuleHelp({out, out}, {word})), "Usage") << word;
    EXPECT_EQ(out.str(), "");
  }
}

}  // namespace
}  // namespace quorate::tools
