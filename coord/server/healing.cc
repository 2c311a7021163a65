#include "coord/server/healing.h"

#include <algorithm>
#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/cord.h"
#include "absl/strings/str_cat.h"
#include "coord/base/status_macros.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/offline/inspect.h"
#include "coord/offline/restore.h"
#include "coord/replica/record_codec.h"
#include "coord/replica/successor.h"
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
// After `member resume --rejoin`, an operator waits for the result.
constexpr int64_t kElectionsToWaitOnOrder = 8;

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

// Adds the members that the files name to the seeds, and returns all addresses
// to ask.
std::set<std::string> FindPeers(storage::FileSystem& files,
                                Settings& settings) {
  consensus::Options& core = settings.replica.core;
  AddSeeds(LastKnownAddresses(files, settings.directory), core);
  std::set<std::string> addresses(core.seeds.begin(), core.seeds.end());
  if (core.manifest) {
    for (const auto& founder : core.manifest->founders)
      addresses.insert(founder.address);
  }
  addresses.erase(core.address);
  return addresses;
}

// Returns an empty state if it cannot be read.
consensus::HardState StoredState(storage::FileSystem& files,
                                 const std::string& directory) {
  const auto slot = storage::ReadHardState(files, directory);
  if (!slot.ok()) return {};
  consensus::HardState state =
      replica::DecodeHardState(slot->state.ensemble, slot->state.bytes)
          .value_or(consensus::HardState());
  state.ensemble = slot->state.ensemble;
  return state;
}

}  // namespace

absl::Status HealDamagedDirectory(const absl::Status& damage,
                                  storage::FileSystem& files,
                                  Settings& settings,
                                  const Gatekeeper& gatekeeper,
                                  Logger& logger) {
  const std::set<std::string> peers = FindPeers(files, settings);
  if (peers.empty()) return damage;
  const EnsembleId own = StoredState(files, settings.directory).ensemble;
  logger.Log(
      LogLevel::kError,
      "the data is damaged; asking whether the other members have a quorum",
      {{"why", std::string(damage.message())}});
  consensus::Options& core = settings.replica.core;
  const EnsembleId serving =
      rpc::QuorumProbe(gatekeeper)
          .Await(peers, kElectionsToWait * core.election_ms,
                 [&](const rpc::ServingEnsemble& other) {
                   return own.IsNone() || other.id == own;
                 });
  if (serving.IsNone()) {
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
  core.ensemble_to_join = own;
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

void CheckRejoin(storage::FileSystem& files, Settings& settings,
                 Restart& restart, const Gatekeeper& gatekeeper,
                 Logger& logger) {
  if (restart.step != Restart::Step::kJoinUnderNewId &&
      !replica::AwaitsSuccessor(files, settings.directory, settings.rejoin)) {
    return;
  }
  consensus::Options& core = settings.replica.core;
  const consensus::HardState state = StoredState(files, settings.directory);
  if (state.ensemble.IsNone()) {  // There is no data.
    core.ensemble_to_join = restart.ensemble;
    return;
  }
  const bool was_ordered =
      !state.refusal.empty() &&
      state.stop_cause != consensus::StopCause::kLostWrites;
  // A retired member may never have met the ensemble that is to take it.
  const bool takes_any = restart.ensemble.IsNone() && was_ordered &&
                         state.stop_cause == consensus::StopCause::kGaveWay;
  core.ensemble_to_join =
      rpc::QuorumProbe(gatekeeper)
          .Await(FindPeers(files, settings),
                 (was_ordered ? kElectionsToWaitOnOrder : kElectionsToWait) *
                     core.election_ms,
                 [&](const rpc::ServingEnsemble& other) {
                   return takes_any || other.id == state.ensemble ||
                          other.id == restart.ensemble ||
                          std::ranges::count(other.replaced, state.ensemble) >
                              0;
                 });
  if (!core.ensemble_to_join.IsNone()) {
    restart.has_seen_quorum = true;
    return;
  }
  logger.Log(LogLevel::kError,
             "keeping the data, because no ensemble serves that this member "
             "could rejoin");
  settings.rejoin = false;
  restart.step = Restart::Step::kNone;
}

}  // namespace quorate::server
