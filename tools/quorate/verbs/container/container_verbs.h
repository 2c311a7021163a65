// The commands below `quorate container`, which the image and the chart run.
//
// `context` must outlive the command line.

#ifndef QUORATE_TOOLS_QUORATE_VERBS_CONTAINER_CONTAINER_VERBS_H_
#define QUORATE_TOOLS_QUORATE_VERBS_CONTAINER_CONTAINER_VERBS_H_

#include "coord/runtime/command_line.h"
#include "tools/quorate/context.h"

namespace quorate::tools {

void AddContainerVerbs(CommandLine& line, Context& context);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_QUORATE_VERBS_CONTAINER_CONTAINER_VERBS_H_
