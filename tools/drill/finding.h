// Findings: claims together with the evidence for them, and the parts of a
// report that both drills share.

#ifndef QUORATE_TOOLS_DRILL_FINDING_H_
#define QUORATE_TOOLS_DRILL_FINDING_H_

#include <cstddef>
#include <string>
#include <vector>

#include "absl/strings/string_view.h"
#include "coord/runtime/json.h"
#include "tools/common/console.h"
#include "tools/drill/timeline.h"

namespace quorate::tools {

struct Finding {
  std::string name = {};      // stable, for scripts: "two-leaders"
  std::string sentence = {};  // what is claimed
  bool met = false;
  std::string seen = {};  // the measurements that decided
};

// What a claim's check returns.
struct Evidence {
  bool met = false;
  std::string seen = {};
};

// One row of a table of claims. `Facts` is what the check looks at.
template <typename Id, typename Facts>
struct ClaimRow {
  Id id;
  const char* name;
  const char* sentence;
  Evidence (*check)(const Facts&);
};

template <typename Id, typename Facts, size_t kRows>
Finding JudgeByTable(const ClaimRow<Id, Facts> (&table)[kRows], Id id,
                     const Facts& facts) {
  for (const ClaimRow<Id, Facts>& row : table) {
    if (row.id != id) continue;
    const Evidence evidence = row.check(facts);
    return {row.name, row.sentence, evidence.met, evidence.seen};
  }
  return {};
}

size_t CountMet(const std::vector<Finding>& findings);

// Appends "WHERE: name (seen)" for each claim that was not met.
void AppendUnmet(absl::string_view where, const std::vector<Finding>& findings,
                 std::vector<std::string>& unmet);

void PrintFindings(const Console& console,
                   const std::vector<Finding>& findings);
Json FindingsJson(const std::vector<Finding>& findings);
Json TimelineJson(const std::vector<TimelineEntry>& entries);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_DRILL_FINDING_H_
