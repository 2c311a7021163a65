// The size of the log files in a local cluster.
//
// coordd allocates two files of 64 MiB, which is too much for a laptop. A new
// cluster therefore saves a smaller size among its flags in cluster.json, and
// keeps it across restarts. A size that the user sets always wins.

#ifndef QUORATE_TOOLS_CLUSTER_LOG_SIZE_H_
#define QUORATE_TOOLS_CLUSTER_LOG_SIZE_H_

#include <optional>
#include <string>
#include <vector>

namespace quorate::tools {

// Returns the flags to save for a new cluster: the default size, unless `given`
// has a size, followed by `given`.
std::vector<std::string> WithDefaultLogSize(std::vector<std::string> given);

// Returns those of the `saved` flags that the user gave.
std::vector<std::string> WithoutDefaultLogSize(std::vector<std::string> saved);

// Returns "NAME=VALUE" for a member that starts now in the directory `home`.
// The default goes into a variable, so that any flag wins, even a wrapper's.
// Returns nothing if the cluster has no default, or if the environment or the
// member's configuration file has a size.
std::optional<std::string> LogSizeVariable(
    const std::vector<std::string>& saved, const std::string& home);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_CLUSTER_LOG_SIZE_H_
