#include "tests/scenarios/player/narration.h"

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"

namespace quorate::scenarios {
namespace {

void AppendComment(absl::string_view comment, std::string& text) {
  const absl::string_view words = absl::StripAsciiWhitespace(comment.substr(1));
  absl::StrAppend(&text, text.empty() || words.empty() ? "" : " ", words);
}

}  // namespace

Narration NarrationOf(const Script& script) {
  std::vector<std::string> lines;
  for (const Step& step : script.steps) {
    lines.insert(lines.end(), step.comments.begin(), step.comments.end());
    for (const Step::Line& line : step.commands) lines.push_back(line.text);
  }
  // A script begins with a comment, and has a command.
  Narration narration;
  size_t at = 0;
  if (lines[1] == "#") AppendComment(lines[at++], narration.title);
  while (lines[at].starts_with('#'))
    AppendComment(lines[at++], narration.story);
  Narration::Remark remark;
  for (; at < lines.size(); ++at) {
    if (lines[at].starts_with('#')) {
      AppendComment(lines[at], remark.text);
    } else if (!lines[at].empty()) {
      if (!remark.text.empty()) narration.remarks.push_back(remark);
      remark = {remark.command + 1, ""};
    }
  }
  return narration;
}

}  // namespace quorate::scenarios
