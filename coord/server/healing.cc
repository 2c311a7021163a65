#include "coord/server/healing.h"

#include <cstdint>
#include <string>

#include "absl/strings/cord.h"
#include "absl/strings/str_cat.h"
#include "coord/base/status_macros.h"
#include "coord/rpc/quorum_probe.h"
#include "coord/storage/hard_state_file.h"
#include "coord/storage/set_aside.h"

namespace quorate::server {
namespace {

// In election timeouts. The others may be starting too.
constexpr int64_t kElectionsToWait = 60;

}  // namespace

absl::Status HealDamagedDirectory(const absl::Status& damage,
                                  storage::FileSystem& files,
                                  const Settings& settings,
                                  const Gatekeeper& gatekeeper,
                                  Logger& logger) {
  const consensus::Options& core = settings.replica.core;
  rpc::QuorumProbe probe = {.addresses = core.seeds,
                            .ensemble = {},
                            .timeout_ms = kElectionsToWait * core.election_ms};
  if (core.manifest) {
    for (const auto& founder : core.manifest->founders)
      probe.addresses.push_back(founder.address);
  }
  std::erase(probe.addresses, core.address);
  if (const auto slot = storage::ReadHardState(files, settings.directory);
      slot.ok()) {
    probe.ensemble = slot->state.ensemble;
  }
  logger.Log(
      LogLevel::kError,
      "the data is damaged; asking whether the other members have a quorum",
      {{"why", std::string(damage.message())}});
  if (!rpc::AwaitQuorum(probe, gatekeeper)) {
    absl::Status noted(
        damage.code(),
        absl::StrCat(damage.message(),
                     "; --rejoin has left the files in place, because no other "
                     "member was found with a quorum"));
    damage.ForEachPayload(
        [&](absl::string_view type, const absl::Cord& payload) {
          noted.SetPayload(type, payload);
        });
    return noted;
  }
  RETURN_IF_ERROR(storage::SetDamagedFilesAside(files, settings.directory));
  logger.Log(LogLevel::kWarn,
             "set the damaged data aside; joining as after a lost disk",
             {{"old_data",
               storage::JoinPath(settings.directory, storage::kDamagedName)}});
  return absl::OkStatus();
}

}  // namespace quorate::server
