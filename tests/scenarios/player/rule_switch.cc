#include "tests/scenarios/player/rule_switch.h"

#include <vector>

#include "absl/status/status.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "coord/base/check.h"
#include "coord/consensus/guard.h"

namespace quorate::scenarios {
namespace {

using consensus::Guard;
using consensus::Rule;

static_assert(static_cast<int>(Guard::kRule23RescueMints) ==
                  consensus::kRuleCount - 1,
              "each rule's guard has the rule's number");

absl::Status UnknownRule(absl::string_view word) {
  std::string message =
      absl::StrCat("there is no rule \"", word,
                   "\"; expected numbers from this list, as in 14 or 14,15:");
  for (int number = 1; number < consensus::kRuleCount; ++number) {
    absl::StrAppendFormat(&message, "\n%4d  %s", number,
                          RuleName(static_cast<Rule>(number)));
  }
  return absl::InvalidArgumentError(message);
}

}  // namespace

absl::StatusOr<RuleSet> ParseRules(absl::string_view text) {
  RuleSet rules;
  for (const absl::string_view word : absl::StrSplit(text, ',')) {
    int number = 0;
    if (!absl::SimpleAtoi(word, &number) || number < 1 ||
        number >= consensus::kRuleCount) {
      return UnknownRule(word);
    }
    rules.insert(static_cast<Rule>(number));
  }
  return rules;
}

std::string NameOfRun(const RuleSet& without) {
  if (without.empty()) return "with all rules";
  std::vector<int> numbers;
  numbers.reserve(without.size());
  for (const Rule rule : without) numbers.push_back(static_cast<int>(rule));
  if (numbers.size() == 1) return absl::StrCat("without rule ", numbers[0]);
  return absl::StrCat("without rules ",
                      absl::StrJoin(numbers.begin(), numbers.end() - 1, ", "),
                      " and ", numbers.back());
}

std::string ExplainAbsence(const RuleSet& without) {
  if (NeedsStaticLists(without)) {
    return "Without rule 2, each member trusts its own list of servers, which "
           "also switches off rules 3 to 18. The founders list only each "
           "other, and a member \"refuses by rule 6\" any sender that it does "
           "not list.";
  }
  if (without.contains(Rule::kBothMajorities)) {
    return "Without rule 9, a member that knows of a change counts only the "
           "new voters.";
  }
  return "";
}

RulesOff::RulesOff(const RuleSet& rules)
    : has_rule_10_(rules.contains(Rule::kEffectiveOnAppend)) {
  for (const Rule rule : rules) {
    if (rule == Rule::kBothMajorities) {
      // The rule's own guard pools old and new voters, a different mistake.
      AlsoSwitchOff(Guard::kQuorumOfBothInCommit);
      AlsoSwitchOff(Guard::kQuorumOfBothInElection);
      AlsoSwitchOff(Guard::kQuorumOfBothInReads);
    } else if (rule != Rule::kEffectiveOnAppend) {
      AlsoSwitchOff(static_cast<Guard>(rule));
    }
  }
  SetCheckFailureHandler([](const char*, const char* file, int line) {
    throw RunAborted{absl::StrCat("a member failed the internal check at ",
                                  file, ":", line)};
  });
}

void RulesOff::OnFounded() const {
  if (has_rule_10_) AlsoSwitchOff(Guard::kRule10EffectiveOnAppend);
}

RulesOff::~RulesOff() {
  SetCheckFailureHandler(nullptr);
  SwitchOff(Guard::kNone);
}

}  // namespace quorate::scenarios
