// What is forgotten of the log, and when a snapshot has to stand in for it.

#include <algorithm>
#include <cstdint>
#include <set>
#include <variant>

#include "coord/base/check.h"
#include "coord/base/zxid.h"
#include "coord/consensus/core.h"
#include "coord/consensus/log/durable_state.h"
#include "coord/consensus/membership/limits.h"
#include "coord/consensus/progress.h"
#include "coord/consensus/roles.h"

namespace quorate::consensus {
namespace {

// The log in memory is at most so many times as long as the newest snapshot, or
// as max_uncommitted_bytes, whoever may still need more of it.
constexpr uint64_t kMostLog = 4;

}  // namespace

void Core::SnapshotTaken(const SnapshotMeta& meta) {
  if (meta.zxid > applied_ && IsUnsafe()) return;  // rolled back since
  QUORATE_CHECK(meta.zxid <= applied_);
  if (snapshot_.has_value() && meta.zxid <= snapshot_->zxid) return;
  snapshot_ = meta;
  CompactLog(meta.zxid);
}

// Memory is for what followers may need, the disk for what a restart needs: so
// the log in memory begins later than on the disk, which keeps all behind the
// newest snapshot.
void Core::TrimLog() {
  // In steps, as it is not free.
  const auto exceeds = [this](uint64_t bytes) {
    return log_.size_bytes() > bytes + bytes / 8;
  };
  const uint64_t kept = options_.retained_log_bytes;
  // UNSAFE members go back to their snapshot, and on from there.
  if (!exceeds(kept) || IsUnsafe()) return;
  if (!AwaitsSnapshot()) CompactLog(std::min(applied_, WantedAfter()));
  // The next snapshot may never come, if there is no room for it here.
  const uint64_t snapshot_bytes =
      snapshot_.has_value() ? snapshot_->size_bytes : 0;
  const uint64_t most = std::max(
      kept,
      kMostLog * std::max(options_.max_uncommitted_bytes, snapshot_bytes));
  if (exceeds(most)) ForgetLog(log_.CompactionPoint(applied_, most));
}

// Who is not dead (rule 17) gets what it lacks, however much that is: it may be
// on its way from a snapshot, restart, or be slow to answer, and should not
// need a snapshot for that. The next one bounds it.
Zxid Core::WantedAfter() const {
  Zxid wanted = log_.last();
  const auto* leader = std::get_if<Leader>(&role_);
  if (leader == nullptr) return wanted;
  for (const auto& [id, peer] : leader->peers) {
    const int64_t silent_ms =
        now_ms_ - peer.last_heard_ms.value_or(leader->since_ms);
    if (silent_ms <= configuration().limits().dead_ms) {
      wanted = std::min(wanted, peer.match);
    }
  }
  return wanted;
}

void Core::CompactLog(Zxid limit) {
  // A follower that is being sent an older snapshot goes on from there.
  for (Zxid in_use : SnapshotsInUse()) limit = std::min(limit, in_use);
  ForgetLog(log_.CompactionPoint(limit, options_.retained_log_bytes));
}

void Core::ForgetLog(Zxid zxid) {
  log_.CompactTo(zxid);
  // The next snapshot may be of any state since the last one, and carries the
  // configuration of then.
  const Zxid newest = snapshot_.has_value() ? snapshot_->zxid : Zxid();
  history_.CompactTo(std::min(log_.base(), newest));
}

bool Core::AwaitsSnapshot() const {
  const auto* leader = std::get_if<Leader>(&role_);
  return leader != nullptr &&
         std::any_of(
             leader->peers.begin(), leader->peers.end(), [](const auto& entry) {
               return entry.second.state == Progress::State::kSnapshotDue;
             });
}

// A follower has to find in the log what comes behind the snapshot. An UNSAFE
// one needs a snapshot of this very reign: that is above all that any follower
// has, so that no follower's snapshots ever go back.
bool Core::SnapshotIsFit() const {
  if (!snapshot_.has_value()) return false;
  return IsUnsafe() ? snapshot_->zxid >= std::get<Leader>(role_).newleader
                    : log_.Contains(snapshot_->zxid);
}

bool Core::NeedsSnapshot() const {
  return AwaitsSnapshot() && !SnapshotIsFit() &&
         (!IsUnsafe() || applied_ >= std::get<Leader>(role_).newleader);
}

}  // namespace quorate::consensus
