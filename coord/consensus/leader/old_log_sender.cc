#include "coord/consensus/leader/old_log_sender.h"

#include <algorithm>
#include <cstdint>
#include <limits>
#include <utility>
#include <vector>

#include "coord/consensus/leader/snapshot_sender.h"
#include "coord/consensus/log/epoch_history.h"
#include "coord/consensus/state/leader/transfer_window.h"

namespace quorate::consensus {
namespace {

// Returns the last record of `history` that this leader may have too, or none.
// The disk tells whether it has.
Zxid LastSharedRecord(const HistoryReply& history, const EpochHistory& ours) {
  const Zxid last = history.last_zxid;
  const auto next = std::ranges::upper_bound(ours.starts(), last.epoch(), {},
                                             &EpochStart::epoch);
  const Zxid shared =
      next == ours.starts().end() ? last : std::min(last, next->preceding);
  return shared.epoch() == last.epoch() && shared >= history.base ? shared
                                                                  : Zxid();
}

// Records take longer to apply than as many bytes of a snapshot to load.
uint64_t MaxMissedBytes(const CoreState& state) {
  return state.snapshot().has_value() ? state.snapshot()->size_bytes / 2
                                      : std::numeric_limits<uint64_t>::max();
}

}  // namespace

void OldLogSender::Start(Progress& peer, const HistoryReply& history) {
  const Zxid shared = LastSharedRecord(history, state_.epochs());
  if (!state_.options().driver_reads_log || state_.IsUnsafe() ||
      shared.IsNone() || shared >= state_.log().base()) {
    SnapshotSender(state_, leader_).Start(peer);
    return;
  }
  peer.state = Progress::State::kSendingOldLog;
  peer.sent = shared;
  peer.advanced_ms = state_.now_ms();
  peer.old_log = OldLogTransfer(TransferWindow(state_.options().max_batch_bytes,
                                               state_.options().heartbeat_ms));
}

void OldLogSender::Continue(Progress& peer) {
  peer.old_log.Acknowledged(peer.match, state_.now_ms());
  if (!peer.old_log.MayRead(state_.options().max_inflight_bytes) ||
      state_.durable() < leader_.newleader) {
    return;
  }
  peer.old_log.BeginRead();
  state_.outbox().next().log_reads.push_back(
      {.peer = peer.key.id,
       .newleader = leader_.newleader,
       .after = peer.sent,
       .last = state_.log().base(),
       .max_missed_bytes = MaxMissedBytes(state_),
       .batch_bytes = state_.options().max_batch_bytes});
}

void OldLogSender::OnRead(const LogRead& read, std::vector<Record> records) {
  const auto found = leader_.peers.find(read.peer);
  if (found == leader_.peers.end() || read.newleader != leader_.newleader)
    return;
  Progress& peer = found->second;
  if (peer.state != Progress::State::kSendingOldLog ||
      peer.sent != read.after) {
    return;
  }
  if (records.empty()) {
    SnapshotSender(state_, leader_).Start(peer);
    return;
  }
  if (!peer.old_log.HasSentAny()) {
    state_.outbox().Emit(
        {EventKind::kSyncDiff, read.peer, Rule::kNone, 0, read.after});
  }
  uint64_t bytes = 0;
  for (const Record& record : records) bytes += record.SizeBytes();
  peer.sent = records.back().zxid;
  peer.sent_ms = peer.advanced_ms = state_.now_ms();
  peer.commit_sent = state_.commit();
  peer.old_log.Sent(peer.sent, bytes, state_.now_ms());
  if (state_.log().Contains(peer.sent)) {
    peer.state = Progress::State::kStreaming;
    peer.snapshot = {};
  }
  state_.SendTo(read.peer, peer.address,
                Proposals{state_.epoch(), read.after, state_.commit(),
                          std::move(records)});
}

}  // namespace quorate::consensus
