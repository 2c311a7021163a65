// Switches membership rules off in the simulated members.

#ifndef QUORATE_TESTS_SCENARIOS_PLAYER_RULE_SWITCH_H_
#define QUORATE_TESTS_SCENARIOS_PLAYER_RULE_SWITCH_H_

#include <set>
#include <string>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "coord/consensus/membership/rule.h"

namespace quorate::scenarios {

using RuleSet = std::set<consensus::Rule>;

// Parses "14" or "14,15". The error lists all rules.
absl::StatusOr<RuleSet> ParseRules(absl::string_view text);

// "with all rules", "without rule 14" or "without rules 14 and 15".
std::string NameOfRun(const RuleSet& without);

// Says what takes the place of these rules, or returns "" if that is obvious.
std::string ExplainAbsence(const RuleSet& without);

// No guard lets empty members elect a leader, so a run without rule 2 uses the
// drills' static membership.
inline bool NeedsStaticLists(const RuleSet& without) {
  return without.contains(consensus::Rule::kNoSelfStart);
}

// Thrown when a run without a rule cannot go on.
struct RunAborted {
  std::string why;
};

// While it exists, the rules are off in the whole process, and a failed
// QUORATE_CHECK throws RunAborted. No other thread may run meanwhile.
class RulesOff {
 public:
  explicit RulesOff(const RuleSet& rules);
  RulesOff(const RulesOff&) = delete;
  RulesOff& operator=(const RulesOff&) = delete;
  ~RulesOff();

  // Rule 10 stays on until this call, because no first leader could be elected
  // by a configuration that must be committed before it counts.
  void OnFounded() const;

 private:
  const bool has_rule_10_;
};

}  // namespace quorate::scenarios

#endif  // QUORATE_TESTS_SCENARIOS_PLAYER_RULE_SWITCH_H_
