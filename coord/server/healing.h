// Healing: a member sets its files aside, and starts again as after a lost
// disk, only if an ensemble serves without them.

#ifndef QUORATE_COORD_SERVER_HEALING_H_
#define QUORATE_COORD_SERVER_HEALING_H_

#include "absl/status/status.h"
#include "coord/runtime/file_system.h"
#include "coord/runtime/logger.h"
#include "coord/runtime/tls/gatekeeper.h"
#include "coord/server/restart.h"
#include "coord/server/settings.h"

namespace quorate::server {

// Sets the files of settings.directory aside, once the other members are seen
// to have a quorum. It asks those in the flags, and those that the files still
// name, which it adds to the seeds. Otherwise these files may hold the last
// copy of some data: nothing is changed then, and `damage` is returned with a
// note.
absl::Status HealDamagedDirectory(const absl::Status& damage,
                                  storage::FileSystem& files,
                                  Settings& settings,
                                  const Gatekeeper& gatekeeper, Logger& logger);

// Call it before OpenDirectory(). If that would set a member's data aside for a
// new id, this first looks for an ensemble that the member can join, and names
// it in the settings. If none serves, it takes the order to rejoin back.
void CheckRejoin(storage::FileSystem& files, Settings& settings,
                 Restart& restart, const Gatekeeper& gatekeeper,
                 Logger& logger);

}  // namespace quorate::server

#endif  // QUORATE_COORD_SERVER_HEALING_H_
