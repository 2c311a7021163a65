// Where the programs are that a local cluster runs.

#ifndef QUORATE_TOOLS_CLUSTER_FIND_PROGRAM_H_
#define QUORATE_TOOLS_CLUSTER_FIND_PROGRAM_H_

#include <string>

#include "absl/status/statusor.h"

namespace quorate::tools {

// Returns the canonical path of the program `name`. The first of these wins:
// `given` (the value of --NAME), the variable QUORATE_NAME, a file beside
// `caller` (argv[0]), a file beside the running executable, `recorded`.
// Returns a Local error if there is none or it is not executable.
absl::StatusOr<std::string> FindProgram(const std::string& caller,
                                        const std::string& name,
                                        const std::string& given,
                                        const std::string& recorded = "");

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_CLUSTER_FIND_PROGRAM_H_
