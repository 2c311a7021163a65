// The command `quorate snapshot from-zookeeper`.

#ifndef QUORATE_TOOLS_QUORATE_VERBS_STORAGE_IMPORT_VERB_H_
#define QUORATE_TOOLS_QUORATE_VERBS_STORAGE_IMPORT_VERB_H_

#include "coord/runtime/command_line.h"
#include "tools/quorate/context.h"

namespace quorate::tools {

// Adds the command to `group`. `context` must outlive it.
void AddImportVerb(Verb& group, Context& context);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_QUORATE_VERBS_STORAGE_IMPORT_VERB_H_
