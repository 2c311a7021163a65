// The leader's side of SNAP: chunks, one under way for each follower, so that
// heartbeats and other followers never wait behind a snapshot.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <set>
#include <variant>

#include "coord/base/ids.h"
#include "coord/base/zxid.h"
#include "coord/consensus/core.h"
#include "coord/consensus/guard.h"
#include "coord/consensus/membership/rule.h"
#include "coord/consensus/message.h"
#include "coord/consensus/output.h"
#include "coord/consensus/progress.h"
#include "coord/consensus/roles.h"

namespace quorate::consensus {
namespace {

// Longer than that, no chunk is waited for.
constexpr int64_t kMostPatienceMs = 5'000;
// A transfer that is in the way of others is given up if no chunk was answered
// for so long: the disk over there is full or stands still.
constexpr int64_t kStuckMs = 20'000;
// The last chunk is answered once the follower has installed the snapshot, for
// which it reads all of it back: 10 MB/s at least.
constexpr uint64_t kInstalledBytesPerMs = 10'000;
// While a snapshot is sent, the log behind it may grow to so many times its
// size. Whoever is slower than that could not follow the log either.
constexpr uint64_t kMostLogPerSnapshot = 4;

// How long after a chunk was sent it is taken for lost. On a slow link it may
// still be on its way, and copies would only hold up the next one: so it may
// take twice as long as the last, and each copy doubles the time.
int64_t PatienceMs(const Progress& peer, int64_t heartbeat_ms) {
  const int64_t waited_ms = peer.asked_ms - peer.chunk_since_ms;
  const int64_t due_ms = std::max(2 * peer.chunk_took_ms, waited_ms);
  return std::max(4 * heartbeat_ms, std::min(due_ms, kMostPatienceMs));
}

// How long the chunk under way may take before the follower counts as stuck.
int64_t StuckMs(const Progress& peer, uint64_t chunk_bytes) {
  const uint64_t size_bytes = peer.snapshot.size_bytes;
  const bool is_last = size_bytes - peer.snapshot_offset <= chunk_bytes;
  if (!is_last) return kStuckMs;
  return kStuckMs + static_cast<int64_t>(size_bytes / kInstalledBytesPerMs);
}

}  // namespace

size_t Core::TransfersUnderWay() const {
  const auto& peers = std::get<Leader>(role_).peers;
  return static_cast<size_t>(
      std::count_if(peers.begin(), peers.end(), [](const auto& entry) {
        return entry.second.state == Progress::State::kSnapshotting;
      }));
}

std::set<Zxid> Core::SnapshotsInUse() const {
  std::set<Zxid> in_use;
  const auto* leader = std::get_if<Leader>(&role_);
  if (leader == nullptr) return in_use;
  for (const auto& [id, peer] : leader->peers) {
    if (peer.state == Progress::State::kSnapshotting) {
      in_use.insert(peer.snapshot.zxid);
    }
  }
  return in_use;
}

void Core::StartSnapshot(Progress& peer) {
  peer.state = Progress::State::kSnapshotDue;
  const bool room =
      TransfersUnderWay() < configuration().limits().max_snapshot_transfers;
  if (!room && On(Guard::kRule16BoundedJoining)) return;
  if (!SnapshotIsFit()) {  // the driver takes one before long
    if (IsUnsafe()) BelieveOwnHistory();
    return;
  }
  peer.state = Progress::State::kSnapshotting;
  peer.snapshot = *snapshot_;
  peer.snapshot_offset = 0;
  peer.chunk_since_ms = now_ms_;
  peer.chunk_took_ms = 0;
  Emit({EventKind::kSyncSnapshot, peer.key.id, Rule::kNone, 0,
        peer.snapshot.zxid});
  SendChunk(peer);
}

void Core::SendChunk(Progress& peer) {
  peer.asked_ms = now_ms_;
  const uint64_t left = peer.snapshot.size_bytes - peer.snapshot_offset;
  SendTo(peer.key.id, peer.address,
         SnapshotChunk{epoch(), peer.snapshot, peer.snapshot_offset,
                       std::min(left, options_.snapshot_chunk_bytes), nullptr});
}

// Repeats a chunk that was lost, and frees the place of a follower that is
// gone, that gets no further while others wait, or that is too slow.
void Core::TickSnapshot(Progress& peer) {
  const int64_t heard =
      peer.last_heard_ms.value_or(std::get<Leader>(role_).since_ms);
  if (now_ms_ - heard >= configuration().limits().dead_ms) {
    return AskHistory(peer);
  }
  const int64_t stuck_ms = StuckMs(peer, options_.snapshot_chunk_bytes);
  const bool is_stuck = now_ms_ - peer.chunk_since_ms >= stuck_ms;
  if ((is_stuck && IsInTheWay(peer)) || IsOutgrown(peer)) {
    AskHistory(peer);  // whose answer waits for that disk, too
    return PassOnTransfer();
  }
  if (now_ms_ - peer.asked_ms >= PatienceMs(peer, options_.heartbeat_ms)) {
    SendChunk(peer);
  }
}

// A newer snapshot would let the log behind this one go, or others wait for
// room. If neither, a follower behind a very slow link may take its time.
bool Core::IsInTheWay(const Progress& peer) const {
  return snapshot_->zxid > peer.snapshot.zxid || AwaitsSnapshot();
}

// The log that is kept for this transfer is too long, and need not be for one
// of the newest snapshot. Or it was not kept, and the transfer is in vain.
bool Core::IsOutgrown(const Progress& peer) const {
  if (!log_.Contains(peer.snapshot.zxid)) return true;
  const uint64_t most =
      std::max(options_.max_uncommitted_bytes,
               kMostLogPerSnapshot * peer.snapshot.size_bytes);
  return snapshot_->zxid > peer.snapshot.zxid &&
         log_.BytesAfter(peer.snapshot.zxid) > most;
}

// Room that was taken from one goes to who has waited for the longest time, or
// the one might have it back before anybody else looks.
void Core::PassOnTransfer() {
  Progress* next = nullptr;
  for (auto& [id, peer] : std::get<Leader>(role_).peers) {
    if (peer.state != Progress::State::kSnapshotDue) continue;
    if (next == nullptr || peer.asked_ms < next->asked_ms) next = &peer;
  }
  if (next != nullptr) StartSnapshot(*next);
}

void Core::OnSnapshotAck(const Envelope& envelope, const SnapshotAck& ack) {
  Progress* peer = PeerOf(envelope, ack.epoch);
  if (peer == nullptr || peer->state != Progress::State::kSnapshotting ||
      ack.snapshot != peer->snapshot.zxid) {
    return;
  }
  if (ack.next_offset >= peer->snapshot.size_bytes) return AskHistory(*peer);
  // 0: the follower started anew. Anything else that is not ahead is late.
  const bool ahead = ack.next_offset > peer->snapshot_offset;
  const bool anew = ack.next_offset == 0 && peer->snapshot_offset > 0;
  if (!ahead && !anew) return;
  peer->snapshot_offset = ack.next_offset;
  peer->chunk_took_ms = now_ms_ - peer->chunk_since_ms;
  peer->chunk_since_ms = now_ms_;
  SendChunk(*peer);
}

}  // namespace quorate::consensus
