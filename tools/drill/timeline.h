// Timeline: what happened when, printed as it happens and kept for the report.

#ifndef QUORATE_TOOLS_DRILL_TIMELINE_H_
#define QUORATE_TOOLS_DRILL_TIMELINE_H_

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "absl/strings/string_view.h"
#include "tools/common/console.h"

namespace quorate::tools {

struct TimelineEntry {
  int64_t at_ms = 0;  // since the run began, by the monotonic clock
  std::string text = {};
};

// Keeps `entries` sorted by time.
void InsertByTime(TimelineEntry entry, std::vector<TimelineEntry>& entries);

// Prints a heading, and a paragraph that is wrapped at 80 columns.
void PrintParagraph(const Console& console, absl::string_view heading,
                    absl::string_view paragraph);

// Not thread-safe, except for NowMs().
class Timeline {
 public:
  // Prints nothing with console.json. `console` must outlive it.
  explicit Timeline(const Console& console, bool verbose = true)
      : console_(console), verbose_(verbose) {}

  // Records a detail, which is printed only with `verbose`.
  void Say(absl::string_view text);
  // Records steps of the story, and prints them in the order of their times.
  void Highlight(std::vector<TimelineEntry> steps);
  // Prints a heading and a paragraph without recording them.
  void Introduce(absl::string_view heading, absl::string_view paragraph) const;
  int64_t NowMs() const;  // since the run began
  const std::vector<TimelineEntry>& entries() const { return entries_; }

 private:
  const Console& console_;
  const bool verbose_;
  const std::chrono::steady_clock::time_point began_ =
      std::chrono::steady_clock::now();
  std::vector<TimelineEntry> entries_ = {};
};

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_DRILL_TIMELINE_H_
