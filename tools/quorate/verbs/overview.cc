#include "tools/quorate/verbs/overview.h"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <map>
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

size_t GroupOfCommand(absl::string_view name) {
  size_t group = 0;
  while (group + 1 < std::size(kCommandGroups) &&
         !absl::StrContains(kCommandGroups[group].names,
                            absl::StrCat(" ", name, " "))) {
    ++group;
  }
  return group;
}

absl::string_view FirstClause(absl::string_view text) {
  return text.substr(
      0, std::min({text.find("; "), text.find(". "), text.find(": ")}));
}

}  // namespace

std::string GroupCommands(const std::string& help) {
  constexpr absl::string_view kHeading = "\nSubcommands:\n";
  const size_t options = help.find("\nOptions:\n");
  const size_t commands = help.find(std::string(kHeading));
  if (!absl::StrContains(help, "Usage: quorate [") ||
      commands == std::string::npos || options > commands) {
    return help;
  }
  std::vector<std::multimap<size_t, std::string>> groups(
      std::size(kCommandGroups));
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
    const size_t group = GroupOfCommand(name);
    groups[group].emplace(
        absl::string_view(kCommandGroups[group].names)
            .find(absl::StrCat(" ", name, " ")),
        absl::StrFormat("  %-16s %s\n", absl::StrCat(names, " "),
                        FirstClause(absl::StripAsciiWhitespace(
                            line.substr(names.size())))));
  }
  std::string grouped = help.substr(0, options);
  for (size_t i = 0; i < groups.size(); ++i) {
    absl::StrAppend(&grouped, "\n", kCommandGroups[i].title, " commands:\n");
    for (const auto& [place, line] : groups[i]) grouped += line;
  }
  return grouped + help.substr(options, commands - options);
}

}  // namespace quorate::tools
