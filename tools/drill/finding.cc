#include "tools/drill/finding.h"

#include <algorithm>
#include <ostream>

#include "absl/strings/str_cat.h"

namespace quorate::tools {

size_t CountMet(const std::vector<Finding>& findings) {
  return static_cast<size_t>(std::ranges::count(findings, true, &Finding::met));
}

void AppendUnmet(absl::string_view where, const std::vector<Finding>& findings,
                 std::vector<std::string>& unmet) {
  for (const Finding& finding : findings) {
    if (finding.met) continue;
    unmet.push_back(
        absl::StrCat(where, ": ", finding.name, " (", finding.seen, ")"));
  }
}

void PrintFindings(const Console& console,
                   const std::vector<Finding>& findings) {
  for (const Finding& finding : findings) {
    console.out << "  "
                << console.Paint(finding.met ? Colour::kGreen : Colour::kRed,
                                 finding.met ? "seen    " : "NOT SEEN")
                << "  " << finding.sentence << ": " << finding.seen << "\n";
  }
  console.out << std::flush;
}

Json FindingsJson(const std::vector<Finding>& findings) {
  Json json = Json::array();
  for (const Finding& finding : findings) {
    json.push_back({{"claim", finding.name},
                    {"sentence", finding.sentence},
                    {"met", finding.met},
                    {"seen", finding.seen}});
  }
  return json;
}

Json TimelineJson(const std::vector<TimelineEntry>& entries) {
  Json json = Json::array();
  for (const TimelineEntry& entry : entries) {
    json.push_back({{"at_ms", entry.at_ms}, {"text", entry.text}});
  }
  return json;
}

}  // namespace quorate::tools
