#include "tests/scenarios/player/recording.h"

#include <cstddef>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "tools/common/printable.h"

namespace quorate::scenarios {
namespace {

using tools::Printable;

std::string Indented(const std::vector<std::string>& output) {
  std::string text;
  for (const std::string& line : output)
    absl::StrAppend(&text, "      ", Printable(line), "\n");
  return text;
}

std::string OutputOfRun(const Recording& run, size_t command) {
  if (command >= run.commands.size()) return "";
  const std::vector<std::string>& output = run.commands[command].output;
  return absl::StrCat("   ", NameOfRun(run.without), ":\n",
                      output.empty() ? Indented({"ok"}) : Indented(output));
}

}  // namespace

Outcome OutcomeOf(const Recording& run) {
  if (!run.unfairness.empty())
    return run.fair_harm.empty() ? Outcome::kNoVerdict : Outcome::kHarm;
  if (FirstHarm(run.clients)) return Outcome::kHarm;
  return run.interruption.empty() ? Outcome::kNoHarm : Outcome::kNoVerdict;
}

std::string Verdict(const Recording& run) {
  if (OutcomeOf(run) == Outcome::kNoVerdict) {
    return "no verdict, because " +
           (run.unfairness.empty() ? run.interruption : run.unfairness);
  }
  if (!run.unfairness.empty())
    return absl::StrCat(run.fair_harm, "; then ", run.unfairness);
  return absl::StrCat(DescribeHarm(run.clients),
                      run.interruption.empty() ? "" : "; then ",
                      run.interruption);
}

std::string FormatVerdicts(const std::vector<Recording>& runs) {
  const int width = static_cast<int>(NameOfRun(runs.back().without).size()) + 1;
  std::string text;
  for (const Recording& run : runs) {
    absl::StrAppendFormat(&text, "%-*s %s\n", width,
                          NameOfRun(run.without) + ":",
                          Printable(Verdict(run)));
  }
  return text;
}

std::string FormatCommand(const PlayedLine& command) {
  return absl::StrCat(
      command.number, ": ", Printable(command.text), "\n",
      Indented(command.output),
      Indented(absl::StrSplit(command.note, '\n', absl::SkipEmpty())));
}

std::string FormatTranscript(const std::vector<Recording>& runs) {
  const std::vector<PlayedLine>& first = runs.front().commands;
  const std::vector<PlayedLine>& second = runs.back().commands;
  std::string text;
  bool have_parted = false;
  for (size_t i = 0; i < first.size(); ++i) {
    if (i < second.size() && first[i].output == second[i].output) {
      text += FormatCommand(first[i]);
      continue;
    }
    if (!std::exchange(have_parted, true)) {
      absl::StrAppend(&text, "\nThe runs part at line ", first[i].number,
                      ".\n\n");
    }
    text += FormatCommand({.number = first[i].number,
                           .text = first[i].text,
                           .note = first[i].note});
    for (const Recording& run : runs) text += OutputOfRun(run, i);
  }
  if (runs.size() > 1 && !have_parted)
    text += "\nBoth runs have the same output.\n";
  return text;
}

}  // namespace quorate::scenarios
