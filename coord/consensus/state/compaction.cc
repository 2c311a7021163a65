#include "coord/consensus/state/compaction.h"

#include <algorithm>
#include <cstdint>

#include "coord/base/check.h"
#include "coord/consensus/state/leader_view.h"
#include "coord/consensus/state/roles.h"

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

bool NeedsSnapshot(const CoreState& state) {
  if (state.snapshot().has_value() &&
      state.IsSnapshotLost(state.snapshot()->zxid)) {
    return state.applied() > state.snapshot()->zxid;
  }
  const auto* leader = state.As<Leader>();
  if (leader == nullptr) return false;
  const LeaderView view(state, *leader);
  const bool is_wanted = view.AwaitsSnapshot() || view.JoinerNeedsSnapshot();
  return is_wanted && !view.SnapshotIsFit() &&
         (!state.IsUnsafe() || state.applied() >= leader->newleader);
}

std::set<Zxid> SnapshotsInUse(const CoreState& state) {
  std::set<Zxid> in_use;
  if (const auto* leader = state.As<Leader>()) {
    for (const auto& [id, peer] : leader->peers) {
      if (peer.state == Progress::State::kSnapshotting) {
        in_use.insert(peer.snapshot.zxid);
      }
    }
  }
  return in_use;
}

bool IsOldLogInUse(const CoreState& state) {
  const auto* leader = state.As<Leader>();
  if (leader == nullptr) return false;
  return std::ranges::any_of(leader->peers, [&](const auto& entry) {
    const Progress& peer = entry.second;
    const bool is_between_steps =
        peer.state == Progress::State::kAsking && peer.advanced_ms != 0;
    return (peer.state == Progress::State::kSendingOldLog ||
            is_between_steps) &&
           state.now_ms() - peer.advanced_ms < kStuckTransferMs &&
           state.now_ms() - peer.last_heard_ms.value_or(leader->since_ms) <
               state.configuration().limits().dead_ms;
  });
}

void Compactor::SnapshotTaken(const SnapshotMeta& meta) {
  if (meta.zxid > log_.applied && state_.IsUnsafe()) return;  // rolled back
  QUORATE_CHECK(meta.zxid <= log_.applied);
  if (log_.snapshot.has_value() && meta.zxid <= log_.snapshot->zxid) return;
  QUORATE_CHECK(meta.zxid <= state_.durable() || state_.IsUnsafe());
  log_.snapshot = meta;
  CompactLog(meta.zxid);
}

void Compactor::SnapshotLost(Zxid zxid) {
  if (log_.snapshot.has_value() && !state_.IsSnapshotLost(log_.snapshot->zxid))
    log_.lost_snapshot = zxid;
}

// Memory is for what followers may need, the disk for what a restart needs: so
// the log in memory begins later than on the disk, which keeps all behind the
// newest snapshot.
void Compactor::TrimLog() {
  // In steps, as it is not free.
  const auto exceeds = [this](uint64_t bytes) {
    return log_.records.size_bytes() > bytes + bytes / 8;
  };
  const uint64_t kept = state_.options().retained_log_bytes;
  // UNSAFE members go back to their snapshot, and on from there.
  if (!exceeds(kept) || state_.IsUnsafe()) return;
  // A leader reads what it has forgotten from its disk.
  const Zxid stored =
      std::max(log_.records.base(), std::min(log_.applied, state_.durable()));
  if (const auto* leader = state_.As<Leader>(); leader == nullptr) {
    CompactLog(stored);
  } else if (const LeaderView view(state_, *leader); !view.AwaitsSnapshot()) {
    CompactLog(std::min(stored, view.WantedAfter()));
  }
  // The next snapshot may never come, if there is no room for it here.
  const uint64_t snapshot_bytes =
      log_.snapshot.has_value() ? log_.snapshot->size_bytes : 0;
  const uint64_t most =
      std::max(kept, MaxLogBytes(state_.options(), snapshot_bytes));
  if (exceeds(most)) ForgetLog(log_.records.CompactionPoint(stored, most));
}

void Compactor::CompactLog(Zxid limit) {
  const Options& options = state_.options();
  // A follower that is being sent an older snapshot goes on from there.
  for (Zxid in_use : SnapshotsInUse(state_)) limit = std::min(limit, in_use);
  // Progress::UnsyncedBytes() needs the records that wait for a follower's
  // stalled disk. Without them, that follower would be sent nothing more.
  if (const auto* leader = state_.As<Leader>()) {
    for (const auto& [id, peer] : leader->peers) {
      if (!peer.match.IsNone() && peer.match < peer.received &&
          peer.UnsyncedBytes(log_.records) < options.max_uncommitted_bytes &&
          IsInContact(peer.Facts(log_.records), state_.configuration().limits(),
                      state_.now_ms())) {
        limit = std::min(limit, peer.match);
      }
    }
  }
  ForgetLog(log_.records.CompactionPoint(limit, options.retained_log_bytes));
}

void Compactor::ForgetLog(Zxid zxid) {
  log_.records.CompactTo(zxid);
  // The next snapshot may be of any state since the last one, and carries the
  // configuration of then.
  const Zxid newest = log_.snapshot.has_value() ? log_.snapshot->zxid : Zxid();
  log_.configurations.CompactTo(std::min(log_.records.base(), newest));
}

}  // namespace quorate::consensus
