// Finds the flags of the JVM that runs a ZooKeeper server on this machine.

#ifndef QUORATE_TOOLS_ZOOKEEPER_RUNNING_SERVER_H_
#define QUORATE_TOOLS_ZOOKEEPER_RUNNING_SERVER_H_

#include <optional>
#include <string>

#include "tools/zookeeper/java_syntax.h"
#include "tools/zookeeper/plan.h"

namespace quorate::tools::zk {

// Returns the -D flags of the server that was started with the plan's zoo.cfg,
// from its command line, its argument files and its environment. Only a process
// of root or of the owner of `data_directory` counts. Reports the process in
// `plan`; two of them break it. Returns nullopt if none can be read. `proc` is
// the path of /proc.
std::optional<Properties> FindJvmFlags(const std::string& data_directory,
                                       Plan& plan,
                                       const std::string& proc = "/proc");

// Reports that the flags are unknown. That breaks unless the server is stopped
// and nothing suggests that it had any. REQUIRES: ConvertServers() has run.
void ReportUnknownJvmFlags(Plan& plan);

}  // namespace quorate::tools::zk

#endif  // QUORATE_TOOLS_ZOOKEEPER_RUNNING_SERVER_H_
