#include "coord/server/healing.h"

#include <cstdint>
#include <string>
#include <vector>

#include "absl/strings/cord.h"
#include "absl/strings/str_cat.h"
#include "coord/base/status_macros.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/offline/inspect.h"
#include "coord/offline/restore.h"
#include "coord/replica/record_codec.h"
#include "coord/rpc/quorum_probe.h"
#include "coord/server/founders.h"
#include "coord/storage/file_names.h"
#include "coord/storage/hard_state_file.h"
#include "coord/storage/set_aside.h"
#include "coord/storage/snapshot_reader.h"

namespace quorate::server {
namespace {

// In election timeouts. The others may be starting too.
constexpr int64_t kElectionsToWait = 60;

// Returns the addresses in the newest configuration that can still be read,
// because the flags may name no other member.
std::vector<std::string> LastKnownAddresses(storage::FileSystem& files,
                                            const std::string& directory) {
  consensus::Configuration newest;
  const auto consider = [&](const consensus::ConfigurationPtr& found) {
    if (found != nullptr && found->version() > newest.version())
      newest = *found;
  };
  const auto visit = [&](uint64_t /*offset*/, const storage::LogEntry& entry) {
    if (entry.type != storage::EntryType::kRecord) return;
    if (const auto record = replica::FromLogRecord(entry.record); record.ok())
      consider(record->configuration);
  };
  for (const std::string& name :
       files.List(directory).value_or(std::vector<std::string>())) {
    const std::string path = storage::JoinPath(directory, name);
    if (storage::ParseSegmentName(name))
      storage::ReadSegment(files, path, visit);
    if (!storage::ParseSnapshotName(name)) continue;
    const auto reader = storage::SnapshotReader::Open(files, path);
    if (!reader.ok()) continue;
    const storage::SnapshotInfo& info = (*reader)->info();
    const auto meta =
        replica::DecodeSnapshotMeta(info.zxid, info.size_bytes, info.meta);
    if (meta.ok()) consider(meta->configuration);
  }
  std::vector<std::string> addresses;
  for (const consensus::Member& member : newest.members())
    addresses.push_back(member.address);
  return addresses;
}

}  // namespace

absl::Status HealDamagedDirectory(const absl::Status& damage,
                                  storage::FileSystem& files,
                                  Settings& settings,
                                  const Gatekeeper& gatekeeper,
                                  Logger& logger) {
  consensus::Options& core = settings.replica.core;
  AddSeeds(LastKnownAddresses(files, settings.directory), core);
  rpc::QuorumProbe probe = {.addresses = core.seeds,
                            .ensemble = {},
                            .timeout_ms = kElectionsToWait * core.election_ms};
  if (core.manifest) {
    for (const auto& founder : core.manifest->founders)
      probe.addresses.push_back(founder.address);
  }
  std::erase(probe.addresses, core.address);
  if (probe.addresses.empty()) return damage;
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
                     "; the files were left in place, because no other "
                     "member was found with a quorum"));
    damage.ForEachPayload(
        [&](absl::string_view type, const absl::Cord& payload) {
          noted.SetPayload(type, payload);
        });
    return noted;
  }
  // An order that was carried out must not found from ZooKeeper's files again.
  const absl::Status removed = files.Remove(
      storage::JoinPath(settings.directory, replica::kFoundingOrderName));
  if (!absl::IsNotFound(removed)) RETURN_IF_ERROR(removed);
  RETURN_IF_ERROR(storage::SetDamagedFilesAside(files, settings.directory));
  logger.Log(LogLevel::kWarn,
             "set the damaged data aside; joining as after a lost disk",
             {{"old_data",
               storage::JoinPath(settings.directory, storage::kDamagedName)}});
  return absl::OkStatus();
}

}  // namespace quorate::server
