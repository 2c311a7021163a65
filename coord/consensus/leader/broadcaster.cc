#include "coord/consensus/leader/broadcaster.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "coord/consensus/conflict_handler.h"
#include "coord/consensus/guard.h"
#include "coord/consensus/leader/offers.h"
#include "coord/consensus/leader/synchroniser.h"
#include "coord/consensus/membership/quorum.h"
#include "coord/consensus/message.h"

namespace quorate::consensus {

void Broadcaster::SendRecords() {
  for (auto& [id, peer] : leader_.peers) SendRecordsTo(peer);
}

void Broadcaster::SendRecordsTo(Progress& peer) {
  if (peer.state != Progress::State::kStreaming) return;
  if (!core_.log().Contains(peer.sent)) {
    Synchroniser(core_, actions_).AskHistory(peer);  // It was compacted.
    return;
  }
  // A member whose disk has stalled still answers heartbeats, and keeps in
  // memory what it is sent.
  const bool may_send =
      peer.UnsyncedBytes(core_.log()) < core_.options().max_uncommitted_bytes;
  bool sent_any = false;
  while (may_send && peer.sent < core_.log().last()) {
    const uint64_t inflight = peer.InflightBytes(core_.log());
    if (inflight >= core_.options().max_inflight_bytes) break;
    Proposals proposals;
    proposals.epoch = core_.epoch();
    proposals.preceding = peer.sent;
    proposals.commit = core_.commit();
    core_.log().CopyAfter(
        peer.sent,
        std::min(core_.options().max_batch_bytes,
                 core_.options().max_inflight_bytes - inflight),
        proposals.records);
    peer.sent = proposals.records.back().zxid;
    peer.sent_ms = core_.now_ms();
    proposals.offer = NextOffer(core_, leader_, peer);
    Send(peer, std::move(proposals));
    sent_any = true;
  }
  if (sent_any) return;
  // There are no records to carry the commit point or the offer.
  const Zxid offer = NextOffer(core_, leader_, peer);
  if (peer.commit_sent != core_.commit() || !offer.IsNone())
    Send(peer, {core_.epoch(), peer.sent, core_.commit(), {}, offer});
}

void Broadcaster::Send(Progress& peer, Proposals proposals) {
  peer.commit_sent = proposals.commit;
  peer.offered = std::max(peer.offered, proposals.offer);
  actions_.SendTo(peer.key.id, peer.address, std::move(proposals));
}

void Broadcaster::SendHeartbeats() {
  leader_.heartbeat_at_ms = core_.now_ms() + core_.options().heartbeat_ms;
  const Standing standing = StandingOf(core_);
  for (auto& [id, peer] : leader_.peers) {
    if (peer.state == Progress::State::kShunned) {
      Synchroniser(core_, actions_).NotifyShunned(peer);
      continue;
    }
    const int64_t due_ms = core_.options().heartbeat_ms +
                           peer.last_heard_ms.value_or(peer.heard_since_ms);
    Heartbeat heartbeat = {
        .epoch = core_.epoch(),
        .commit = core_.commit(),
        .read_round = leader_.reads.round(),
        .sent_ms = core_.now_ms(),
        .missed_ms = std::max<int64_t>(core_.now_ms() - due_ms, 0),
        .standing = standing};
    actions_.SendTo(id, peer.address, heartbeat);
    if (!peer.HasBacklog(core_.log(), core_.options().max_batch_bytes)) {
      continue;
    }
    // That one waits behind the records, and so reveals lost ones. This copy
    // has the records' time, so that its answer is not mistaken for a loss.
    heartbeat.overtakes = true;
    heartbeat.sent_ms = peer.sent_ms;
    actions_.SendTo(id, peer.address, std::move(heartbeat));
  }
}

// Records of an earlier epoch are never committed by counting. They commit with
// NEWLEADER (Raft, section 5.4.2).
bool Broadcaster::AdvanceCommit() {
  const Zxid own =
      On(Guard::kSyncBeforeOwnCount) ? core_.durable() : core_.log().last();
  const auto reached = [&](MemberId id) {
    if (id == core_.key().id) return own;
    const auto peer = leader_.peers.find(id);
    return peer == leader_.peers.end() ? Zxid() : peer->second.match;
  };
  const Configuration& configuration = core_.Effective();
  const Zxid quorum = On(Guard::kQuorumOfBothInCommit)
                          ? configuration.QuorumZxid(reached)
                          : MajorityZxid(configuration.voters(), reached);
  if (quorum <= core_.commit()) return false;
  if (quorum.epoch() != core_.epoch() && On(Guard::kOwnEpochCommit)) {
    return false;
  }
  actions_.Commit(quorum);
  return true;
}

}  // namespace quorate::consensus
