// `quorate help rules` and `quorate help rule N`. Their text is the page
// docs/reference/rules.md, which is compiled in.

#ifndef QUORATE_TOOLS_QUORATE_VERBS_RULE_HELP_H_
#define QUORATE_TOOLS_QUORATE_VERBS_RULE_HELP_H_

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "tools/common/console.h"

namespace quorate::tools {

// Explains the rule whose number is in `words`, or lists all rules if it is
// empty. Fails with Usage for any other words.
absl::Status PrintRuleHelp(const Console& console,
                           const std::vector<std::string>& words);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_QUORATE_VERBS_RULE_HELP_H_
