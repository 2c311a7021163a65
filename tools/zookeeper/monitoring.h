// Converts the ports on which ZooKeeper is monitored, and names what goes away.

#ifndef QUORATE_TOOLS_ZOOKEEPER_MONITORING_H_
#define QUORATE_TOOLS_ZOOKEEPER_MONITORING_H_

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "tools/zookeeper/plan.h"
#include "tools/zookeeper/settings.h"

namespace quorate::tools::zk {

absl::Status ConvertMonitoring(Settings& settings, Plan& plan);

// The AdminServer is on by default, but does not start without Jetty or on a
// busy port. If ZooKeeper serves now without one, the member gets none either.
void DropUnusedAdminPort(Plan& plan);

// ZooKeeper 3.4 answers nearly all four-letter words without a whitelist. Keeps
// them if `srvr`, the server's answer to that word, shows such a release.
void KeepWordsOfOldRelease(absl::string_view srvr, Plan& plan);

}  // namespace quorate::tools::zk

#endif  // QUORATE_TOOLS_ZOOKEEPER_MONITORING_H_
