#include "coord/consensus/leader/snapshot_sender.h"

#include <algorithm>
#include <cstdint>
#include <optional>

#include "coord/consensus/guard.h"
#include "coord/consensus/leader/synchroniser.h"
#include "coord/consensus/state/leader_view.h"
#include "coord/consensus/state/log_writer.h"
#include "coord/consensus/state/output.h"

namespace quorate::consensus {
namespace {

// The longest wait before a chunk is repeated.
constexpr int64_t kMaxResendMs = 5'000;
// The last chunks are answered once the follower has read the whole snapshot
// back, at 10 MB/s or more.
constexpr uint64_t kInstalledBytesPerMs = 10'000;
// The log after a snapshot may grow to this multiple of its size while it is
// sent. A slower follower could not keep up with the log either.
constexpr uint64_t kMostLogPerSnapshot = 4;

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
  if (!is_last) return kStuckTransferMs;
  return kStuckTransferMs +
         static_cast<int64_t>(size_bytes / kInstalledBytesPerMs);
}

}  // namespace

void SnapshotSender::Start(Progress& peer) {
  peer.state = Progress::State::kSnapshotDue;
  if (!TakeSlot(peer)) return;
  const LeaderView view(state_, leader_);
  if (!view.SnapshotIsFit() && !view.MaySendOlderSnapshot(peer)) {
    // The driver takes one of what is committed. If all UNSAFE members wait for
    // it, nothing ever is, so the elected history counts, as in ZooKeeper.
    if (state_.IsUnsafe() && state_.durable() >= leader_.newleader) {
      LogWriter(state_).Commit(leader_.newleader);
    }
    return;
  }
  peer.state = Progress::State::kSnapshotting;
  peer.snapshot = *state_.snapshot();
  const LogView& log = state_.log();
  peer.log_bytes_before =
      log.total_bytes() - (log.Contains(peer.snapshot.zxid)
                               ? log.BytesAfter(peer.snapshot.zxid)
                               : log.size_bytes());
  peer.window = TransferWindow(state_.options().snapshot_chunk_bytes,
                               state_.options().heartbeat_ms);
  peer.advanced_ms = state_.now_ms();
  state_.outbox().Emit({EventKind::kSyncSnapshot, peer.key.id, Rule::kNone, 0,
                        peer.snapshot.zxid});
  SendChunks(peer);
}

// A voter takes the slot of a learner, which later continues where it was.
bool SnapshotSender::TakeSlot(const Progress& peer) {
  const Configuration& configuration = state_.configuration();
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
                                     state_.options().snapshot_chunk_bytes);
    if (length == 0 && size_bytes != 0) return;
    peer.asked_ms = state_.now_ms();
    state_.SendTo(peer.key.id, peer.address,
                  SnapshotChunk{state_.epoch(), peer.snapshot, window.sent(),
                                length, nullptr});
    window.Sent(length, state_.now_ms());
    if (length == 0) return;
  }
}

void SnapshotSender::Tick(Progress& peer) {
  const int64_t heard = peer.last_heard_ms.value_or(leader_.since_ms);
  // A lost snapshot is tried until it is replaced. The fault may pass, and a
  // replacement needs room and a later commit, which may need this follower.
  const bool is_replaced = state_.IsSnapshotLost(peer.snapshot.zxid) &&
                           state_.snapshot()->zxid > peer.snapshot.zxid;
  if (state_.now_ms() - heard >= state_.configuration().limits().dead_ms ||
      is_replaced) {
    Synchroniser(state_).AskHistory(peer);
    return;
  }
  const int64_t stuck_ms = StuckMs(peer, state_.options().snapshot_chunk_bytes);
  const bool is_stuck = state_.now_ms() - peer.advanced_ms >= stuck_ms;
  if ((is_stuck && IsInTheWay(peer)) || IsOutgrown(peer)) {
    peer.was_stuck = true;
    Synchroniser(state_).AskHistory(peer);
    StartLongestWaiting();
    return;
  }
  if (state_.now_ms() - peer.asked_ms >=
      ResendMs(peer, state_.options().heartbeat_ms)) {
    peer.window.GoBack();
    SendChunks(peer);
  }
}

// A newer snapshot would let the log be compacted, or others wait for the slot.
// Otherwise a follower on a very slow link may take its time.
bool SnapshotSender::IsInTheWay(const Progress& peer) const {
  return state_.snapshot()->zxid > peer.snapshot.zxid ||
         LeaderView(state_, leader_).AwaitsSnapshot();
}

// The log that the follower needs next is gone, or is too long although a newer
// snapshot exists. Records that have left memory count too, because the disk
// keeps them for this transfer.
bool SnapshotSender::IsOutgrown(const Progress& peer) const {
  if (!state_.log().Contains(peer.snapshot.zxid) &&
      !LeaderView(state_, leader_).MayContinueFromDisk(peer.snapshot)) {
    return true;
  }
  const uint64_t most =
      std::max(state_.options().max_uncommitted_bytes,
               kMostLogPerSnapshot * peer.snapshot.size_bytes);
  return state_.snapshot()->zxid > peer.snapshot.zxid &&
         state_.log().total_bytes() - peer.log_bytes_before > most;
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
    peer.advanced_ms = state_.now_ms();
    peer.losses = {};
    Synchroniser(state_).AskHistory(peer);
    return;
  }
  TransferWindow& window = peer.window;
  const bool starts_again = ack.next_offset == 0 && window.acknowledged() > 0;
  if (ack.next_offset > window.acknowledged() || starts_again) {
    window.Acknowledged(ack.next_offset, state_.now_ms());
    peer.advanced_ms = state_.now_ms();
    peer.losses = {};
  } else if (ack.next_offset == window.acknowledged() &&
             window.HasSeveralInFlight()) {
    window.GoBack();  // The follower could not use a chunk.
  }
  SendChunks(peer);
}

}  // namespace quorate::consensus
