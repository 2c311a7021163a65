// The way back: gives a stopped member's data to the ZooKeeper server of the
// same machine, and retires the member's directory.
//
// The machines exchange nothing. Each server gets its member's data under that
// member's last zxid. Every acknowledged write is on a majority of the members,
// so ZooKeeper's own election picks a server that has them all, and the others
// copy its snapshot. That holds in any order and without any minority, provided
// that a server without data does not vote before the others have elected.

#ifndef QUORATE_TOOLS_ZOOKEEPER_GO_BACK_H_
#define QUORATE_TOOLS_ZOOKEEPER_GO_BACK_H_

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "coord/base/ids.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/runtime/host_port.h"
#include "coord/zookeeper/import/report.h"
#include "tools/zookeeper/export.h"
#include "tools/zookeeper/plan.h"

namespace quorate::tools::zk {

struct GoBackOptions {
  std::string zoo_cfg = {};
  std::string directory = {};  // the member's
  std::string snapshot = {};   // a saved snapshot to use instead of its log
  // ZooKeeper's other servers; empty: those of zoo.cfg.
  std::vector<server::HostPort> others = {};
  bool only_reports = false;  // the member may be running
  bool waits = true;          // for the other servers
  bool overwrites = false;    // even if ZooKeeper's files have other writes
  absl::Duration timeout = absl::Minutes(10);  // of a member without data
};

struct GoBackReport {
  bool was_done = false;   // by an earlier run
  std::string lacks_data;  // why the server must copy its data from the others
  bool keeps_files = false;  // ZooKeeper's own are this machine's newest copy
  ExportReport exported;     // if the server was given data
  std::vector<std::string> set_aside;  // ZooKeeper's old directories
};

// May be repeated after any failure. Until it succeeds, ZooKeeper must not be
// started. Errors are Usage, Local, a timeout, or those of `progress`.
absl::StatusOr<GoBackReport> GoBack(
    const GoBackOptions& options,
    const zookeeper::importer::ProgressCallback& progress);

// The same without reading zoo.cfg. REQUIRES: ConvertServers() has filled
// `plan`.
absl::StatusOr<GoBackReport> GoBack(
    const GoBackOptions& options, Plan plan,
    const zookeeper::importer::ProgressCallback& progress);

// Blocks ZooKeeper's files until GoBack(), for a member that may not write
// there. Local: the member in `directory` has not taken them over.
absl::Status BlockUntilWayBack(const std::string& zoo_cfg,
                               const std::string& directory);

// Whether every majority of the servers in `plan` includes a machine of every
// majority of the voters. `own` is the member on this machine.
bool QuorumsOverlap(const consensus::Configuration& members, MemberId own,
                    const Plan& plan);

}  // namespace quorate::tools::zk

#endif  // QUORATE_TOOLS_ZOOKEEPER_GO_BACK_H_
