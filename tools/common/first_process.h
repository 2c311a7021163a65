// What a program needs in order to be a container's first process.

#ifndef QUORATE_TOOLS_COMMON_FIRST_PROCESS_H_
#define QUORATE_TOOLS_COMMON_FIRST_PROCESS_H_

namespace quorate::tools {

// The kernel drops a signal for which a container's first process has no
// handler, so the signals that end any other process need one there.
void ObeySignalsAsFirstProcess();

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_COMMON_FIRST_PROCESS_H_
