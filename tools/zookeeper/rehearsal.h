// Rehearses the move on this machine while ZooKeeper serves. It must run on all
// machines at about the same time, because their members found an ensemble.

#ifndef QUORATE_TOOLS_ZOOKEEPER_REHEARSAL_H_
#define QUORATE_TOOLS_ZOOKEEPER_REHEARSAL_H_

#include <cstdint>
#include <string>

#include "absl/status/status.h"
#include "absl/time/time.h"
#include "coord/zookeeper/import/report.h"
#include "tools/zookeeper/plan.h"

namespace quorate::tools::zk {

struct RehearsalOptions {
  std::string coordd = {};  // its path
  // A member listens this far above its server's quorum port. It opens the port
  // twice as far above once it has finished.
  int32_t port_offset = 10'000;
  absl::Duration timeout = absl::Minutes(5);  // of each wait for the others
};

// Adds what it sees to the plan's findings. An error means that it could not
// try, or comes from `progress`. Leaves no process and no file behind.
absl::Status Rehearse(const RehearsalOptions& options,
                      const zookeeper::importer::ProgressCallback& progress,
                      Plan& plan);

}  // namespace quorate::tools::zk

#endif  // QUORATE_TOOLS_ZOOKEEPER_REHEARSAL_H_
