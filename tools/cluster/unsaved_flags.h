// The advice after a local cluster's servers have refused their flags.

#ifndef QUORATE_TOOLS_CLUSTER_UNSAVED_FLAGS_H_
#define QUORATE_TOOLS_CLUSTER_UNSAVED_FLAGS_H_

#include <string>
#include <vector>

namespace quorate::tools {

// Returns a clause that begins with "; " and lists the flags. It leaves out a
// secret that was given in place of a file's name.
std::string DescribeUnsavedFlags(const std::vector<std::string>& flags);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_CLUSTER_UNSAVED_FLAGS_H_
