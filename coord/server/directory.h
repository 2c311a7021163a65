// Directory: explains why a data directory cannot be used, and measures and
// prunes its old files. coord/start opens it.

#ifndef QUORATE_COORD_SERVER_DIRECTORY_H_
#define QUORATE_COORD_SERVER_DIRECTORY_H_

#include <cstdint>
#include <string>

#include "absl/status/status.h"
#include "coord/runtime/logger.h"
#include "coord/server/settings.h"

namespace quorate::server {

// The message of `status` and, if it is one of storage, its advice, with the
// commands that carry it out.
std::string Explain(const absl::Status& status, const Settings& settings);

// Returns the size of the history files in a member's directory.
uint64_t HistoryBytes(const std::string& directory);

// Deletes the subdirectories removed-* beside `newest`, except for the most
// recent of them. Logs what is deleted and what is kept.
void PruneRemovedData(const std::string& newest, Logger& logger);

}  // namespace quorate::server

#endif  // QUORATE_COORD_SERVER_DIRECTORY_H_
