// Finds a process's descendants in /proc, and signals them.

#ifndef QUORATE_TOOLS_GUARD_DESCENDANTS_H_
#define QUORATE_TOOLS_GUARD_DESCENDANTS_H_

#include <sys/types.h>

#include <vector>

#include "absl/functional/function_ref.h"

namespace quorate::tools {

struct Descendant {
  pid_t pid = 0;
  pid_t group = 0;
  bool ignores_sigint = false;
  bool ancestor_ignores_sigint = false;  // one between it and the root
};

// Whether /proc shows this process's PID namespace. Otherwise the functions
// below find no descendant.
bool CanFindDescendants();

// Returns the living descendants of `root`, each before its own.
std::vector<Descendant> DescendantsOf(pid_t root);

// Returns whether any living descendant of `root` got the signal.
bool SignalDescendants(pid_t root, int signal,
                       absl::FunctionRef<bool(const Descendant&)> is_meant);

// Kills all but `spared`. Returns when they have ended, or may not be
// signalled.
void KillDescendants(pid_t root, pid_t spared = 0);

// Reaps this process's children that have ended. Returns whether any is left.
bool ReapChildren();

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_GUARD_DESCENDANTS_H_
