// The commands below `quorate zookeeper`, and `quorate snapshot to-zookeeper`.
//
// `context` must outlive the command line.

#ifndef QUORATE_TOOLS_QUORATE_VERBS_ZOOKEEPER_ZOOKEEPER_VERBS_H_
#define QUORATE_TOOLS_QUORATE_VERBS_ZOOKEEPER_ZOOKEEPER_VERBS_H_

#include "coord/runtime/command_line.h"
#include "tools/quorate/context.h"

namespace quorate::tools {

void AddZooKeeperVerbs(CommandLine& line, Context& context);
// Adds to-zookeeper to the group `snapshot`.
void AddToZooKeeperVerb(Verb& group, Context& context);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_QUORATE_VERBS_ZOOKEEPER_ZOOKEEPER_VERBS_H_
