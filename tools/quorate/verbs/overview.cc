#include "tools/quorate/verbs/overview.h"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "absl/strings/string_view.h"
#include "absl/strings/strip.h"

namespace quorate::tools {
namespace {

struct CommandGroup {
  const char* title;
  const char* names;  // in the order shown, each between spaces
};

// The last group takes every command that no other one names.
constexpr CommandGroup kCommandGroups[] = {
    {"Ensemble", " cluster member drill status health init "},
    {"Znode",
     " create get set put delete deleteall stat sync ls du multi watch export "
     "import undo "},
    {"Broker", " topic produce consume process dlq group broker controller "},
    {"Lock and access", " lock elect acl quota who session dump cert "},
    {"Backup and migration", " snapshot zookeeper rescue retire data wal "},
    {"Other", ""}};

constexpr char kMainCommands[] =
    " cluster member drill status put get multi lock topic produce consume "
    "process dlq ";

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

struct ListedCommand {
  std::string name;
  std::string line;  // with its aliases and the first clause of its summary
};

struct ProgramHelp {
  std::string introduction;
  // One for each of kCommandGroups, by the place among its names.
  std::vector<std::multimap<size_t, ListedCommand>> groups;
  std::string options;
};

size_t PlaceAmong(absl::string_view names, absl::string_view name) {
  return names.find(absl::StrCat(" ", name, " "));
}

size_t GroupOfCommand(absl::string_view name) {
  size_t group = 0;
  while (group + 1 < std::size(kCommandGroups) &&
         PlaceAmong(kCommandGroups[group].names, name) == std::string::npos) {
    ++group;
  }
  return group;
}

absl::string_view FirstClause(absl::string_view text) {
  constexpr size_t kMaxColumns = 81;  // of 100, beside the names
  const absl::string_view clause = text.substr(
      0, std::min({text.find("; "), text.find(". "), text.find(": ")}));
  if (clause.size() <= kMaxColumns) return clause;
  return clause.substr(0, clause.rfind(", ", kMaxColumns));
}

// Returns nothing for the help of a command.
std::optional<ProgramHelp> ParseProgramHelp(const std::string& help) {
  constexpr absl::string_view kHeading = "\nSubcommands:\n";
  const size_t options = help.find("\nOptions:\n");
  const size_t commands = help.find(std::string(kHeading));
  if (!absl::StrContains(help, "Usage: quorate [") ||
      commands == std::string::npos || options > commands) {
    return std::nullopt;
  }
  ProgramHelp parsed;
  parsed.introduction = help.substr(0, options);
  parsed.options = help.substr(options, commands - options);
  parsed.groups.resize(std::size(kCommandGroups));
  const std::string list = help.substr(commands + kHeading.size());
  for (absl::string_view line : absl::StrSplit(list, '\n')) {
    // Further lines of a summary are indented more deeply.
    if (!absl::ConsumePrefix(&line, "  ") || absl::StartsWith(line, " ")) {
      continue;
    }
    const absl::string_view names = line.substr(0, line.find("  "));
    const absl::string_view name = names.substr(0, names.find(','));
    // Only the image and the chart run it.
    if (name == "container") continue;
    const absl::string_view summary =
        FirstClause(absl::StripAsciiWhitespace(line.substr(names.size())));
    const size_t group = GroupOfCommand(name);
    parsed.groups[group].emplace(
        PlaceAmong(kCommandGroups[group].names, name),
        ListedCommand{std::string(name),
                      absl::StrFormat("  %-15s  %s\n", names, summary)});
  }
  return parsed;
}

}  // namespace

std::string ShortHelp(const std::string& help) {
  const std::optional<ProgramHelp> parsed = ParseProgramHelp(help);
  if (!parsed) return help;
  std::string described;
  std::string named;
  for (size_t i = 0; i < parsed->groups.size(); ++i) {
    absl::StrAppendFormat(&named, "  %-21s", kCommandGroups[i].title);
    for (const auto& [place, command] : parsed->groups[i]) {
      if (PlaceAmong(kMainCommands, command.name) == std::string::npos) {
        absl::StrAppend(&named, " ", command.name);
      } else {
        described += command.line;
      }
    }
    named += "\n";
  }
  return absl::StrCat(parsed->introduction, "\nMain commands:\n", described,
                      "\nFurther commands:\n", named, kShortEnding);
}

std::string FullHelp(const std::string& help) {
  const std::optional<ProgramHelp> parsed = ParseProgramHelp(help);
  if (!parsed) return help;
  std::string full = parsed->introduction;
  for (size_t i = 0; i < parsed->groups.size(); ++i) {
    absl::StrAppend(&full, "\n", kCommandGroups[i].title, " commands:\n");
    for (const auto& [place, command] : parsed->groups[i]) full += command.line;
  }
  return absl::StrCat(full, parsed->options, kExitCodes);
}

}  // namespace quorate::tools
