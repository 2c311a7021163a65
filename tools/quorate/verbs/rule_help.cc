#include "tools/quorate/verbs/rule_help.h"

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "coord/consensus/membership/rule.h"
#include "tools/common/failure.h"
#include "tools/common/printable.h"

namespace quorate::tools {
namespace {

// One section for each rule, in order. Its first paragraph states the rule.
constexpr char kRulesPage[] =
#include "tools/quorate/verbs/rules.md.inc"
    ;

}  // namespace

absl::Status PrintRuleHelp(const Console& console,
                           const std::vector<std::string>& words) {
  const std::string asked = absl::StrJoin(words, " ");
  int wanted = 0;
  if (!words.empty() && (!absl::SimpleAtoi(asked, &wanted) || wanted < 1 ||
                         wanted >= consensus::kRuleCount)) {
    return UsageError(absl::StrCat(
        "expected a rule from 1 to ", consensus::kRuleCount - 1, "; found \"",
        Printable(asked, 100), "\"; see quorate help rules"));
  }
  const std::vector<std::string> sections = absl::StrSplit(kRulesPage, "\n## ");
  for (int rule = 1; rule < consensus::kRuleCount; ++rule) {
    if (wanted != 0 && rule != wanted) continue;
    const std::string text(absl::StripAsciiWhitespace(sections[rule]));
    const std::vector<std::string> parts = absl::StrSplit(text, "\n\n");
    console.Print({{"rule", rule},
                   {"rule_name", RuleName(static_cast<consensus::Rule>(rule))},
                   {"statement", absl::StrReplaceAll(parts[1], {{"\n", " "}})},
                   {"text", text}},
                  wanted != 0 ? text
                              : absl::StrReplaceAll(parts[0] + "\n" + parts[1],
                                                    {{"\n", "\n  "}}));
  }
  console.Remark(wanted == 0
                     ? "\nquorate help rule N explains one of them."
                     : "\nquorate member limits shows the limits' values. "
                       "The lessons need the source tree.");
  return absl::OkStatus();
}

}  // namespace quorate::tools
