#include "coord/consensus/leader/leadership.h"

#include <algorithm>
#include <cstdint>

#include "coord/consensus/guard.h"
#include "coord/consensus/leader/broadcaster.h"
#include "coord/consensus/leader/hand_over.h"
#include "coord/consensus/leader/join_handler.h"
#include "coord/consensus/leader/leader_view.h"
#include "coord/consensus/leader/old_log_sender.h"
#include "coord/consensus/leader/read_confirmer.h"
#include "coord/consensus/leader/reconfigurer.h"
#include "coord/consensus/leader/snapshot_sender.h"
#include "coord/consensus/leader/synchroniser.h"

namespace quorate::consensus {

void Leadership::Tick() {
  const LeaderView view(core_, leader_);
  if (!view.HoldsQuorum() && On(Guard::kQuorumCheck)) {
    actions_.StepDown();
    return;
  }
  if (core_.log().last().counter() >= core_.options().last_counter) {
    actions_.MoveToFreshEpoch(core_.epoch());
    return;
  }
  if (view.QuorumSilenceMs() >= core_.options().election_ms) {
    leader_.doubted_ms = core_.now_ms();
  }
  // A lost snapshot can be replaced only by one of a later record.
  if (core_.IsSnapshotLost(core_.log().last()) &&
      view.CanPropose(/*bytes=*/0).ok()) {
    actions_.AppendToLog(
        {core_.log().last().Next(), RecordKind::kBarrier, nullptr, nullptr});
  }
  for (auto& [id, peer] : leader_.peers) TickPeer(peer);
  if (core_.now_ms() >= leader_.heartbeat_at_ms) {
    Use<Broadcaster>().SendHeartbeats();
  }
  Use<HandOver>().Tick();
  Use<Reconfigurer>().ResolveWaitingChange();
  Use<Reconfigurer>().UpgradeFormat();
  Use<Reconfigurer>().TickAutopilot();
}

void Leadership::TickPeer(Progress& peer) {
  peer.ObserveFitness(core_.log(), core_.configuration().limits(),
                      core_.now_ms());
  switch (peer.state) {
    case Progress::State::kAsking:
      Synchroniser(core_, actions_).AskHistoryAgain(peer);
      break;
    case Progress::State::kSnapshotDue:
      Use<SnapshotSender>().Start(peer);
      break;
    case Progress::State::kSnapshotting:
      Use<SnapshotSender>().Tick(peer);
      break;
    case Progress::State::kStreaming:
    case Progress::State::kSendingOldLog:
    case Progress::State::kShunned:
      break;
  }
}

void Leadership::Flush() {
  Use<ReadConfirmer>().Flush();
  Use<Broadcaster>().SendRecords();
  for (auto& [id, peer] : leader_.peers) {
    if (peer.state == Progress::State::kSendingOldLog) {
      Use<OldLogSender>().Continue(peer);
    }
  }
}

void Leadership::OnConfiguration() {
  const Configuration& newest = core_.configuration();
  std::erase_if(leader_.peers, [&](const auto& entry) {
    return newest.Find(entry.second.key) == nullptr;
  });
  for (const Member& member : newest.members()) {
    const bool votes = member.voter || member.outgoing_voter;
    if (member.id == core_.key().id) {
      if (!votes) leader_.own_voter_since_ms.reset();
      if (votes && !leader_.own_voter_since_ms.has_value()) {
        leader_.own_voter_since_ms = core_.now_ms();
      }
      continue;
    }
    const auto [entry, added] = leader_.peers.try_emplace(
        member.id, member.Key(), member.address, core_.now_ms());
    Progress& peer = entry->second;
    peer.address = member.address;
    if (!votes) peer.voter_since_ms.reset();
    if (votes && !peer.voter_since_ms.has_value()) {
      peer.voter_since_ms = core_.now_ms();
    }
    if (added) Synchroniser(core_, actions_).AskHistory(peer);
  }
}

void Leadership::AdvanceCommit() {
  if (!Use<Broadcaster>().AdvanceCommit()) return;
  Use<JoinHandler>().NotifyAdmitted();
  Use<Reconfigurer>().OnCommit();
}

Progress* Leadership::PeerOf(const Envelope& envelope, Epoch answered) {
  if (answered != core_.epoch()) return nullptr;
  if (envelope.stamp != 0 && envelope.stamp != leader_.stamp) return nullptr;
  const auto found = leader_.peers.find(envelope.from.id);
  if (found == leader_.peers.end()) return nullptr;
  Progress& peer = found->second;
  const bool same = peer.key.incarnation == envelope.from.incarnation;
  if (!same && On(Guard::kRule4Incarnation)) return nullptr;
  if (peer.state == Progress::State::kShunned) return nullptr;
  peer.Heard(core_.now_ms(), core_.configuration().limits());
  return &peer;
}

void Leadership::Handle(const Envelope& envelope, const HistoryReply& reply) {
  const auto found = leader_.peers.find(envelope.from.id);
  if (found != leader_.peers.end() && reply.epoch == core_.epoch()) {
    Synchroniser::EndShunning(found->second, reply);
  }
  Progress* peer = PeerOf(envelope, reply.epoch);
  if (peer != nullptr &&
      Synchroniser(core_, actions_).OnHistoryReply(*peer, reply)) {
    Use<OldLogSender>().Start(*peer, reply);
  }
}

void Leadership::Handle(const Envelope& envelope, const Ack& ack) {
  if (Progress* peer = PeerOf(envelope, ack.epoch)) TakeAck(*peer, ack.durable);
}

void Leadership::TakeAck(Progress& peer, Zxid acked) {
  if (acked <= peer.match) return;
  // Anything that is not in our log was acknowledged in error.
  if (!core_.log().Contains(acked) && acked > core_.log().base()) return;
  peer.match = acked;
  peer.received = std::max(peer.received, acked);
  const MemberId sender = peer.key.id;  // A commit may remove the peer.
  AdvanceCommit();
  if (leader_.hand_over.target() == sender) Use<HandOver>().Tick();
}

void Leadership::Handle(const Envelope& envelope, const HeartbeatAck& ack) {
  Progress* peer = PeerOf(envelope, ack.epoch);
  if (peer == nullptr) return;
  if (ack.sent_ms >= peer->answered_ms) {  // a late answer is out of date
    peer->answered_ms = ack.sent_ms;
    peer->link.ObserveRoundTrip(core_.now_ms() - ack.sent_ms);
    peer->fsync_ms = ack.fsync_ms;
    peer->disk_hung = ack.disk_hung;
    peer->profile = ack.profile;
    // The next answer may replace this one before a tick has seen it.
    if (ack.fsync_ms > core_.configuration().limits().max_fsync_ms) {
      peer->proven_since_ms.reset();
    }
  }
  // A round that has not started confirms nothing, whatever a message says.
  const uint64_t round = std::min(ack.read_round, leader_.reads.round());
  peer->read_round = std::max(peer->read_round, round);
  if (!ack.synced.IsNone()) {
    peer->synced = std::max(peer->synced, ack.synced);
    peer->synced_round = std::max(peer->synced_round, round);
  }
  if (peer->IsSentRecords() && ack.sent_ms > peer->sent_ms &&
      ack.received < peer->sent) {
    // All that was sent before that heartbeat and is not there is lost.
    Synchroniser(core_, actions_).AskHistory(*peer);
  } else if (core_.log().Contains(ack.received)) {
    peer->received = std::max(peer->received, ack.received);
  }
  ResolveDoubt();
  TakeAck(*peer, ack.durable);
  Use<Reconfigurer>().ResolveWaitingChange();
}

// Answers that were queued while this process was paused prove nothing.
void Leadership::ResolveDoubt() {
  if (!leader_.doubted_ms.has_value()) return;
  const bool is_confirmed = core_.Effective().HasQuorum([&](MemberId id) {
    const auto peer = leader_.peers.find(id);
    return peer == leader_.peers.end()
               ? id == core_.key().id
               : peer->second.answered_ms >= *leader_.doubted_ms;
  });
  if (is_confirmed) leader_.doubted_ms.reset();
}

void Leadership::Handle(const Envelope& envelope, const SnapshotAck& ack) {
  if (Progress* peer = PeerOf(envelope, ack.epoch)) {
    Use<SnapshotSender>().OnAck(*peer, ack);
  }
}

void Leadership::Handle(const Envelope& envelope, const ReadRequest& request) {
  if (PeerOf(envelope, request.epoch) == nullptr) return;
  Use<ReadConfirmer>().Add(envelope.from.id, request.batch);
}

// A member that has accepted a higher epoch can never follow this one. Only a
// member of the configuration can cause a fresh epoch (rule 19).
void Leadership::Handle(const Envelope& envelope, const StaleEpoch& stale) {
  if (stale.accepted_epoch <= core_.epoch()) return;
  const bool is_member = PeerOf(envelope, stale.epoch) != nullptr;
  if (!is_member && On(Guard::kRule19NoDisturbance)) return;
  // The heir's campaign has begun, and its Vote waits for its disk.
  if (leader_.hand_over.IsOrdered()) return;
  actions_.MoveToFreshEpoch(stale.accepted_epoch);
}

}  // namespace quorate::consensus
