#include "coord/consensus/leader/snapshot_sender.h"

#include <algorithm>
#include <cstdint>
#include <optional>

#include "coord/consensus/guard.h"
#include "coord/consensus/leader/leader_view.h"
#include "coord/consensus/leader/synchroniser.h"
#include "coord/consensus/output.h"

namespace quorate::consensus {
namespace {

// The longest wait before a chunk is repeated.
constexpr int64_t kMaxResendMs = 5'000;
// A transfer that holds up others is abandoned if no chunk is answered for this
// long. The follower's disk is then full or stalled.
constexpr int64_t kStuckMs = 20'000;
// The last chunks are answered once the follower has read the whole snapshot
// back, at 10 MB/s or more.
constexpr uint64_t kInstalledBytesPerMs = 10'000;
// The log after a snapshot may grow to this multiple of its size while it is
// sent. A slower follower could not keep up with the log either.
constexpr uint64_t kMostLogPerSnapshot = 4;
// A snapshot of this many times the log in memory takes longer to write again
// than the log after it takes to send.
constexpr uint64_t kLargeSnapshotPerRetainedLog = 16;

// Whether the records after `snapshot` may come from the leader's disk.
bool MayContinueFromDisk(const Core& core, const SnapshotMeta& snapshot) {
  return core.options().driver_reads_log && !core.IsUnsafe() &&
         snapshot.size_bytes / kLargeSnapshotPerRetainedLog >=
             core.options().retained_log_bytes;
}

// The disk may not have the records, or too many of them. So a member that
// needs a second snapshot gets one that the log in memory continues.
bool MaySendOlderSnapshot(const Core& core, const Progress& peer) {
  const std::optional<SnapshotMeta>& newest = core.snapshot();
  return peer.snapshot.zxid.IsNone() && newest.has_value() &&
         !core.IsSnapshotLost(newest->zxid) &&
         MayContinueFromDisk(core, *newest);
}

// On a slow link, a chunk is late rather than lost, and copies would hold up
// the next one. So each copy doubles the time.
int64_t ResendMs(const Progress& peer, int64_t heartbeat_ms) {
  const int64_t waited_ms = peer.asked_ms - peer.advanced_ms;
  const int64_t due_ms = std::max(peer.window.timeout_ms(), waited_ms);
  return std::max(4 * heartbeat_ms, std::min(due_ms, kMaxResendMs));
}

int64_t StuckMs(const Progress& peer, uint64_t chunk_bytes) {
  const uint64_t size_bytes = peer.snapshot.size_bytes;
  const bool is_last = size_bytes - peer.window.acknowledged() <=
                       TransferWindow::kMaxChunks * chunk_bytes;
  if (!is_last) return kStuckMs;
  return kStuckMs + static_cast<int64_t>(size_bytes / kInstalledBytesPerMs);
}

}  // namespace

bool SnapshotSender::IsNeededForJoiner(const Core& core, const Leader& leader) {
  return !core.log().base().IsNone() &&
         std::ranges::any_of(leader.peers, [&](const auto& entry) {
           const Progress& peer = entry.second;
           return peer.awaits_admission && !MaySendOlderSnapshot(core, peer);
         });
}

void SnapshotSender::Start(Progress& peer) {
  peer.state = Progress::State::kSnapshotDue;
  if (!TakeSlot(peer)) return;
  if (!LeaderView(core_, leader_).SnapshotIsFit() &&
      !MaySendOlderSnapshot(core_, peer)) {
    // The driver takes one of what is committed. If all UNSAFE members wait for
    // it, nothing ever is, so the elected history counts, as in ZooKeeper.
    if (core_.IsUnsafe() && core_.durable() >= leader_.newleader) {
      actions_.Commit(leader_.newleader);
    }
    return;
  }
  peer.state = Progress::State::kSnapshotting;
  peer.snapshot = *core_.snapshot();
  peer.window = TransferWindow(core_.options().snapshot_chunk_bytes,
                               core_.options().heartbeat_ms);
  peer.advanced_ms = core_.now_ms();
  actions_.Emit({EventKind::kSyncSnapshot, peer.key.id, Rule::kNone, 0,
                 peer.snapshot.zxid});
  SendChunks(peer);
}

// A voter takes the slot of a learner, which later continues where it was.
bool SnapshotSender::TakeSlot(const Progress& peer) {
  const Configuration& configuration = core_.configuration();
  uint32_t transfers = 0;
  Progress* learner = nullptr;
  for (auto& [id, other] : leader_.peers) {
    if (other.state != Progress::State::kSnapshotting) continue;
    ++transfers;
    if (!configuration.IsVoter(other.key)) learner = &other;
  }
  if (transfers < configuration.limits().max_snapshot_transfers ||
      !On(Guard::kRule16BoundedJoining)) {
    return true;
  }
  // A voter with a full disk must not keep its own replacement out.
  if (learner == nullptr || !configuration.IsVoter(peer.key) || peer.was_stuck)
    return false;
  learner->state = Progress::State::kSnapshotDue;
  return true;
}

void SnapshotSender::SendChunks(Progress& peer) {
  TransferWindow& window = peer.window;
  const uint64_t size_bytes = peer.snapshot.size_bytes;
  // An empty snapshot has one chunk too.
  while (window.IsOpen()) {
    const uint64_t length = std::min(size_bytes - window.sent(),
                                     core_.options().snapshot_chunk_bytes);
    if (length == 0 && size_bytes != 0) return;
    peer.asked_ms = core_.now_ms();
    actions_.SendTo(peer.key.id, peer.address,
                    SnapshotChunk{core_.epoch(), peer.snapshot, window.sent(),
                                  length, nullptr});
    window.Sent(length, core_.now_ms());
    if (length == 0) return;
  }
}

void SnapshotSender::Tick(Progress& peer) {
  const int64_t heard = peer.last_heard_ms.value_or(leader_.since_ms);
  if (core_.now_ms() - heard >= core_.configuration().limits().dead_ms ||
      core_.IsSnapshotLost(peer.snapshot.zxid)) {
    Synchroniser(core_, actions_).AskHistory(peer);
    return;
  }
  const int64_t stuck_ms = StuckMs(peer, core_.options().snapshot_chunk_bytes);
  const bool is_stuck = core_.now_ms() - peer.advanced_ms >= stuck_ms;
  if ((is_stuck && IsInTheWay(peer)) || IsOutgrown(peer)) {
    peer.was_stuck = true;
    Synchroniser(core_, actions_).AskHistory(peer);
    StartLongestWaiting();
    return;
  }
  if (core_.now_ms() - peer.asked_ms >=
      ResendMs(peer, core_.options().heartbeat_ms)) {
    peer.window.GoBack();
    SendChunks(peer);
  }
}

// A newer snapshot would let the log be compacted, or others wait for the slot.
// Otherwise a follower on a very slow link may take its time.
bool SnapshotSender::IsInTheWay(const Progress& peer) const {
  return core_.snapshot()->zxid > peer.snapshot.zxid ||
         LeaderView(core_, leader_).AwaitsSnapshot();
}

// The log that the follower needs next is gone, or is too long although a newer
// snapshot exists.
bool SnapshotSender::IsOutgrown(const Progress& peer) const {
  if (!core_.log().Contains(peer.snapshot.zxid)) {
    return !MayContinueFromDisk(core_, peer.snapshot);
  }
  const uint64_t most =
      std::max(core_.options().max_uncommitted_bytes,
               kMostLogPerSnapshot * peer.snapshot.size_bytes);
  return core_.snapshot()->zxid > peer.snapshot.zxid &&
         core_.log().BytesAfter(peer.snapshot.zxid) > most;
}

// Otherwise the follower that has just lost the slot might get it back.
void SnapshotSender::StartLongestWaiting() {
  Progress* next = nullptr;
  for (auto& [id, peer] : leader_.peers) {
    if (peer.state != Progress::State::kSnapshotDue) continue;
    if (next == nullptr || peer.asked_ms < next->asked_ms) next = &peer;
  }
  if (next != nullptr) Start(*next);
}

void SnapshotSender::OnAck(Progress& peer, const SnapshotAck& ack) {
  if (peer.state != Progress::State::kSnapshotting ||
      ack.snapshot != peer.snapshot.zxid) {
    return;
  }
  if (ack.next_offset >= peer.snapshot.size_bytes) {
    peer.was_stuck = false;
    Synchroniser(core_, actions_).AskHistory(peer);
    return;
  }
  TransferWindow& window = peer.window;
  const bool starts_again = ack.next_offset == 0 && window.acknowledged() > 0;
  if (ack.next_offset > window.acknowledged() || starts_again) {
    window.Acknowledged(ack.next_offset, core_.now_ms());
    peer.advanced_ms = core_.now_ms();
  } else if (ack.next_offset == window.acknowledged() &&
             window.HasSeveralInFlight()) {
    window.GoBack();  // The follower could not use a chunk.
  }
  SendChunks(peer);
}

}  // namespace quorate::consensus
