// Founds an ensemble from the files of a stopped ZooKeeper ensemble.
//
// The founders agree as always (rule 3), and tell each other how far their own
// server's files reach. The one with the newest files then stops, imports them
// as a snapshot that names all founders as voters, and starts again. The others
// receive that snapshot from it, like any follower that lacks data.

#ifndef QUORATE_COORD_SERVER_ZOOKEEPER_FOUNDING_H_
#define QUORATE_COORD_SERVER_ZOOKEEPER_FOUNDING_H_

#include <optional>
#include <string>

#include "absl/status/status.h"
#include "coord/consensus/state/core_state.h"
#include "coord/runtime/file_system.h"
#include "coord/runtime/logger.h"
#include "coord/server/settings.h"
#include "coord/storage/member_storage.h"

namespace quorate::server {

// Fails if `quorate zookeeper go-back` has retired the directory.
absl::Status CheckNotRetired(storage::FileSystem& files,
                             const std::string& directory);

// Completes the options of a founder that has --from-zookeeper. Without the
// order in its directory (replica::kFoundingOrderName), it only joins. Fails
// while its ZooKeeper server runs, or if that server's files are unreadable.
// Once there is an ensemble, fails if that server has served since.
absl::Status PrepareFoundingFromZooKeeper(storage::FileSystem& files,
                                          const Settings& settings,
                                          bool has_ensemble,
                                          consensus::Options& core,
                                          Logger& logger);

// Keeps ZooKeeper from serving the files of --from-zookeeper, or warns that it
// cannot. REQUIRES: the member belongs to an ensemble.
void BlockOutdatedFiles(storage::FileSystem& files, const Settings& settings,
                        Logger& logger);

struct AgreedFounding {
  consensus::HardState founder;
  consensus::ConfigurationPtr configuration;
  consensus::Zxid copy;  // what the founder has told the others
};

// Returns nullopt unless all founders have agreed on this member's files.
std::optional<AgreedFounding> AgreedFoundingOf(
    const consensus::CoreState& core);
// The reason with which the member then stops.
absl::Status ReadyToImport();

absl::Status FoundFromZooKeeper(storage::FileSystem& files,
                                storage::MemberStorage& storage,
                                const Settings& settings,
                                const AgreedFounding& agreed, Logger& logger);

}  // namespace quorate::server

#endif  // QUORATE_COORD_SERVER_ZOOKEEPER_FOUNDING_H_
