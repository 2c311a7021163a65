// Directory: takes the data directory that coordd was given, and formats it if
// it was never used.

#ifndef QUORATE_COORD_SERVER_DIRECTORY_H_
#define QUORATE_COORD_SERVER_DIRECTORY_H_

#include <cstdint>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "coord/consensus/log/durable_state.h"
#include "coord/runtime/file_system.h"
#include "coord/runtime/logger.h"
#include "coord/server/restart.h"
#include "coord/server/settings.h"
#include "coord/storage/member_storage.h"

namespace quorate::server {

// Opens settings.directory, having made and formatted it if need be, also
// for the successor of a member that cannot keep its id. Every error says what
// was expected, what was found, and what to do: those of MemberStorage, and
// FailedPrecondition for another member's directory, for one that holds other
// files, and for an unused one without --founders, --join or
// --unsafe-static-membership.
absl::StatusOr<storage::OpenedStorage> OpenDirectory(
    storage::FileSystem& files, const Settings& settings, Logger& logger,
    const Restart& restart = {});

// The message of `status` and, if it is one of storage, its advice, with the
// commands that carry it out.
std::string Explain(const absl::Status& status, const Settings& settings);

// Returns the stored first id of a member. If none is stored, returns the one
// that --id or the certificate names.
MemberId ChooseFirstId(const Settings& settings,
                       const consensus::HardState& state);

// Returns the size of the history files in a member's directory.
uint64_t HistoryBytes(const std::string& directory);

// Deletes the subdirectories removed-* beside `newest`, except for the most
// recent of them. Logs what is deleted and what is kept.
void PruneRemovedData(const std::string& newest, Logger& logger);

}  // namespace quorate::server

#endif  // QUORATE_COORD_SERVER_DIRECTORY_H_
