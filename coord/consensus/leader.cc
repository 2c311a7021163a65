// Leading: broadcast with flow control, acks, commit, quorum check, handing
// over, moving to a fresh epoch.

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "coord/base/bytes.h"
#include "coord/base/check.h"
#include "coord/base/ids.h"
#include "coord/base/zxid.h"
#include "coord/consensus/core.h"
#include "coord/consensus/guard.h"
#include "coord/consensus/log/log_view.h"
#include "coord/consensus/log/record.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/consensus/membership/quorum.h"
#include "coord/consensus/membership/rule.h"
#include "coord/consensus/message.h"
#include "coord/consensus/output.h"
#include "coord/consensus/progress.h"
#include "coord/consensus/roles.h"

namespace quorate::consensus {
namespace {

// True if the record is in the history that was told. Up to its base, that is
// the history of the whole ensemble.
bool IsIn(const HistoryReply& history, Zxid zxid) {
  return zxid <= history.base ||
         std::any_of(history.runs.begin(), history.runs.end(),
                     [zxid](const EpochRun& run) {
                       return run.epoch == zxid.epoch() &&
                              run.first <= zxid.counter() &&
                              zxid.counter() <= run.last;
                     });
}

}  // namespace

// --- Reign
// ----------------------------------------------------------------------

void Core::BecomeLeader() {
  fruitless_elections_ = 0;
  Leader leader;
  leader.since_ms = now_ms_;
  leader.ticked_ms = now_ms_;
  leader.watching_since_ms = now_ms_;
  leader.heartbeat_at_ms = now_ms_;
  leader.newleader = Zxid(epoch(), 0);
  role_ = std::move(leader);
  Emit({EventKind::kBecameLeader, MemberId(), Rule::kNone, epoch(),
        log_.last()});
  ConfigurationChanged();
  AppendToLog({Zxid(epoch(), 0), RecordKind::kNewLeader, nullptr, nullptr});
}

void Core::StepDown() {
  BecomeFollower(MemberId(), "");
  ResetElectionTimer();
}

void Core::TickLeader() {
  if (!HoldsQuorum() && On(Guard::kQuorumCheck)) return StepDown();
  if (log_.last().counter() >= options_.last_counter) {
    return MoveToFreshEpoch(epoch());
  }
  auto& leader = std::get<Leader>(role_);
  if (QuorumSilenceMs() >= options_.election_ms) leader.doubted_ms = now_ms_;
  for (auto& [id, peer] : leader.peers) TickPeer(peer);
  if (now_ms_ >= leader.heartbeat_at_ms) SendHeartbeats();
  TickTransfer(leader);
  ResolveWaitingChange();
  TickAutopilot(leader);
}

void Core::TickPeer(Progress& peer) {
  peer.ObserveFitness(log_, configuration().limits(), now_ms_);
  switch (peer.state) {
    case Progress::State::kAsking:
      return AskHistoryAgain(peer);
    case Progress::State::kSnapshotDue:
      return StartSnapshot(peer);
    case Progress::State::kSnapshotting:
      return TickSnapshot(peer);
    case Progress::State::kStreaming:
    case Progress::State::kShunned:
      return;
  }
}

// For how long the voters that were heard, this one included, have been no
// quorum.
int64_t Core::QuorumSilenceMs() const {
  const auto& leader = std::get<Leader>(role_);
  const uint64_t heard_ms = Effective().QuorumNumber([&](MemberId id) {
    if (id == hard_state_.member) return static_cast<uint64_t>(now_ms_);
    const auto peer = leader.peers.find(id);
    if (peer == leader.peers.end()) return uint64_t{0};
    return static_cast<uint64_t>(
        peer->second.last_heard_ms.value_or(leader.since_ms));
  });
  return now_ms_ - static_cast<int64_t>(heard_ms);
}

bool Core::IsLeadershipInDoubt() const {
  const auto* leader = std::get_if<Leader>(&role_);
  return leader != nullptr && leader->doubted_ms.has_value();
}

// Answers that were queued while this process stood still prove nothing.
void Core::ResolveDoubt() {
  auto& leader = std::get<Leader>(role_);
  if (!leader.doubted_ms.has_value()) return;
  const bool is_confirmed = Effective().HasQuorum([&](MemberId id) {
    const auto peer = leader.peers.find(id);
    return peer == leader.peers.end()
               ? id == hard_state_.member
               : peer->second.answered_ms >= *leader.doubted_ms;
  });
  if (is_confirmed) leader.doubted_ms.reset();
}

// Elects this leader anew in a higher epoch: before the counter runs out, or to
// take back a member that has accepted a higher epoch than this one's.
void Core::MoveToFreshEpoch(Epoch above) {
  Emit({EventKind::kFreshEpoch, MemberId(), Rule::kNone, epoch(), log_.last()});
  StepDown();
  if (!MayCampaign()) return;
  StartCampaign(true, NextEpoch(above), 0);
}

void Core::SendHeartbeats() {
  auto& leader = std::get<Leader>(role_);
  leader.heartbeat_at_ms = now_ms_ + options_.heartbeat_ms;
  for (auto& [id, peer] : leader.peers) {
    if (peer.state == Progress::State::kShunned) {
      TellShunned(peer);  // it may have missed it
      continue;
    }
    const int64_t due_ms = options_.heartbeat_ms +
                           peer.last_heard_ms.value_or(peer.heard_since_ms);
    SendTo(id, peer.address,
           Heartbeat{epoch(), commit_, leader.reads.round(), now_ms_,
                     std::max<int64_t>(now_ms_ - due_ms, 0)});
  }
}

// --- Broadcast
// --------------------------------------------------------------------

absl::StatusOr<Zxid> Core::Propose(Bytes payload) {
  const absl::Status status = CanPropose(SizeOf(payload));
  if (!status.ok()) return status;
  const Zxid zxid = log_.last().Next();
  AppendToLog({zxid, RecordKind::kTxn, std::move(payload), nullptr});
  return zxid;
}

absl::Status Core::CanPropose(uint64_t bytes) const {
  const auto* leader = std::get_if<Leader>(&role_);
  if (leader == nullptr) {
    return absl::FailedPreconditionError(absl::StrCat(
        "member ", ToString(hard_state_.member), " is a ", RoleName(),
        "; the leader is ",
        this->leader().IsNone() ? "unknown" : ToString(this->leader())));
  }
  if (!leader->transfer_to.IsNone() || Leaving()) {
    return absl::UnavailableError(
        "a leadership transfer is in progress; try again");
  }
  if (log_.last().counter() >= options_.last_counter) {
    return absl::UnavailableError(
        "the leader is about to start a new epoch; try again");
  }
  if (UncommittedBytes() + bytes > options_.max_uncommitted_bytes) {
    return absl::ResourceExhaustedError(
        absl::StrCat(UncommittedBytes(),
                     " bytes are waiting for a quorum, and the limit is ",
                     options_.max_uncommitted_bytes, "; try again later"));
  }
  return absl::OkStatus();
}

uint64_t Core::UncommittedBytes() const {
  return log_.BytesAfter(log_.Contains(commit_) ? commit_ : log_.base());
}

void Core::Replicate() {
  for (auto& [id, peer] : std::get<Leader>(role_).peers) ReplicateTo(peer);
}

void Core::ReplicateTo(Progress& peer) {
  if (peer.state != Progress::State::kStreaming) return;
  if (!log_.Contains(peer.sent)) return AskHistory(peer);  // compacted away
  // A member whose disk stands still goes on answering heartbeats, and keeps in
  // memory what it is sent.
  const bool may_send =
      peer.UnsyncedBytes(log_) < options_.max_uncommitted_bytes;
  bool sent_any = false;
  while (may_send && peer.sent < log_.last()) {
    const uint64_t inflight = peer.InflightBytes(log_);
    if (inflight >= options_.max_inflight_bytes) break;
    Proposals proposals;
    proposals.epoch = epoch();
    proposals.preceding = peer.sent;
    proposals.commit = commit_;
    log_.CopyAfter(peer.sent,
                   std::min(options_.max_batch_bytes,
                            options_.max_inflight_bytes - inflight),
                   proposals.records);
    peer.sent = proposals.records.back().zxid;
    peer.sent_ms = now_ms_;
    peer.commit_sent = commit_;
    SendTo(peer.key.id, peer.address, std::move(proposals));
    sent_any = true;
  }
  if (sent_any || peer.commit_sent == commit_) return;
  // Nothing to ride on: the commit point goes by itself.
  peer.commit_sent = commit_;
  SendTo(peer.key.id, peer.address, Proposals{epoch(), peer.sent, commit_, {}});
}

void Core::AskHistory(Progress& peer) {
  peer.state = Progress::State::kAsking;
  peer.asked_ms = now_ms_;
  peer.match_when_asked = peer.match;
  SendTo(peer.key.id, peer.address, HistoryRequest{epoch(), ++peer.ask});
}

// The same question: of a distant member the answer may be on its way, and must
// not be late for a newer one.
void Core::AskHistoryAgain(Progress& peer) {
  if (now_ms_ - peer.asked_ms < options_.heartbeat_ms) return;
  peer.asked_ms = now_ms_;
  SendTo(peer.key.id, peer.address, HistoryRequest{epoch(), peer.ask});
}

// The sender, if it is a member of this leader's configuration and answers this
// very reign; nullptr otherwise. It counts as heard.
Progress* Core::PeerOf(const Envelope& envelope, Epoch answered) {
  auto* leader = std::get_if<Leader>(&role_);
  if (leader == nullptr || answered != epoch()) return nullptr;
  const auto found = leader->peers.find(envelope.from.id);
  if (found == leader->peers.end()) return nullptr;
  Progress& peer = found->second;
  const bool same = peer.key.incarnation == envelope.from.incarnation;
  if (!same && On(Guard::kRule4Incarnation)) return nullptr;
  if (peer.state == Progress::State::kShunned) return nullptr;
  peer.Heard(now_ms_, configuration().limits());
  return &peer;
}

void Core::OnHistoryReply(const Envelope& envelope, const HistoryReply& reply) {
  EndShunning(envelope, reply);
  Progress* peer = PeerOf(envelope, reply.epoch);
  if (peer == nullptr) return;
  if (peer->state == Progress::State::kStreaming && reply.ask == 0) {
    return AskHistory(*peer);  // proposals did not fit
  }
  if (peer->state != Progress::State::kAsking || reply.ask != peer->ask) {
    return;
  }
  const std::optional<Zxid> common = log_.LastCommon(reply.base, reply.runs);
  if (IsUnsafe()) {
    // A list knows no incarnations: what it has now is believed.
    const Zxid shared = common.value_or(Zxid());
    if (shared < peer->match) peer->match = peer->received = shared;
  } else if (!IsIn(reply, peer->match_when_asked) &&
             On(Guard::kRule4Incarnation)) {
    return Shun(*peer, common.value_or(reply.last_zxid));
  }
  if (!common.has_value()) return StartSnapshot(*peer);
  peer->state = Progress::State::kStreaming;
  peer->sent = *common;
  peer->received = std::max(peer->match, *common);
  // Even if there is nothing to send, one message must tell it how far its
  // history matches; before that it acknowledges nothing.
  peer->commit_sent.reset();
  const bool truncates = reply.last_zxid != *common;
  Emit({truncates ? EventKind::kSyncTrunc : EventKind::kSyncDiff, peer->key.id,
        Rule::kNone, 0, *common});
}

// The member had acknowledged more than it has now: its disk was copied back or
// lost synced writes. Its acks mean nothing any more (rule 4).
void Core::Shun(Progress& peer, Zxid found) {
  peer.state = Progress::State::kShunned;
  ++peer.ask;  // an answer of the disk before may be on its way
  peer.shunned_for = absl::StrCat(
      "member ", ToString(peer.key.id), " had acknowledged ",
      ToString(peer.match), " and now has only ", ToString(found),
      ": its disk was copied back or lost writes; remove it and join under a "
      "new id");
  Count(Rule::kIncarnation, peer.key.id, peer.shunned_for);
  TellShunned(peer);
}

void Core::TellShunned(const Progress& peer) {
  SendTo(peer.key.id, peer.address,
         Refused{{Rule::kIncarnation, peer.shunned_for, {}, {}}, peer.match});
  SendTo(peer.key.id, peer.address, HistoryRequest{epoch(), peer.ask});
}

// Nobody feeds a member that is shunned. So if it has what it had acknowledged,
// an operator has put back the right disk.
void Core::EndShunning(const Envelope& envelope, const HistoryReply& reply) {
  auto* leader = std::get_if<Leader>(&role_);
  if (leader == nullptr || reply.epoch != epoch()) return;
  const auto found = leader->peers.find(envelope.from.id);
  if (found == leader->peers.end()) return;
  Progress& peer = found->second;
  if (peer.state == Progress::State::kShunned && reply.ask == peer.ask &&
      IsIn(reply, peer.match)) {
    peer.state = Progress::State::kAsking;
  }
}

void Core::OnAck(const Envelope& envelope, const Ack& ack) {
  Progress* peer = PeerOf(envelope, ack.epoch);
  if (peer != nullptr) TakeAck(*peer, ack.durable);
}

void Core::TakeAck(Progress& peer, Zxid acked) {
  if (acked <= peer.match) return;
  // Anything that is not in our log was acknowledged in error.
  if (!log_.Contains(acked) && acked > log_.base()) return;
  peer.match = acked;
  peer.received = std::max(peer.received, acked);
  AdvanceCommit();
}

void Core::OnHeartbeatAck(const Envelope& envelope, const HeartbeatAck& ack) {
  Progress* peer = PeerOf(envelope, ack.epoch);
  if (peer == nullptr) return;
  if (ack.sent_ms >= peer->answered_ms) {  // a late answer is out of date
    peer->answered_ms = ack.sent_ms;
    peer->fsync_ms = ack.fsync_ms;
  }
  peer->read_round = std::max(peer->read_round, ack.read_round);
  if (peer->state == Progress::State::kStreaming &&
      ack.sent_ms > peer->sent_ms && ack.received < peer->sent) {
    // All that was sent before that heartbeat and is not there is lost.
    AskHistory(*peer);
  } else if (log_.Contains(ack.received)) {
    peer->received = std::max(peer->received, ack.received);
  }
  ResolveDoubt();
  ConfirmReads();
  TakeAck(*peer, ack.durable);
  ResolveWaitingChange();
}

// A member that accepted a higher epoch can never follow this reign. Nobody but
// a member of the configuration can cause a fresh epoch (rule 19); that it got
// so far needed a pre-vote that a quorum granted.
void Core::OnStaleEpoch(const Envelope& envelope, const StaleEpoch& stale) {
  if (!IsLeader() || stale.accepted_epoch <= epoch()) return;
  const bool member = PeerOf(envelope, stale.epoch) != nullptr;
  if (!member && On(Guard::kRule19NoDisturbance)) return;
  MoveToFreshEpoch(stale.accepted_epoch);
}

Zxid Core::OwnAck() const {
  return On(Guard::kSyncBeforeOwnCount) ? durable() : log_.last();
}

// Commits what a quorum has on its disks, but nothing of an earlier epoch by
// count alone: NEWLEADER's commit commits it (Raft paper, section 5.4.2).
void Core::AdvanceCommit() {
  const auto* leader = std::get_if<Leader>(&role_);
  if (leader == nullptr) return;
  auto reached = [&](MemberId id) {
    if (id == hard_state_.member) return OwnAck();
    const auto peer = leader->peers.find(id);
    return peer == leader->peers.end() ? Zxid() : peer->second.match;
  };
  const Zxid quorum = On(Guard::kQuorumOfBothInCommit)
                          ? Effective().QuorumZxid(reached)
                          : MajorityZxid(Effective().voters(), reached);
  if (quorum <= commit_) return;
  if (quorum.epoch() != epoch() && On(Guard::kOwnEpochCommit)) return;
  commit_ = quorum;
  MembershipCommitted();
}

// --- Handing over
// -------------------------------------------------------------------

absl::Status Core::TransferLeadership(MemberId target) {
  if (!IsLeader()) {
    return absl::FailedPreconditionError(
        absl::StrCat("member ", ToString(hard_state_.member), " is a ",
                     RoleName(), ", not the leader"));
  }
  if (target.IsNone()) target = FurthestVoter();
  const Member* member = configuration().Find(target);
  if (member == nullptr || !member->voter || target == hard_state_.member) {
    return absl::InvalidArgumentError(absl::StrCat("no other voter ",
                                                   ToString(target), " in ",
                                                   configuration().Describe()));
  }
  HandOver(target);
  return absl::OkStatus();
}

void Core::HandOver(MemberId target) {
  auto& leader = std::get<Leader>(role_);
  leader.transfer_to = target;
  leader.transfer_until_ms = now_ms_ + options_.election_ms;
  Emit({EventKind::kTransfer, target, Rule::kNone, epoch(), log_.last()});
  TickTransfer(leader);
}

void Core::TickTransfer(Leader& leader) {
  const bool stalled = IsDiskStalled();
  if (leader.transfer_to.IsNone()) {
    // A removed leader hands over once it may (rule 18), and one whose disk
    // stands still lets somebody else lead, if the others get on without it.
    const bool dispensable = stalled && OthersCanElect(durable().Next());
    if (!dispensable && !Leaving()) return;
    const MemberId heir = FurthestVoter();
    if (!heir.IsNone()) HandOver(heir);
    return;
  }
  const auto peer = leader.peers.find(leader.transfer_to);
  if (peer == leader.peers.end() || now_ms_ >= leader.transfer_until_ms) {
    leader.transfer_to = MemberId();  // gone or too slow: lead on
    return;
  }
  if (peer->second.match != log_.last() && On(Guard::kTransferCaughtUp)) {
    return;
  }
  // The heir would wait for this member's vote as long as for its disk.
  if (stalled && !OthersCanElect(log_.last())) return;
  SendTo(peer->first, peer->second.address, TransferNow{epoch()});
}

// True if the voters in contact whose votes need not wait for a disk are a
// quorum without this one: those that have `zxid`, and those that are sent
// nothing, as they need a snapshot, for which this one may never have room. The
// latter are always a minority, so somebody among them has `zxid`.
bool Core::OthersCanElect(Zxid zxid) const {
  const auto& leader = std::get<Leader>(role_);
  return Effective().HasQuorum([&](MemberId id) {
    const auto found = leader.peers.find(id);
    if (found == leader.peers.end()) return false;
    const Progress& peer = found->second;
    const bool is_free =
        peer.match >= zxid || peer.state == Progress::State::kSnapshotDue;
    return is_free &&
           IsInContact(peer.Facts(log_), configuration().limits(), now_ms_);
  });
}

// Rule 18: it leads until the configuration without it is committed.
bool Core::Leaving() const {
  const ConfigurationHistory::Entry& newest = history_.Newest();
  const bool committed = newest.zxid <= commit_;
  return !newest.configuration->IsVoter(key()) &&
         (committed || !On(Guard::kRule18OrderlyExit));
}

MemberId Core::FurthestVoter() const {
  const auto& leader = std::get<Leader>(role_);
  const Limits& limits = configuration().limits();
  MemberId furthest;
  Zxid best;
  for (const auto& [id, peer] : leader.peers) {
    const Member* member = configuration().Find(id);
    if (member == nullptr || !member->voter) continue;
    if (!IsInContact(peer.Facts(log_), limits, now_ms_)) continue;
    // Of equals it is the next one behind this member: if several hand over, as
    // they still load their state, it goes round.
    const bool is_next = peer.match == best && furthest < hard_state_.member &&
                         hard_state_.member < id;
    if (!furthest.IsNone() && peer.match <= best && !is_next) continue;
    furthest = id;
    best = peer.match;
  }
  return furthest;
}

}  // namespace quorate::consensus
