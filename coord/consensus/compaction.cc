// What is forgotten of the log, and when a snapshot has to stand in for it.

#include <algorithm>
#include <cstdint>
#include <set>
#include <utility>
#include <variant>
#include <vector>

#include "coord/base/check.h"
#include "coord/base/zxid.h"
#include "coord/consensus/core.h"
#include "coord/consensus/leader/leader_view.h"
#include "coord/consensus/leader/old_log_sender.h"
#include "coord/consensus/leader/snapshot_sender.h"
#include "coord/consensus/log/durable_state.h"
#include "coord/consensus/roles.h"

namespace quorate::consensus {
namespace {

// Bounds the log in memory, whatever followers still need. If they can get the
// rest from the disk, it stays small beside the tree.
uint64_t MaxLogBytes(const Options& options, uint64_t snapshot_bytes) {
  if (!options.driver_reads_log) {
    return 4 * std::max(options.max_uncommitted_bytes, snapshot_bytes);
  }
  return std::max(2 * options.max_uncommitted_bytes, snapshot_bytes / 4);
}

}  // namespace

void Core::SnapshotTaken(const SnapshotMeta& meta) {
  if (meta.zxid > applied_ && IsUnsafe()) return;  // rolled back since
  QUORATE_CHECK(meta.zxid <= applied_);
  if (snapshot_.has_value() && meta.zxid <= snapshot_->zxid) return;
  QUORATE_CHECK(meta.zxid <= durable() || IsUnsafe());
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
  // A leader reads what it has forgotten from its disk.
  const Zxid stored = std::max(log_.base(), std::min(applied_, durable()));
  if (const auto* leader = std::get_if<Leader>(&role_); leader == nullptr) {
    CompactLog(stored);
  } else if (const LeaderView view(*this, *leader); !view.AwaitsSnapshot()) {
    CompactLog(std::min(stored, view.WantedAfter()));
  }
  // The next snapshot may never come, if there is no room for it here.
  const uint64_t snapshot_bytes =
      snapshot_.has_value() ? snapshot_->size_bytes : 0;
  const uint64_t most = std::max(kept, MaxLogBytes(options_, snapshot_bytes));
  if (exceeds(most)) ForgetLog(log_.CompactionPoint(stored, most));
}

void Core::CompactLog(Zxid limit) {
  // A follower that is being sent an older snapshot goes on from there.
  for (Zxid in_use : SnapshotsInUse()) limit = std::min(limit, in_use);
  // Progress::UnsyncedBytes() needs the records that wait for a follower's
  // stalled disk. Without them, that follower would be sent nothing more.
  if (const auto* leader = std::get_if<Leader>(&role_)) {
    for (const auto& [id, peer] : leader->peers) {
      if (!peer.match.IsNone() && peer.match < peer.received &&
          peer.UnsyncedBytes(log_) < options_.max_uncommitted_bytes &&
          IsInContact(peer.Facts(log_), configuration().limits(), now_ms_)) {
        limit = std::min(limit, peer.match);
      }
    }
  }
  ForgetLog(log_.CompactionPoint(limit, options_.retained_log_bytes));
}

void Core::ForgetLog(Zxid zxid) {
  log_.CompactTo(zxid);
  // The next snapshot may be of any state since the last one, and carries the
  // configuration of then.
  const Zxid newest = snapshot_.has_value() ? snapshot_->zxid : Zxid();
  history_.CompactTo(std::min(log_.base(), newest));
}

void Core::LogWasRead(const LogRead& read, std::vector<Record> records) {
  if (auto* leader = std::get_if<Leader>(&role_)) {
    OldLogSender(*this, *this, *leader).OnRead(read, std::move(records));
  }
}

void Core::SnapshotLost(Zxid zxid) {
  if (!snapshot_.has_value() || IsSnapshotLost(snapshot_->zxid)) return;
  lost_snapshot_ = zxid;
}

bool Core::NeedsSnapshot() const {
  if (snapshot_.has_value() && IsSnapshotLost(snapshot_->zxid)) {
    return applied_ > snapshot_->zxid;
  }
  const auto* leader = std::get_if<Leader>(&role_);
  if (leader == nullptr) return false;
  const LeaderView view(*this, *leader);
  const bool is_wanted = view.AwaitsSnapshot() ||
                         SnapshotSender::IsNeededForJoiner(*this, *leader);
  return is_wanted && !view.SnapshotIsFit() &&
         (!IsUnsafe() || applied_ >= leader->newleader);
}

std::set<Zxid> Core::SnapshotsInUse() const {
  const auto* leader = std::get_if<Leader>(&role_);
  if (leader == nullptr) return {};
  return LeaderView(*this, *leader).SnapshotsInUse();
}

}  // namespace quorate::consensus
