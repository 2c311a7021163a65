#include "coord/replica/snapshots/snapshot_manager.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "coord/consensus/log/durable_state.h"
#include "coord/consensus/state/compaction.h"

namespace quorate::replica {

// After a snapshot could not be written, the next is not tried before.
constexpr int64_t kRetryMs = 10'000;

SnapshotManager::SnapshotManager(const Options& options, consensus::Core& core,
                                 std::vector<Job>& jobs, Counters& counters)
    : options_(options),
      core_(core),
      jobs_(jobs),
      counters_(counters),
      snapshotter_(options.snapshot_piece_bytes) {}

void SnapshotManager::TakeIfDue(tree::StateMachine& state, int64_t now_ms) {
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
  core_.SnapshotTaken(*meta);
  GiveUpSuperseded(meta->zxid);
}

void SnapshotManager::Failed(const absl::Status& status, int64_t now_ms) {
  if (!snapshotter_.Failed()) return;
  last_failure_ = status;
  ++counters_.snapshots_failed;
  applied_bytes_ += snapshot_bytes_;
  snapshot_after_ms_ = now_ms + kRetryMs;
}

// What the newest snapshot, which is on the disk, makes superfluous there.
void SnapshotManager::GiveUpSuperseded(consensus::Zxid newest) {
  auto in_use = consensus::SnapshotsInUse(core_.state());
  consensus::Zxid last_dropped = std::min(core_.state().log().base(), newest);
  // A follower that is being sent a snapshot needs the log after it next.
  if (!in_use.empty()) last_dropped = std::min(last_dropped, *in_use.begin());
  if (savers_ > 0) in_use.insert(saved_);
  jobs_.emplace_back(Compact{last_dropped, {in_use.begin(), in_use.end()}});
}

void SnapshotManager::BeginSave(consensus::Zxid snapshot) {
  if (snapshot < saved_) return;
  if (snapshot > saved_) savers_ = 0;
  saved_ = snapshot;
  ++savers_;
}

void SnapshotManager::EndSave(consensus::Zxid snapshot) {
  if (snapshot != saved_ || savers_ == 0 || --savers_ > 0) return;
  // Nothing of the log: the newest may still be on its way to the disk.
  if (!stopped_) GiveUpSuperseded(consensus::Zxid());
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
