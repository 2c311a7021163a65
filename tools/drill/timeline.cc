#include "tools/drill/timeline.h"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <ostream>
#include <string>

#include "absl/strings/str_format.h"
#include "absl/strings/string_view.h"
#include "tools/common/console.h"

namespace quorate::tools {

int64_t Timeline::NowMs() const {
  return std::chrono::duration_cast<std::chrono::milliseconds>(
             std::chrono::steady_clock::now() - began_)
      .count();
}

void Timeline::Introduce(absl::string_view heading,
                         absl::string_view paragraph) const {
  constexpr size_t kColumns = 80;
  if (console_.json) return;
  console_.out << "\n" << console_.Paint(Colour::kBold, heading) << "\n";
  while (paragraph.size() > kColumns) {
    const size_t space = paragraph.rfind(' ', kColumns);
    if (space == absl::string_view::npos) break;
    console_.out << paragraph.substr(0, space) << "\n";
    paragraph.remove_prefix(space + 1);
  }
  console_.out << paragraph << std::endl;
}

void Timeline::Say(absl::string_view text) {
  if (verbose_) return Highlight(text);
  entries_.push_back({NowMs(), std::string(text)});
}

void Timeline::Highlight(absl::string_view text) {
  const int64_t at_ms = NowMs();
  entries_.push_back({at_ms, std::string(text)});
  if (console_.json) return;
  console_.out << absl::StrFormat("  %6.1f s  %s", at_ms / 1000.0, text)
               << std::endl;
}

}  // namespace quorate::tools
