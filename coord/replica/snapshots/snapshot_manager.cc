#include "coord/replica/snapshots/snapshot_manager.h"

#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "coord/consensus/log/durable_state.h"
#include "coord/consensus/state/compaction.h"
#include "coord/runtime/storage_error.h"

namespace quorate::replica {

// After a snapshot could not be written, the next is not tried before.
constexpr int64_t kRetryMs = 10'000;
// The time that the disk's threads get to remove files before that next try.
constexpr int64_t kRemoveFilesMs = 1'000;

SnapshotManager::SnapshotManager(const Options& options, consensus::Core& core,
                                 std::vector<Job>& jobs, Counters& counters)
    : options_(options),
      core_(core),
      jobs_(jobs),
      counters_(counters),
      snapshotter_(options.snapshot_piece_bytes) {
  if (const auto& newest = core.state().snapshot()) stored_ = newest->zxid;
}

void SnapshotManager::TakeIfDue(tree::StateMachine& state, int64_t now_ms) {
  PauseIfReplacementIsLost(now_ms);
  if (!snapshotter_.IsIdle() || now_ms < snapshot_after_ms_) return;
  const uint64_t last_size = core_.state().snapshot().has_value()
                                 ? core_.state().snapshot()->size_bytes
                                 : 0;
  // A follower finds in the log what comes behind it.
  const bool would_fit = state.applied() >= core_.state().log().base();
  const uint64_t due_bytes = std::max(options_.snapshot_log_bytes,
                                      last_size / kSnapshotBytesPerLogByte);
  if (applied_bytes_ < due_bytes &&
      !(consensus::NeedsSnapshot(core_.state()) && would_fit)) {
    return;
  }
  if (!Take(state).ok()) snapshot_after_ms_ = now_ms + kRetryMs;
}

// A disk that cannot read any snapshot back must not write them without end.
void SnapshotManager::PauseIfReplacementIsLost(int64_t now_ms) {
  if (replacement_.IsNone() || !core_.state().IsSnapshotLost(replacement_)) {
    return;
  }
  replacement_ = consensus::Zxid();
  snapshot_after_ms_ = now_ms + kRetryMs;
}

absl::Status SnapshotManager::Take(tree::StateMachine& state) {
  if (stopped_ || core_.state().hard_state().ensemble.IsNone() ||
      install_.has_value()) {
    return absl::FailedPreconditionError(
        "the member has stopped, belongs to no ensemble, or is loading a "
        "snapshot");
  }
  if (!snapshotter_.IsIdle()) {
    return absl::FailedPreconditionError("a snapshot is under way");
  }
  const consensus::Zxid newest = core_.state().snapshot().has_value()
                                     ? core_.state().snapshot()->zxid
                                     : consensus::Zxid();
  if (state.applied() <= newest) {
    return absl::FailedPreconditionError(
        absl::StrCat("nothing was applied since the snapshot at ",
                     consensus::ToString(newest)));
  }
  snapshot_bytes_ = std::exchange(applied_bytes_, 0);
  snapshotter_.Begin(state, core_.state().DescribeSnapshot(state.applied()),
                     jobs_);
  return absl::OkStatus();
}

// A restart needs the snapshot's last record in the log. So a snapshot that is
// ahead of the log's sync pauses after its first piece, until a later tick.
void SnapshotManager::MakePiece() {
  if (snapshotter_.zxid() <= core_.state().durable())
    snapshotter_.MakePiece(jobs_);
}

void SnapshotManager::PieceWritten() {
  snapshotter_.PieceWritten();
  MakePiece();
}

void SnapshotManager::Published(consensus::Zxid zxid, uint64_t size_bytes) {
  const std::optional<consensus::SnapshotMeta> meta =
      snapshotter_.Published(zxid, size_bytes);
  if (!meta.has_value() || stopped_) return;
  ++counters_.snapshots_taken;
  if (core_.state().IsSnapshotLost(stored_)) replacement_ = meta->zxid;
  core_.SnapshotTaken(*meta);
  GiveUpSuperseded(meta->zxid);
}

void SnapshotManager::Failed(const absl::Status& status, int64_t now_ms) {
  if (!snapshotter_.Failed()) return;
  last_failure_ = status;
  snapshot_lacks_room_ = storage::IsDiskFull(status);
  ++counters_.snapshots_failed;
  applied_bytes_ += snapshot_bytes_;
  snapshot_after_ms_ = now_ms + kRetryMs;
}

Compact SnapshotManager::CompactionUpTo(consensus::Zxid last) const {
  std::set<consensus::Zxid> kept = consensus::SnapshotsInUse(core_.state());
  // A follower that is being sent a snapshot needs the log after it next.
  if (!kept.empty()) last = std::min(last, *kept.begin());
  kept.insert(saves_.begin(), saves_.end());
  // A newer one may reach the disk before this job does. Until that is
  // reported, transfers and downloads begin with this one.
  kept.insert(stored_);
  return {last, {kept.begin(), kept.end()}};
}

// What the newest snapshot, which is on the disk, makes superfluous there.
void SnapshotManager::GiveUpSuperseded(consensus::Zxid newest) {
  stored_ = newest;
  snapshot_lacks_room_ = false;
  // Only the newest download is kept, or stalled ones could fill the disk.
  if (!saves_.empty()) {
    saves_.erase(saves_.begin(), saves_.lower_bound(*saves_.rbegin()));
  }
  jobs_.emplace_back(
      CompactionUpTo(std::min(core_.state().log().base(), newest)));
}

void SnapshotManager::MakeRoomIfNeeded(bool is_log_full, int64_t now_ms) {
  if ((!is_log_full && !snapshot_lacks_room_) || stored_.IsNone()) return;
  Compact job = CompactionUpTo(
      consensus::IsOldLogInUse(core_.state()) ? consensus::Zxid() : stored_);
  if (job == made_room_) return;
  made_room_ = job;
  jobs_.emplace_back(std::move(job));
  // Otherwise the log could use up the room before the next snapshot does.
  if (snapshot_lacks_room_) {
    snapshot_after_ms_ = std::min(snapshot_after_ms_, now_ms + kRemoveFilesMs);
  }
}

void SnapshotManager::BeginSave(consensus::Zxid snapshot) {
  saves_.insert(snapshot);
}

void SnapshotManager::EndSave(consensus::Zxid snapshot) {
  if (saves_.extract(snapshot).empty() || saves_.contains(snapshot)) return;
  if (!stopped_) jobs_.emplace_back(CompactionUpTo(consensus::Zxid()));
}

void SnapshotManager::AbandonOwn(int64_t now_ms) {
  snapshotter_.Abandon(jobs_);
  snapshot_after_ms_ = now_ms + kRetryMs;
}

void SnapshotManager::BeginInstall(uint64_t batch, consensus::Zxid zxid,
                                   int64_t now_ms) {
  AbandonOwn(now_ms);
  install_ = Install{zxid, batch, install_.has_value() ? install_->loads : 0};
}

bool SnapshotManager::BeginRollBack(int64_t now_ms) {
  AbandonOwn(now_ms);
  if (!core_.state().snapshot().has_value()) return false;
  install_ = Install{core_.state().snapshot()->zxid, /*batch=*/0, /*loads=*/1};
  jobs_.emplace_back(LoadSnapshot{install_->zxid});
  return true;
}

void SnapshotManager::Written(uint64_t batch) {
  if (!install_.has_value() || install_->batch == 0 ||
      batch < install_->batch) {
    return;
  }
  install_->batch = 0;
  ++install_->loads;
  jobs_.emplace_back(LoadSnapshot{install_->zxid});
}

std::optional<consensus::Zxid> SnapshotManager::Loaded() {
  if (!install_.has_value() || install_->loads == 0) return std::nullopt;
  // A newer one has taken its place, or is about to.
  if (--install_->loads > 0 || install_->batch != 0) return std::nullopt;
  return install_->zxid;
}

void SnapshotManager::FinishInstall() {
  GiveUpSuperseded(install_->zxid);
  install_.reset();
  ++counters_.snapshots_installed;
}

void SnapshotManager::Stop() {
  stopped_ = true;
  install_.reset();
  snapshotter_.Failed();
}

}  // namespace quorate::replica
