// Arranges `quorate --help` and `quorate help all`.

#ifndef QUORATE_TOOLS_QUORATE_VERBS_OVERVIEW_H_
#define QUORATE_TOOLS_QUORATE_VERBS_OVERVIEW_H_

#include <string>

#include "coord/runtime/command_line.h"

namespace quorate::tools {

// Both return the help that `line` was asked for, and arrange only the
// program's own.

// Describes the main commands and options, and names the other commands. It
// fits on one screen.
std::string ShortHelp(const CommandLine& line);

// Describes all commands, by group, and all options and exit codes.
std::string FullHelp(const CommandLine& line);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_QUORATE_VERBS_OVERVIEW_H_
