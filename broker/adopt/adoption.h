// Adoption: moves stopped brokers, with their logs, to an ensemble that was
// rescued or restored from theirs.
//
// Each broker first stores its inventory in the new ensemble. Once all have,
// the topics are reconciled with the inventories, once. Only then is each
// directory tied to the new ensemble, so no broker can start earlier. Every
// step can be interrupted and repeated.

#ifndef QUORATE_BROKER_ADOPT_ADOPTION_H_
#define QUORATE_BROKER_ADOPT_ADOPTION_H_

#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "broker/image/cluster_image.h"
#include "coord/client/session.h"
#include "coord/runtime/file_system.h"

namespace quorate::broker {

struct AdoptionRequest {
  // The data directories on this machine.
  std::vector<std::string> directories = {};
  // The parent of the session's ensemble, 16 bytes; empty: it has none.
  std::string parent_ensemble_id = {};
  // All brokers that still exist, which the adoption waits for. The stored
  // topics cannot tell, because they may be older than the logs.
  std::set<BrokerId> brokers = {};
  // If the ensemble has no /broker, it is then reserved by AclByRoles().
  bool requires_tls = false;
};

struct AdoptionResult {
  // These brokers can be started.
  std::vector<BrokerId> adopted = {};
  // If not empty, nothing was adopted: these brokers' inventories are missing.
  std::set<BrokerId> awaited = {};
  std::vector<std::string> warnings = {};
};

// Blocks while it reads all logs. FailedPrecondition: a directory belongs to
// neither the ensemble nor its parent, or comes too late, or another broker is
// running. Other errors are those of the session and the disk.
absl::StatusOr<AdoptionResult> Adopt(storage::FileSystem& files,
                                     client::Session& session,
                                     const AdoptionRequest& request);

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_ADOPT_ADOPTION_H_
