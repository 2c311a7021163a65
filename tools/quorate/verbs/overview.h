// Arranges `quorate --help` and `quorate help all`.

#ifndef QUORATE_TOOLS_QUORATE_VERBS_OVERVIEW_H_
#define QUORATE_TOOLS_QUORATE_VERBS_OVERVIEW_H_

#include <string>

namespace quorate::tools {

// Both take a help text as CommandLine::help() returns it, and change only the
// program's own. That of a command is returned unchanged.

// Describes the main commands and options, and names the other commands. It
// fits on one screen.
std::string ShortHelp(const std::string& help);

// Describes all commands, by group, and all options and exit codes.
std::string FullHelp(const std::string& help);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_QUORATE_VERBS_OVERVIEW_H_
