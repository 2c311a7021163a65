#include "tools/quorate/verbs/overview.h"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/string_view.h"
#include "tools/quorate/verbs/verbs.h"

namespace quorate::tools {
namespace {

constexpr char kShortEnding[] = R"(
Options:
  --dir DIR                  a local cluster (default: QUORATE_DIR)
  --endpoints HOST:PORT,...  the members (default: QUORATE_ENDPOINTS)
  --json                     print results and errors as JSON

More help:
  quorate help COMMAND  the command's options and examples
  quorate help all      all commands, options for TLS and logins, and exit codes
  quorate help rules    the membership rules
)";

constexpr char kExitCodes[] = R"(
Exit codes:
  0  success
  1  the command failed, as with NoNode or JobFailed
  2  the usage is invalid
  3  no server answered in time; a write may still be applied
  4  a membership rule refused the command, or it reached the wrong ensemble
  5  a local file, process or port failed
  6  a drill did not observe all of its claims
)";

absl::string_view FirstClause(absl::string_view text) {
  constexpr size_t kMaxColumns = 81;  // of 100, beside the names
  const absl::string_view clause = text.substr(
      0, std::min({text.find("; "), text.find(". "), text.find(": ")}));
  if (clause.size() <= kMaxColumns) return clause;
  return clause.substr(0, clause.rfind(", ", kMaxColumns));
}

std::string LineOf(const Command& command, const ProgramHelp& help) {
  const ProgramHelp::Entry& entry = help.verbs.at(command.name);
  return absl::StrFormat("  %-15s  %s\n", entry.names,
                         FirstClause(entry.summary));
}

}  // namespace

std::string ShortHelp(const CommandLine& line) {
  const std::optional<ProgramHelp> help = line.program_help();
  if (!help) return line.help();
  std::string described;
  std::string named;
  absl::string_view group;
  for (const Command& command : AllCommands()) {
    if (std::exchange(group, command.group) != command.group)
      absl::StrAppendFormat(&named, "\n  %-21s", group);
    if (command.listing == Command::Listing::kDescribed)
      described += LineOf(command, *help);
    if (command.listing == Command::Listing::kNamed)
      absl::StrAppend(&named, " ", command.name);
  }
  return absl::StrCat(help->introduction, "\nMain commands:\n", described,
                      "\nFurther commands:", named, "\n", kShortEnding);
}

std::string FullHelp(const CommandLine& line) {
  const std::optional<ProgramHelp> help = line.program_help();
  if (!help) return line.help();
  std::string full = help->introduction;
  absl::string_view group;
  for (const Command& command : AllCommands()) {
    if (std::exchange(group, command.group) != command.group)
      absl::StrAppend(&full, "\n", group, " commands:\n");
    if (command.listing != Command::Listing::kHidden)
      full += LineOf(command, *help);
  }
  return absl::StrCat(full, help->options, kExitCodes);
}

}  // namespace quorate::tools
