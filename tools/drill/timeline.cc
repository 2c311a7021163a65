#include "tools/drill/timeline.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <ostream>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "absl/strings/string_view.h"
#include "tools/common/console.h"

namespace quorate::tools {

void InsertByTime(TimelineEntry entry, std::vector<TimelineEntry>& entries) {
  const auto place =
      std::ranges::upper_bound(entries, entry.at_ms, {}, &TimelineEntry::at_ms);
  entries.insert(place, std::move(entry));
}

void PrintParagraph(const Console& console, absl::string_view heading,
                    absl::string_view paragraph) {
  constexpr size_t kColumns = 80;
  console.out << "\n" << console.Paint(Colour::kBold, heading) << "\n";
  while (paragraph.size() > kColumns) {
    const size_t space = paragraph.rfind(' ', kColumns);
    if (space == absl::string_view::npos) break;
    console.out << paragraph.substr(0, space) << "\n";
    paragraph.remove_prefix(space + 1);
  }
  console.out << paragraph << std::endl;
}

int64_t Timeline::NowMs() const {
  return std::chrono::duration_cast<std::chrono::milliseconds>(
             std::chrono::steady_clock::now() - began_)
      .count();
}

void Timeline::Introduce(absl::string_view heading,
                         absl::string_view paragraph) const {
  if (!console_.json) PrintParagraph(console_, heading, paragraph);
}

void Timeline::Say(absl::string_view text) {
  if (verbose_) return Highlight({{NowMs(), std::string(text)}});
  entries_.push_back({NowMs(), std::string(text)});
}

void Timeline::Highlight(std::vector<TimelineEntry> steps) {
  std::ranges::stable_sort(steps, {}, &TimelineEntry::at_ms);
  for (const TimelineEntry& step : steps) {
    InsertByTime(step, entries_);
    if (console_.json) continue;
    console_.out << absl::StrFormat("  %6.1f s  %s",
                                    static_cast<double>(step.at_ms) / 1000.0,
                                    step.text)
                 << std::endl;
  }
}

}  // namespace quorate::tools
