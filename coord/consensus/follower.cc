// Following a leader: synchronisation, proposals, heartbeats, snapshots.

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "coord/base/ids.h"
#include "coord/base/zxid.h"
#include "coord/consensus/conflict_handler.h"
#include "coord/consensus/core.h"
#include "coord/consensus/guard.h"
#include "coord/consensus/leader/read_confirmer.h"
#include "coord/consensus/log/durable_state.h"
#include "coord/consensus/log/log_view.h"
#include "coord/consensus/log/record.h"
#include "coord/consensus/membership/rule.h"
#include "coord/consensus/message.h"
#include "coord/consensus/output.h"
#include "coord/consensus/roles.h"
#include "coord/consensus/snapshot_receiver.h"

namespace quorate::consensus {
namespace {

// A leader stops sending at half of this. But it cannot count for a member
// whose disk had stalled before the epoch began.
bool IsDiskQueueFull(const Core& core) {
  return core.UnsyncedBytes() / 2 > core.options().max_uncommitted_bytes;
}

}  // namespace

void Core::BecomeFollower(MemberId leader, const std::string& address) {
  Follower follower;
  if (auto* was = std::get_if<Follower>(&role_)) {
    if (!On(Guard::kForgetOffer)) follower.offer = was->offer;
    FailReads(was->new_reads);
    for (const auto& [batch, reads] : was->reads) FailReads(reads.tokens);
  } else if (auto* led = std::get_if<Leader>(&role_)) {
    ReadConfirmer(*this, *this, *led).FailAll();
  }
  follower.leader = leader;
  follower.leader_address = address;
  follower.heard_ms = now_ms_;
  role_ = std::move(follower);
  Emit({EventKind::kBecameFollower, leader, Rule::kNone, epoch(), Zxid()});
}

bool Core::FollowSender(const Envelope& envelope, Epoch sender_epoch) {
  if (IsUnsafe() && !MayFollow(envelope, sender_epoch)) return false;
  if (sender_epoch < epoch() && On(Guard::kEpochCheck)) {
    Send(envelope, StaleEpoch{sender_epoch, epoch()});
    return false;
  }
  ConflictHandler conflicts(*this, *this, conflicts_);
  if (conflicts.RefuseIfDistrusted(envelope, sender_epoch)) return false;
  const auto* follower = std::get_if<Follower>(&role_);
  const bool known = follower != nullptr && sender_epoch == epoch() &&
                     follower->leader == envelope.from.id &&
                     follower->stamp == envelope.stamp;
  if (!known) {
    if (sender_epoch == epoch() && !leader().IsNone() &&
        (IsLeader() || leader() != envelope.from.id)) {
      conflicts.OnSecondLeader(envelope);
      return false;
    }
    // The stamp alone shows whether the records of this epoch are the sender's.
    if (const EpochStart* own = epochs_.Find(sender_epoch);
        own != nullptr && envelope.stamp != 0) {
      EpochHistory theirs;
      theirs.Append({sender_epoch, envelope.stamp, own->preceding});
      if (!CompareHistory(envelope, sender_epoch, theirs)) return false;
    }
    if (sender_epoch > epoch()) {
      hard_state_.accepted_epoch = sender_epoch;
      hard_state_.voted_for = MemberKey();
      SaveHardState();
    }
    BecomeFollower(envelope.from.id, envelope.from_address);
    std::get<Follower>(role_).stamp = envelope.stamp;
  }
  std::get<Follower>(role_).heard_ms = now_ms_;
  fruitless_elections_ = 0;
  ResetElectionTimer();
  election_at_ms_ += timeout_.ms() - options_.election_ms;
  return true;
}

// Returns false if the leader's history lacks what is committed here. Otherwise
// drops the records of epochs that were used twice, so that a zxid again means
// the same record on both sides.
bool Core::CompareHistory(const Envelope& envelope, Epoch sender_epoch,
                          const EpochHistory& theirs) {
  if (!On(Guard::kCompareHistories)) return true;
  if (theirs.Lacks(commit_, epochs_)) {
    ConflictHandler(*this, *this, conflicts_).Distrust(envelope, sender_epoch);
    return false;
  }
  for (const EpochStart& own : epochs_.starts()) {
    const EpochStart* same = theirs.Find(own.epoch);
    if (own.preceding < commit_ || same == nullptr ||
        same->stamp == own.stamp) {
      continue;
    }
    const Zxid last_common = own.preceding;
    StepDown();  // What it has matched so far is void.
    TruncateLog(last_common);
    break;
  }
  return true;
}

void Core::OnHistoryRequest(const Envelope& envelope,
                            const HistoryRequest& request) {
  // A deposed leader may well lack what its successors have committed.
  const bool is_current =
      request.epoch > epoch() ||
      (request.epoch == epoch() &&
       (leader().IsNone() || (leader() == envelope.from.id && !IsLeader())));
  if (is_current && !CompareHistory(envelope, request.epoch, request.epochs)) {
    return;
  }
  if (FollowSender(envelope, request.epoch)) SendHistory(request.ask);
}

// The reply promises nothing: it only says where the records are to begin.
void Core::SendHistory(uint64_t ask) {
  if (IsDiskQueueFull(*this)) return;  // The leader asks again.
  const auto& follower = std::get<Follower>(role_);
  HistoryReply reply = IsUnsafe() ? HistoryAboveFloor(ask)
                                  : HistoryReply{epoch(), ask, log_.base(),
                                                 log_.last(), log_.Runs()};
  if (MayRunAheadOfDisk()) {
    SendTo(follower.leader, follower.leader_address, std::move(reply));
  } else {
    SendDurably(follower.leader, follower.leader_address, std::move(reply));
  }
}

void Core::OnProposals(const Envelope& envelope, const Proposals& proposals) {
  const auto is_ahead = [&](const Record& record) {
    return record.zxid.epoch() > proposals.epoch;
  };
  if (std::ranges::any_of(proposals.records, is_ahead) ||
      !FollowSender(envelope, proposals.epoch) || IsDiskQueueFull(*this)) {
    return;
  }
  const Zxid matched_before = std::get<Follower>(role_).matched;
  const Fit fit = AcceptRecords(proposals);
  if (fit == Fit::kGap) return SendHistory(0);
  if (fit == Fit::kContradicts) {
    ConflictHandler(*this, *this, conflicts_)
        .Distrust(envelope, proposals.epoch);
    return;
  }
  auto& follower = std::get<Follower>(role_);
  FollowCommit(follower, proposals.commit);
  follower.offer = std::max(follower.offer, proposals.offer);
  TakeOffer(follower);
  // What was appended just now is acknowledged when it is durable.
  const bool news =
      !proposals.records.empty() || follower.matched != matched_before;
  if (news && AckZxid(follower) == follower.matched) SendAck();
}

// Records that are here already are skipped, so that late and repeated messages
// do no harm.
Core::Fit Core::AcceptRecords(const Proposals& proposals) {
  const std::vector<Record>& records = proposals.records;
  Zxid& matched = std::get<Follower>(role_).matched;
  if (!records.empty() && records.back().zxid <= matched) return Fit::kFits;
  Zxid at = proposals.preceding;
  if (!log_.Contains(at)) {
    if (On(Guard::kPrecedingZxid)) return Fit::kGap;
    at = log_.last();
  }
  for (const Record& record : records) {
    const Record* here = log_.After(at);
    if (here != nullptr && here->zxid == record.zxid) {
      at = record.zxid;
      continue;
    }
    if (here != nullptr) {
      // The leader's history differs: ours was never committed from here on.
      if (!On(Guard::kConflictTruncation)) break;
      if (IsUnsafe() && at < std::max(matched, TruncationFloor())) {
        return Fit::kGap;
      }
      if (!IsUnsafe() && at < std::max(matched, commit_)) {
        return Fit::kContradicts;
      }
      TruncateLog(at);
    }
    if (!log_.Follows(record.zxid)) return Fit::kGap;
    AppendToLog(record);
    at = record.zxid;
  }
  if (!On(Guard::kConflictTruncation) && !records.empty()) {
    at = records.back().zxid;
  }
  matched = std::max(matched, at);
  return Fit::kFits;
}

void Core::FollowCommit(Follower& follower, Zxid commit) {
  // What lies beyond the matched part may be another history's.
  const Zxid known =
      On(Guard::kCommitWithinMatch) ? follower.matched : log_.last();
  commit = std::min(commit, known);
  // A commit point outside the log would be stored, and stop the next start.
  if (commit > commit_ && log_.Contains(commit)) commit_ = commit;
}

// Commits what the leader would commit on receiving this member's Ack.
void Core::TakeOffer(Follower& follower) {
  if (!On(Guard::kTakeOfferWhenSynced))
    return FollowCommit(follower, follower.offer);
  if (persists_.durable_epoch() >= epoch())
    FollowCommit(follower, std::min(follower.offer, AckZxid(follower)));
}

Zxid Core::AckZxid(const Follower& follower) const {
  if (!On(Guard::kSyncBeforeAck)) return follower.matched;
  if (!On(Guard::kAckWithinMatch)) return durable();
  const Zxid zxid = std::min(durable(), follower.matched);
  return std::min(zxid, follower.ack_limit.value_or(zxid));
}

void Core::HoldAcks(bool hold) {
  auto* follower = std::get_if<Follower>(&role_);
  if (follower == nullptr) return;
  if (!hold) {
    follower->ack_limit.reset();
  } else if (!follower->ack_limit.has_value()) {
    follower->ack_limit = AckZxid(*follower);
  }
}

void Core::SendAck() {
  const auto& follower = std::get<Follower>(role_);
  const Zxid zxid = AckZxid(follower);
  if (follower.leader.IsNone() || zxid.IsNone()) return;
  SendDurably(follower.leader, follower.leader_address, Ack{epoch(), zxid});
}

void Core::OnHeartbeat(const Envelope& envelope, const Heartbeat& heartbeat) {
  if (!FollowSender(envelope, heartbeat.epoch)) return;
  auto& follower = std::get<Follower>(role_);
  follower.reached_ms =
      now_ms_ - std::clamp<int64_t>(heartbeat.missed_ms, 0, now_ms_);
  follower.standing = heartbeat.standing;
  FollowCommit(follower, heartbeat.commit);
  HeartbeatAck ack = {epoch(),          heartbeat.read_round, heartbeat.sent_ms,
                      follower.matched, AckZxid(follower),    FsyncMs(),
                      profile(),        IsDiskHung()};
  // A restart forgets `matched` and the commit point, but not the log.
  ack.synced = std::max(durable(), commit_);
  // It promises the epoch alone, and must not wait for pieces of a snapshot:
  // without it the leader gives up.
  if (persists_.durable_epoch() >= epoch()) {
    return SendTo(envelope.from.id, envelope.from_address, std::move(ack));
  }
  // Without an acknowledgement, it only says that no later epoch has been
  // accepted here so far. A crash cannot make that untrue.
  if (MayRunAheadOfDisk()) {
    ack.durable = Zxid();
    return SendTo(envelope.from.id, envelope.from_address, std::move(ack));
  }
  SendDurably(envelope.from.id, envelope.from_address, std::move(ack));
}

void Core::OnSnapshotChunk(const Envelope& envelope,
                           const SnapshotChunk& chunk) {
  const SnapshotMeta& meta = chunk.meta;
  const bool is_sound = meta.configuration != nullptr &&
                        meta.configuration_zxid <= meta.zxid &&
                        meta.zxid.epoch() <= chunk.epoch;
  if (!is_sound || !FollowSender(envelope, chunk.epoch)) return;
  // A piece of the next one would come before this installation; the leader
  // repeats it.
  if (output_.install_snapshot.has_value()) return;
  SnapshotReceiver(*this, *this, std::get<Follower>(role_)).OnChunk(chunk);
}

// A member without a vote that hears no leader may have been removed while it
// was away; nobody would tell it unless it asks.
void Core::AskWhetherMember() {
  const std::string address = NextAddress();
  if (address.empty()) return;
  SendTo(MemberId(), address, JoinRequest{profile(), StandingOf(*this)});
}

void Core::FailReads(const std::vector<uint64_t>& tokens) {
  for (uint64_t token : tokens) {
    output_.reads.push_back({token, false, Zxid()});
  }
}

void Core::ForwardReads(Follower& follower) {
  if (follower.new_reads.empty()) return;
  const uint64_t batch = next_read_batch_++;
  follower.reads[batch] = {std::exchange(follower.new_reads, {}), now_ms_};
  SendTo(follower.leader, follower.leader_address, ReadRequest{epoch(), batch});
}

void Core::TickReads(Follower& follower) {
  while (!follower.reads.empty()) {
    const auto oldest = follower.reads.begin();
    if (now_ms_ - oldest->second.sent_ms < 2 * timeout_.ms()) return;
    FailReads(oldest->second.tokens);
    follower.reads.erase(oldest);
  }
}

void Core::OnReadReply(const Envelope& envelope, const ReadReply& reply) {
  auto* follower = std::get_if<Follower>(&role_);
  if (follower == nullptr || reply.epoch != epoch() ||
      follower->leader != envelope.from.id) {
    return;
  }
  const auto found = follower->reads.find(reply.batch);
  if (found == follower->reads.end()) return;
  for (uint64_t token : found->second.tokens) {
    output_.reads.push_back({token, true, reply.zxid});
  }
  follower->reads.erase(found);
}

}  // namespace quorate::consensus
