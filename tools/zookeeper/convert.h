// Turns the configuration of a ZooKeeper server into that of a member which
// takes its place. ZooKeeper's files are only read, and it may keep running.

#ifndef QUORATE_TOOLS_ZOOKEEPER_CONVERT_H_
#define QUORATE_TOOLS_ZOOKEEPER_CONVERT_H_

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "coord/zookeeper/import/report.h"
#include "tools/zookeeper/account.h"
#include "tools/zookeeper/plan.h"
#include "tools/zookeeper/settings.h"

namespace quorate::tools::zk {

// Writes nothing. What would break is in the plan; an error (Usage or Local)
// means that the configuration cannot be read.
absl::StatusOr<Plan> PlanConversion(
    ConvertOptions options,
    const zookeeper::importer::ProgressCallback& progress);

// The part of PlanConversion() that looks at neither the data nor the member's
// directory.
absl::Status ConvertSettings(Settings& settings, const Account& owner,
                             Plan& plan);

struct WrittenFile {
  std::string path;
  std::string old = {};  // the new name of the file that it replaced, if any
};

// Writes coordd.conf and the files beside it, and prepares a voter's data
// directory for the founding. One that the way back has retired is set aside.
// May be repeated. Local: a file cannot be written, or the data directory is in
// use.
absl::StatusOr<std::vector<WrittenFile>> WriteConversion(const Plan& plan);

}  // namespace quorate::tools::zk

#endif  // QUORATE_TOOLS_ZOOKEEPER_CONVERT_H_
