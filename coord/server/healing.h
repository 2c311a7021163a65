// Healing: a member with damaged files starts again as after a lost disk.

#ifndef QUORATE_COORD_SERVER_HEALING_H_
#define QUORATE_COORD_SERVER_HEALING_H_

#include "absl/status/status.h"
#include "coord/runtime/file_system.h"
#include "coord/runtime/logger.h"
#include "coord/runtime/tls/gatekeeper.h"
#include "coord/server/settings.h"

namespace quorate::server {

// Sets the files of settings.directory aside, once the members that the flags
// name are seen to have a quorum. Otherwise these files may hold the last copy
// of some data: nothing is changed then, and `damage` is returned with a note.
absl::Status HealDamagedDirectory(const absl::Status& damage,
                                  storage::FileSystem& files,
                                  const Settings& settings,
                                  const Gatekeeper& gatekeeper, Logger& logger);

}  // namespace quorate::server

#endif  // QUORATE_COORD_SERVER_HEALING_H_
