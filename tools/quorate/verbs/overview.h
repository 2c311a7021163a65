// Arranges the commands in `quorate --help` by subject.

#ifndef QUORATE_TOOLS_QUORATE_VERBS_OVERVIEW_H_
#define QUORATE_TOOLS_QUORATE_VERBS_OVERVIEW_H_

#include <string>

namespace quorate::tools {

// Takes a help text as CommandLine::help() returns it. In the program's own
// help, the commands are put into groups before the options, each with the
// first clause of its summary. The help of a command is returned unchanged.
std::string GroupCommands(const std::string& help);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_QUORATE_VERBS_OVERVIEW_H_
