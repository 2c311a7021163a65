#include "coord/consensus/leader/broadcaster.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "coord/consensus/guard.h"
#include "coord/consensus/leader/offers.h"
#include "coord/consensus/leader/synchroniser.h"
#include "coord/consensus/life_cycle/standing.h"
#include "coord/consensus/state/log_writer.h"
#include "coord/consensus/state/message.h"

namespace quorate::consensus {

void Broadcaster::SendRecords() {
  for (auto& [id, peer] : leader_.peers) SendRecordsTo(peer);
}

void Broadcaster::SendRecordsTo(Progress& peer) {
  if (peer.state != Progress::State::kStreaming) return;
  if (!state_.log().Contains(peer.sent)) {
    Synchroniser(state_).AskHistory(peer);  // It was compacted.
    return;
  }
  const bool may_send = MaySendRecords(peer);
  bool sent_any = false;
  while (may_send && SendNextBatch(peer)) sent_any = true;
  if (sent_any) return;
  // There are no records to carry the commit point or the offer.
  const Zxid offer = NextOffer(state_, leader_, peer);
  if (peer.commit_sent != state_.commit() || !offer.IsNone())
    Send(peer, {state_.epoch(), peer.sent, state_.commit(), {}, offer});
}

bool Broadcaster::MaySendRecords(const Progress& peer) const {
  // Rule 20: with an uncommitted NEWLEADER, a learner would refuse its vote to
  // a candidate of an earlier epoch that has promoted it, and could not win
  // itself. No member might then be able to.
  bool is_eligible = state_.commit() >= leader_.newleader ||
                     state_.configuration().IsVoter(peer.key);
  if (!On(Guard::kLearnersWait)) is_eligible = true;
  if (!is_eligible) return false;
  // A member whose disk has stalled still answers heartbeats, and keeps in
  // memory what it is sent.
  return peer.UnsyncedBytes(state_.log()) <
         state_.options().max_uncommitted_bytes;
}

bool Broadcaster::SendNextBatch(Progress& peer) {
  if (peer.sent >= state_.log().last()) return false;
  const Options& options = state_.options();
  const uint64_t inflight = peer.InflightBytes(state_.log());
  if (inflight >= options.max_inflight_bytes) return false;
  Proposals proposals;
  proposals.epoch = state_.epoch();
  proposals.preceding = peer.sent;
  proposals.commit = state_.commit();
  state_.log().CopyAfter(
      peer.sent,
      std::min(options.max_batch_bytes, options.max_inflight_bytes - inflight),
      proposals.records);
  peer.sent = proposals.records.back().zxid;
  peer.sent_ms = state_.now_ms();
  proposals.offer = NextOffer(state_, leader_, peer);
  Send(peer, std::move(proposals));
  return true;
}

void Broadcaster::Send(Progress& peer, Proposals proposals) {
  peer.commit_sent = proposals.commit;
  peer.offered = std::max(peer.offered, proposals.offer);
  state_.SendTo(peer.key.id, peer.address, std::move(proposals));
}

void Broadcaster::SendHeartbeats() {
  leader_.heartbeat_at_ms = state_.now_ms() + state_.HeartbeatIntervalMs();
  const Standing standing = StandingOf(state_);
  for (auto& [id, peer] : leader_.peers) {
    if (peer.state == Progress::State::kShunned) {
      Synchroniser(state_).NotifyShunned(peer);
      continue;
    }
    const int64_t due_ms = state_.HeartbeatIntervalMs() +
                           peer.last_heard_ms.value_or(peer.heard_since_ms);
    Heartbeat heartbeat = {
        .epoch = state_.epoch(),
        .commit = state_.commit(),
        .read_round = leader_.reads.round(),
        .sent_ms = state_.now_ms(),
        .missed_ms = std::max<int64_t>(state_.now_ms() - due_ms, 0),
        .echoed_ms = peer.echo_ms,
        .standing = standing};
    state_.SendTo(id, peer.address, heartbeat);
    if (!peer.HasBacklog(state_.log(), state_.options().max_batch_bytes)) {
      continue;
    }
    // That one waits behind the records, and so reveals lost ones. This copy
    // has the records' time, so that its answer is not mistaken for a loss.
    heartbeat.overtakes = true;
    heartbeat.sent_ms = peer.sent_ms;
    state_.SendTo(id, peer.address, std::move(heartbeat));
  }
}

// Records of an earlier epoch are never committed by counting. They commit with
// NEWLEADER (Raft, section 5.4.2).
bool Broadcaster::AdvanceCommit() {
  Zxid own = state_.durable();
  if (!On(Guard::kSyncBeforeOwnCount)) own = state_.log().last();
  const auto reached = [&](MemberId id) {
    if (id == state_.key().id) return own;
    const auto peer = leader_.peers.find(id);
    return peer == leader_.peers.end() ? Zxid() : peer->second.match;
  };
  const Zxid quorum =
      state_.Effective().QuorumZxid(reached, Guard::kQuorumOfBothInCommit);
  bool is_own_epoch = quorum.epoch() == state_.epoch();
  if (!On(Guard::kOwnEpochCommit)) is_own_epoch = true;
  const bool advances = quorum > state_.commit() && is_own_epoch;
  if (advances) LogWriter(state_).Commit(quorum);
  return advances;
}

}  // namespace quorate::consensus
