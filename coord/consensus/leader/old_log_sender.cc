#include "coord/consensus/leader/old_log_sender.h"

#include <algorithm>
#include <cstdint>
#include <limits>
#include <utility>
#include <vector>

#include "coord/consensus/leader/snapshot_sender.h"
#include "coord/consensus/log/epoch_history.h"
#include "coord/consensus/transfer_window.h"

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
uint64_t MaxMissedBytes(const Core& core) {
  return core.snapshot().has_value() ? core.snapshot()->size_bytes / 2
                                     : std::numeric_limits<uint64_t>::max();
}

}  // namespace

void OldLogSender::Start(Progress& peer, const HistoryReply& history) {
  const Zxid shared = LastSharedRecord(history, core_.epochs());
  if (!core_.options().driver_reads_log || core_.IsUnsafe() ||
      shared.IsNone() || shared >= core_.log().base()) {
    SnapshotSender(core_, actions_, leader_).Start(peer);
    return;
  }
  peer.state = Progress::State::kSendingOldLog;
  peer.sent = shared;
  peer.old_log = OldLogTransfer(TransferWindow(core_.options().max_batch_bytes,
                                               core_.options().heartbeat_ms));
}

void OldLogSender::Continue(Progress& peer) {
  peer.old_log.Acknowledged(peer.match, core_.now_ms());
  if (!peer.old_log.MayRead(core_.options().max_inflight_bytes) ||
      core_.durable() < leader_.newleader) {
    return;
  }
  peer.old_log.BeginRead();
  actions_.ReadLog({.peer = peer.key.id,
                    .newleader = leader_.newleader,
                    .after = peer.sent,
                    .last = core_.log().base(),
                    .max_missed_bytes = MaxMissedBytes(core_),
                    .batch_bytes = core_.options().max_batch_bytes});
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
    SnapshotSender(core_, actions_, leader_).Start(peer);
    return;
  }
  if (!peer.old_log.HasSentAny()) {
    actions_.Emit(
        {EventKind::kSyncDiff, read.peer, Rule::kNone, 0, read.after});
  }
  uint64_t bytes = 0;
  for (const Record& record : records) bytes += record.SizeBytes();
  peer.sent = records.back().zxid;
  peer.sent_ms = core_.now_ms();
  peer.commit_sent = core_.commit();
  peer.old_log.Sent(peer.sent, bytes, core_.now_ms());
  if (core_.log().Contains(peer.sent)) {
    peer.state = Progress::State::kStreaming;
    peer.snapshot = {};
  }
  actions_.SendTo(
      read.peer, peer.address,
      Proposals{core_.epoch(), read.after, core_.commit(), std::move(records)});
}

}  // namespace quorate::consensus
