#include "tests/simulation/member/member_machines.h"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <optional>
#include <variant>

#include "absl/strings/str_cat.h"
#include "coord/base/check.h"
#include "coord/offline/rescue.h"
#include "coord/offline/restore.h"
#include "coord/runtime/file_system.h"
#include "coord/storage/file_names.h"
#include "coord/storage/hard_state_file.h"
#include "coord/tree/snapshot/snapshot.h"
#include "coord/tree/testing/test_member.h"

namespace quorate::simulation {
namespace {

std::string PathOfWrite(uint64_t write) { return absl::StrCat("/w", write); }

}  // namespace

int MemberMachines::Add(const Flags& flags) {
  const int index = ensemble_.AddMachine(
      {flags.id, flags.address, flags.manifest, flags.seeds});
  WholeMember& member = ensemble_.member(index);
  // The ledger expects one history, so it is shown none.
  member.ObserveOnly({1, 0});
  member.SetFrontEnd([this, index](const replica::Delivery& delivery) {
    const auto* reply = std::get_if<replica::Reply>(&delivery.message);
    if (reply == nullptr || !reply->status.ok()) return;
    acknowledgements_.push_back(
        {CoreOf(index)->hard_state().ensemble, delivery.connection.value});
  });
  return index;
}

void MemberMachines::Start(int index) { QUORATE_CHECK(TryStart(index)); }

bool MemberMachines::TryStart(int index) { return ensemble_.Start(index).ok(); }

bool MemberMachines::Restart(int index, start::OperatorOrder order) {
  return ensemble_.Restart(index, order).value();
}

void MemberMachines::Crash(int index) {
  ensemble_.member(index).Crash(storage::CrashLoss::kEverything);
}

void MemberMachines::Wipe(int index, const Flags& flags) {
  ensemble_.member(index).Wipe();
  SetFlags(index, flags);
}

void MemberMachines::SetFlags(int index, const Flags& flags) {
  ensemble_.member(index).spec() = {flags.id, flags.address, flags.manifest,
                                    flags.seeds};
}

// Flips a byte near the start of a segment or a snapshot.
void MemberMachines::Damage(int index) {
  DiskImage image = Save(index);
  std::string& content =
      std::next(image.begin(),
                static_cast<ptrdiff_t>(world_.random.Below(image.size() - 1)))
          ->second;
  if (!content.empty())
    content[world_.random.Below(std::min<size_t>(content.size(), 64))] ^= 1;
  Restore(index, image);
}

void MemberMachines::SkewClock(int index) {
  constexpr int64_t kDayMs = 86'400'000;
  ensemble_.member(index).SetWallOffset(world_.random.Between(-kDayMs, kDayMs));
}

MemberMachines::DiskImage MemberMachines::Save(int index) {
  DiskImage image;
  const std::vector<std::string> names =
      Files(index).List(WholeMember::kDirectory).value();
  for (const std::string& name : names) {
    if (name == storage::kLockName) continue;
    const std::string path = storage::JoinPath(WholeMember::kDirectory, name);
    const auto file = Files(index).Open(path, storage::OpenMode::kRead).value();
    image[name] =
        storage::ReadExactly(*file, path, 0, file->Size().value()).value();
  }
  return image;
}

void MemberMachines::Restore(int index, const DiskImage& image) {
  storage::FileSystem& files = Files(index);
  QUORATE_CHECK(files.CreateDirectory(WholeMember::kDirectory).ok());
  ensemble_.member(index).Wipe();
  for (const auto& [name, content] : image) {
    const auto file =
        files
            .Open(storage::JoinPath(WholeMember::kDirectory, name),
                  storage::OpenMode::kCreate)
            .value();
    QUORATE_CHECK(file->Write(0, content).ok());
    // On a block device, the files would have kept their inodes.
    if (name == storage::kStateName) {
      storage::HardStateSlot slot =
          storage::ReadHardState(files, WholeMember::kDirectory).value();
      slot.directory = files.DirectoryIdentity(WholeMember::kDirectory).value();
      slot.file = file->Identity().value();
      QUORATE_CHECK(file->Write(0, storage::EncodeHardStateFile(slot)).ok());
    }
    QUORATE_CHECK(file->SyncData().ok());
  }
  QUORATE_CHECK(files.SyncDirectory(WholeMember::kDirectory).ok());
}

MemberMachines::Backup MemberMachines::BackUp(int index) {
  const replica::Replica& replica = ensemble_.member(index).replica();
  // A snapshot only registers as an observer, and this one ends at once.
  tree::Snapshot snapshot(const_cast<tree::StateMachine&>(replica.state()));
  Backup backup = {
      snapshot.zxid(),
      replica.core().ConfigurationAt(snapshot.zxid()).configuration, ""};
  while (snapshot.Next(size_t{1} << 20, backup.content)) {
  }
  return backup;
}

EnsembleId MemberMachines::RestoreBackup(int index, const Backup& backup,
                                         bool is_drill) {
  const WholeMemberSpec& spec = ensemble_.member(index).spec();
  const replica::RestorePlan plan = {
      .member = {spec.id, {world_.random.Next() | 1}},
      .address = spec.address,
      .ensemble = {world_.random.Next(), 1},
      .parent = backup.configuration->ensemble(),
      .limits = backup.configuration->limits(),
      .zxid = backup.zxid,
      .size_bytes = backup.content.size(),
      .log = ensemble_.options().member.log,
      .original = backup.configuration,
      .drill = is_drill};
  // The backup of a newcomer may not list it yet.
  if (plan.TakesOver() == is_drill) return {};
  std::string rest = backup.content;
  const absl::Status restored = replica::RestoreMember(
      Files(index), WholeMember::kDirectory, plan,
      [&](size_t) { return std::exchange(rest, ""); }, nullptr);
  return restored.ok() ? plan.ensemble : EnsembleId();
}

EnsembleId MemberMachines::Rescue(int index, bool is_drill) {
  const auto stopped =
      replica::StoppedMember::Open(Files(index), WholeMember::kDirectory,
                                   ensemble_.options().member.log, nullptr);
  const EnsembleId id = {world_.random.Next(), 1};
  std::optional<consensus::Drill> drill;
  if (is_drill) drill.emplace();
  return stopped.ok() && (*stopped)->Rescue(id, drill).ok() ? id : EnsembleId();
}

const consensus::CoreState* MemberMachines::CoreOf(int index) const {
  const WholeMember& member = ensemble_.member(index);
  return member.running() ? &member.replica().core() : nullptr;
}

// The fixed stories have no clients, so an operator changes a limit.
void MemberMachines::Write(int index) {
  const consensus::Configuration& configuration =
      CoreOf(index)->configuration();
  consensus::MembershipChange change;
  change.change_id = world_.random.Next() | 1;
  change.expected_version = configuration.version();
  change.limits = configuration.limits();
  ++change.limits->max_lag_records;
  Change(index, change);
}

void MemberMachines::Change(int index,
                            const consensus::MembershipChange& change) {
  ensemble_.member(index).Feed(
      [&](replica::Replica& replica) { replica.ChangeMembership(change); });
}

void MemberMachines::OrderFounding(int index) {
  ensemble_.member(index).Feed([](replica::Replica& replica) {
    replica.OrderFounding(/*skip_listening=*/false).IgnoreError();
  });
}

void MemberMachines::ReportOthersLackQuorum(int index, bool lack) {
  ensemble_.member(index).Feed([lack](replica::Replica& replica) {
    replica.ReportOthersLackQuorum(lack);
  });
}

void MemberMachines::Retire(int index) {
  ensemble_.member(index).Feed([](replica::Replica& replica) {
    replica.Retire(replica.core().hard_state().ensemble).IgnoreError();
  });
}

// The number of the write also identifies its call.
void MemberMachines::WriteAsClient(int index, uint64_t write) {
  last_write_ = write;
  const replica::WriteRequest request = {
      .body = tree::MakeCreate(PathOfWrite(write))};
  ensemble_.member(index).Feed([&](replica::Replica& replica) {
    replica.SubmitCall({write}, {}, {}, {.body = request});
  });
}

std::set<uint64_t> MemberMachines::WritesAt(int index) const {
  const tree::Tree& tree = ensemble_.member(index).replica().state().tree();
  std::set<uint64_t> writes;
  for (uint64_t write = 1; write <= last_write_; ++write) {
    if (tree.Find(PathOfWrite(write)) != nullptr) writes.insert(write);
  }
  return writes;
}

}  // namespace quorate::simulation
