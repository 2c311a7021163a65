#include "tests/simulation/member/tight_disks.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "coord/base/seeded_random.h"
#include "coord/base/zxid.h"
#include "coord/consensus/state/compaction.h"
#include "coord/replica/replica.h"
#include "coord/storage/file_names.h"
#include "coord/storage/log_replay.h"
#include "tests/simulation/member/ensemble.h"
#include "tests/simulation/member/ensemble_options.h"
#include "tests/simulation/member/steady_clients.h"

namespace quorate::simulation {
namespace {

using consensus::Zxid;

constexpr int kTreeZnodes = 10;
constexpr uint64_t kZnodeBytes = 20'000;
constexpr uint64_t kWriteBytes = 8'000;
constexpr uint64_t kTreeBytes = kTreeZnodes * kZnodeBytes + kWriteBytes;
constexpr uint64_t kSegmentBytes = 64 << 10;
// What docs/limits.md asks for, and a snapshot for the backup.
constexpr uint64_t kEnoughBytes = 9 * kTreeBytes + 7 * kSegmentBytes;

EnsembleOptions TightOptions(uint64_t seed) {
  SeededRandom random(seed ^ 0x74'6967'6874U);
  EnsembleOptions options;
  options.seed = seed;
  options.founders = random.Below(3) == 0 ? 1 : 3;
  options.max_downtime = kSecond;
  options.member.log.segment_bytes = kSegmentBytes;
  if (random.Below(2) == 0) {
    options.member.log.history = {.keep_ms = 1'000,
                                  .wall_ms = [] { return int64_t{1}; }};
  }
  replica::Options& replica = options.member.replica;
  replica.snapshot_log_bytes = kSegmentBytes;
  replica.core.snapshot_chunk_bytes = 400;
  replica.core.retained_log_bytes = 1'000;
  replica.core.max_batch_bytes = 8 << 10;
  replica.core.max_inflight_bytes = 32 << 10;
  replica.core.max_uncommitted_bytes = kSegmentBytes;
  replica.core.driver_reads_log = true;
  return options;
}

// The snapshots and log segments in a member's directory, without its history.
struct StoredFiles {
  std::set<Zxid> snapshots;
  storage::ReplayedLog log;

  bool HasSuperseded() const {
    return snapshots.size() > 1 ||
           (!snapshots.empty() && log.segments.size() > 1 &&
            log.segments.front().last <= *snapshots.begin());
  }
};

// Returns nothing if they cannot be read, as when the power fails meanwhile.
std::optional<StoredFiles> ListStoredFiles(storage::FileSystem& disk) {
  const auto names = disk.List(WholeMember::kDirectory);
  if (!names.ok()) return std::nullopt;
  StoredFiles files;
  for (const std::string& name : *names) {
    if (const auto zxid = storage::ParseSnapshotName(name)) {
      files.snapshots.insert(*zxid);
    }
  }
  auto log = storage::ReplayLog(disk, WholeMember::kDirectory);
  if (!log.ok()) return std::nullopt;
  files.log = *std::move(log);
  return files;
}

class TightRun {
 public:
  TightRun(uint64_t seed, TightDisksSabotage sabotage)
      : ensemble_(TightOptions(seed)), sabotage_(sabotage) {
    ensemble_.Begin();
    clients_ = std::make_unique<SteadyClients>(ensemble_);
  }

  TightDisksResult Play() {
    Wait(5 * kSecond);
    FillTree();
    SizeVolumes();
    ensemble_.AddJoiner();
    const Micros sync = world_.random.Between(100, 1'500) * kMillisecond;
    ensemble_.member(voters_).disk_times() = {sync, sync};
    const uint64_t turns_per_crash = 20 << world_.random.Below(6);
    for (int turn = 0; turn < 500 && world_.violations.empty(); ++turn) {
      const int leader = ensemble_.Leader();
      if (leader >= 0) clients_->SendProbe(leader, kWriteBytes);
      // The files are given up while a disk is full, so crash more often then.
      const bool is_full = NoteFullDisks();
      if (!has_enough_room_ && world_.OneIn(is_full ? 20 : turns_per_crash)) {
        CrashAVoter();
      }
      if (world_.OneIn(50)) backup_.has_value() ? EndBackup() : BeginBackup();
      Wait(kTurn);
    }
    EndFaults();
    for (int i = 0; i < voters_; ++i) ExpectWriteAt(i);
    result_.violations = world_.violations;
    return result_;
  }

 private:
  static constexpr Micros kTurn = 50 * kMillisecond;

  struct Backup {
    int member = 0;
    uint32_t process = 0;  // WholeMember::life(); a restart ends the backup
    Zxid snapshot;
  };

  void Wait(Micros time) {
    const Micros end = world_.now() + time;
    while (world_.now() < end && world_.violations.empty()) {
      world_.scheduler.RunUntil(world_.now() + kTurn);
      // Reading the log takes time, and a dropped file does not come back.
      if (world_.now() / kTurn % 4 == 0) {
        for (int i = 0; i < voters_; ++i) CheckNeededFiles(i);
      }
      ensemble_.Supervise();
    }
  }

  void FillTree() {
    for (int i = 0; i < kTreeZnodes; ++i) {
      tree::CreateRequest create;
      create.path = absl::StrCat("/", i);
      create.data = std::string(kZnodeBytes, 'x');
      create.acl = tree::OpenAcl();
      clients_->SendProbe(ensemble_.Leader(), create);
      Wait(kTurn);
    }
  }

  void SizeVolumes() {
    has_enough_room_ = world_.OneIn(4);
    uint64_t bytes = kEnoughBytes;
    if (!has_enough_room_) {
      bytes = kEnoughBytes / 2 + world_.random.Below(kEnoughBytes / 4);
    } else if (sabotage_ == TightDisksSabotage::kSmallVolumes) {
      bytes /= 2;
    }
    for (int i = 0; i < voters_; ++i) {
      ensemble_.member(i).disk().SetCapacity(bytes);
    }
  }

  bool IsFull(int index) {
    const WholeMember& member = ensemble_.member(index);
    return member.running() && member.replica().disk_full();
  }

  // Returns whether any is full now.
  bool NoteFullDisks() {
    bool is_any_full = false;
    for (int i = 0; i < voters_; ++i) is_any_full |= IsFull(i);
    result_.has_filled |= is_any_full;
    // A history takes free space, and a write may have to wait until it goes.
    if (is_any_full && has_enough_room_ &&
        ensemble_.options().member.log.history.keep_ms == 0) {
      world_.Report("bounded_log", "a volume of the advised size is full");
    }
    return is_any_full;
  }

  int AnyVoter() {
    const int leader = ensemble_.Leader();
    if (leader >= 0 && world_.OneIn(2)) return leader;
    return static_cast<int>(world_.random.Between(0, voters_ - 1));
  }

  void CrashAVoter() {
    WholeMember& member = ensemble_.member(AnyVoter());
    if (world_.OneIn(2)) {
      member.CrashWithin(static_cast<int>(world_.random.Between(1, 20)));
    } else {
      member.disk().CrashAt(member.disk().calls() + 1 +
                            world_.random.Below(60));
    }
  }

  void BeginBackup() {
    WholeMember& member = ensemble_.member(AnyVoter());
    if (!member.running() || !member.replica().IsServing()) return;
    const auto& newest = member.replica().core().snapshot();
    if (!newest.has_value()) return;
    backup_ = Backup{member.index(), member.life(), newest->zxid};
    if (sabotage_ == TightDisksSabotage::kHiddenBackups) return;
    member.Feed([zxid = newest->zxid](replica::Replica& replica) {
      replica.BeginSave(zxid);
    });
  }

  void EndBackup() {
    if (!backup_.has_value()) return;
    const Backup backup = *backup_;
    backup_.reset();
    WholeMember& member = ensemble_.member(backup.member);
    if (member.life() != backup.process ||
        sabotage_ == TightDisksSabotage::kEndlessBackups) {
      return;
    }
    member.Feed(
        [&](replica::Replica& replica) { replica.EndSave(backup.snapshot); });
  }

  void CheckNeededFiles(int index) {
    WholeMember& member = ensemble_.member(index);
    if (!member.running()) return;
    const std::set<Zxid> sent =
        consensus::SnapshotsInUse(member.replica().core());
    std::set<Zxid> needed = sent;
    if (backup_.has_value() && backup_->member == index &&
        backup_->process == member.life()) {
      needed.insert(backup_->snapshot);
    }
    if (needed.empty()) return;
    const std::optional<StoredFiles> files = ListStoredFiles(member.disk());
    if (member.disk().crashed()) {
      return member.Crash(storage::CrashLoss::kAnySectors);
    }
    if (!files.has_value() ||
        !std::ranges::includes(files->snapshots, needed) ||
        (!sent.empty() && files->log.base > *sent.begin())) {
      world_.Report("keeps_files",
                    absl::StrCat("member ", index,
                                 " has dropped a file that is still needed"));
    }
  }

  void EndFaults() {
    ensemble_.member(voters_).Destroy();
    EndBackup();
    for (int i = 0; i < voters_; ++i) {
      had_room_at_[i] = world_.now();
      ensemble_.member(i).CrashWithin(0);
      ensemble_.member(i).disk().CrashAt(0);
      if (world_.OneIn(4)) {
        ensemble_.CrashFor(i, storage::CrashLoss::kAnySectors, kTurn);
      }
    }
  }

  // A transfer to a voter with a full disk is abandoned only after 20 s.
  void RelieveIfFullForLong(int index) {
    if (!IsFull(index)) had_room_at_[index] = world_.now();
    if (world_.now() - had_room_at_[index] < 25 * kSecond) return;
    had_room_at_[index] = world_.now();
    storage::FaultFileSystem& disk = ensemble_.member(index).disk();
    const std::optional<StoredFiles> files = ListStoredFiles(disk);
    if (!files.has_value() || files->HasSuperseded()) {
      world_.Report("gives_up_files",
                    absl::StrCat("member ", index,
                                 " is full, but keeps superseded files"));
    }
    Enlarge(index);
  }

  // Such a leader takes writes, but cannot bring a follower up to date.
  void RelieveLeaderWithoutRoomForASnapshot() {
    const int leader = ensemble_.Leader();
    if (leader < 0 || IsFull(leader)) return;
    const auto free_bytes =
        ensemble_.member(leader).disk().FreeBytes(WholeMember::kDirectory);
    if (free_bytes.value_or(0) < kTreeBytes + kSegmentBytes) Enlarge(leader);
  }

  void Enlarge(int index) {
    if (sabotage_ == TightDisksSabotage::kNoMoreRoom) return;
    ensemble_.member(index).disk().SetCapacity(2 * kEnoughBytes);
    result_.was_enlarged = true;
  }

  void ExpectWriteAt(int index) {
    clients_->ForgetProbes();
    const Micros end = world_.now() + 120 * kSecond;
    while (!clients_->HasProbeSucceeded() && world_.violations.empty()) {
      if (world_.now() >= end) {
        return world_.Report("writes_resume",
                             absl::StrCat("member ", index, " takes no write"));
      }
      if (ensemble_.member(index).running()) clients_->SendProbe(index, 1);
      Wait(10 * kTurn);
      for (int i = 0; i < voters_; ++i) RelieveIfFullForLong(i);
      if (end - world_.now() < 60 * kSecond) {
        RelieveLeaderWithoutRoomForASnapshot();
      }
    }
  }

  Ensemble ensemble_;
  EnsembleWorld& world_ = ensemble_.world();
  // The newcomer is the next member after these.
  const int voters_ = ensemble_.options().founders;
  const TightDisksSabotage sabotage_;
  std::unique_ptr<SteadyClients> clients_;
  // Such a run has no crashes. A voter that has to catch up takes no snapshot
  // for ten seconds, and these clients write many times the tree meanwhile.
  bool has_enough_room_ = false;
  std::optional<Backup> backup_;
  std::map<int, Micros> had_room_at_;  // by voter, once the faults have ended
  TightDisksResult result_;
};

}  // namespace

TightDisksResult RunTightDisks(uint64_t seed, TightDisksSabotage sabotage) {
  return std::make_unique<TightRun>(seed, sabotage)->Play();
}

}  // namespace quorate::simulation
