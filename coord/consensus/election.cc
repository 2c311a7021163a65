// Campaigns and votes: pre-vote, vote, stickiness, leadership transfer.

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <variant>

#include "absl/functional/function_ref.h"
#include "coord/base/ids.h"
#include "coord/base/seeded_random.h"
#include "coord/base/zxid.h"
#include "coord/consensus/conflict_handler.h"
#include "coord/consensus/core.h"
#include "coord/consensus/guard.h"
#include "coord/consensus/leader/leader_view.h"
#include "coord/consensus/log/persist_queue.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/consensus/membership/placement.h"
#include "coord/consensus/membership/quorum.h"
#include "coord/consensus/membership/rule.h"
#include "coord/consensus/membership/successor_check.h"
#include "coord/consensus/message.h"
#include "coord/consensus/output.h"
#include "coord/consensus/roles.h"

namespace quorate::consensus {
namespace {

// How often the wait for an election doubles: after any failure, and in all.
constexpr int kFreeDoublings = 2;
constexpr int kMostDoublings = 4;
// The candidate's sync and the voter's, each of which may wait for another one.
constexpr int64_t kSyncsPerElection = 4;
// A longer sync was a stall, and says nothing about the next one.
constexpr int64_t kLongestSyncMs = 5'000;

}  // namespace

void Core::ResetElectionTimer() {
  election_at_ms_ = now_ms_ + random_.Between(options_.election_ms,
                                              2 * options_.election_ms - 1);
}

// An election takes two syncs, one after the other. This member knows only its
// own disk, so the wait also doubles after each failure. Split votes fail
// quickly, and must not make it long.
void Core::AwaitElection() {
  const int64_t doubled_ms = options_.election_ms << fruitless_elections_;
  const int64_t wait_ms = std::max(timeout_.ms(), doubled_ms);
  const int64_t sync_ms = fsync_ms_ <= kLongestSyncMs ? fsync_ms_ : 0;
  election_at_ms_ = now_ms_ + kSyncsPerElection * sync_ms +
                    random_.Between(wait_ms, 2 * wait_ms - 1);
  const bool last_timed_out = now_ms_ - last_election_ms_ >= doubled_ms / 2;
  if (fruitless_elections_ <
      (last_timed_out ? kMostDoublings : kFreeDoublings)) {
    ++fruitless_elections_;
  }
  last_election_ms_ = now_ms_;
}

void Core::AdaptTimeout() {
  int64_t silent_ms = 0;
  if (const auto* leader = std::get_if<Leader>(&role_)) {
    silent_ms = LeaderView(*this, *leader).QuorumSilenceMs();
    for (const auto& [id, peer] : leader->peers) {
      const int64_t heard_ms = peer.last_heard_ms.value_or(leader->since_ms);
      if (std::min(silent_ms, now_ms_ - heard_ms) >= timeout_.ms() &&
          Effective().IsVoter(peer.key)) {
        timeout_.Suspect(id, heard_ms);
      }
    }
  } else if (const auto* follower = std::get_if<Follower>(&role_);
             follower != nullptr && !follower->leader.IsNone()) {
    silent_ms = now_ms_ - follower->heard_ms;
    if (silent_ms >= timeout_.ms())
      timeout_.Suspect(follower->leader, follower->heard_ms);
  }
  if (timeout_.Tick(silent_ms, now_ms_)) ReportTimeout(MemberId());
}

void Core::ReportTimeout(MemberId suspect) {
  Emit({EventKind::kElectionTimeout, suspect, Rule::kNone,
        static_cast<uint64_t>(timeout_.ms()), Zxid()});
}

// A follower takes nobody's word for it but its own connection's, and asks for
// pre-votes as ever. So a new leader needs a quorum that has lost the old one,
// and rule 19 holds.
void Core::PeerGone(const std::string& address) {
  const auto* follower = std::get_if<Follower>(&role_);
  if (follower == nullptr || follower->leader.IsNone() ||
      follower->leader_address != address) {
    return;
  }
  gone_leader_ = follower->leader;
  if (MayCampaign()) return CampaignOrAsk();
  BecomeFollower(MemberId(), "");
}

void Core::CampaignOrAsk() {
  if (MayCampaign() && placement_.AllowsCampaign(*this) &&
      SuccessorCheck::AllowsCampaign(*this)) {
    const bool pre = On(Guard::kPreVote) && On(Guard::kRule19NoDisturbance);
    return StartCampaign(pre, NextEpoch(), 0);
  }
  // Rule 20: without a vote it never campaigns; it asks whether it belongs.
  BecomeFollower(MemberId(), "");
  ResetElectionTimer();
  AskWhetherMember();
}

// One above every epoch that this member or a voter it heard has accepted, and
// above `above`.
Epoch Core::NextEpoch(Epoch above) const {
  const Epoch highest = std::max({epoch(), epoch_floor_, above});
  return IsUnsafe() ? static_membership_->NextEpoch(highest) : highest + 1;
}

void Core::StartCampaign(bool pre, Epoch aim, Epoch transfer_of) {
  if (aim == 0) {  // wrapped around
    return Stop({Rule::kBadStorage,
                 "the epoch numbers are exhausted; rescue into a new ensemble",
                 {},
                 {}});
  }
  BecomeFollower(MemberId(), "");  // answers whatever reads still wait
  Candidate candidate;
  candidate.pre = pre;
  candidate.epoch = aim;
  candidate.transfer_of = transfer_of;
  candidate.since_ms = now_ms_;
  role_ = std::move(candidate);
  ResetElectionTimer();
  if (pre) {
    std::get<Candidate>(role_).votes[hard_state_.member] = true;
    SendToVoters(PreVote{aim, log_.last(), epochs_, StandingOf(*this)});
    return DecideCampaign();
  }
  AwaitElection();
  Emit({EventKind::kCampaign, MemberId(), Rule::kNone, aim, log_.last()});
  hard_state_.accepted_epoch = aim;
  hard_state_.voted_for = key();
  SaveHardState();
  SendToVoters(Vote{aim, log_.last(), transfer_of, epochs_});
  CountOwnVote();
}

void Core::SendToVoters(const Message& message) {
  for (const Member& member : Effective().members()) {
    if (member.IsLearner() || member.id == hard_state_.member) continue;
    SendDurably(member.id, member.address, message);
  }
}

// A vote is a promise: its own counts once it is durable, like any other.
void Core::CountOwnVote() {
  auto* candidate = std::get_if<Candidate>(&role_);
  if (candidate == nullptr || candidate->pre) return;
  const bool durable = persists_.durable_epoch() >= candidate->epoch;
  if (!durable && On(Guard::kSyncBeforeOwnCount)) return;
  candidate->votes[hard_state_.member] = true;
  DecideCampaign();
}

void Core::DecideCampaign() {
  const auto& candidate = std::get<Candidate>(role_);
  auto vote = [&](MemberId voter) -> std::optional<bool> {
    const auto answer = candidate.votes.find(voter);
    if (answer != candidate.votes.end()) return answer->second;
    if (voter == gone_leader_) return false;
    return std::nullopt;
  };
  const VoteResult result = On(Guard::kQuorumOfBothInElection)
                                ? Effective().Vote(vote)
                                : MajorityVote(Effective().voters(), vote);
  // After a split vote, the rivals' next pre-votes cross and break the tie. A
  // lost pre-vote would only be lost again, so it waits for the timer.
  if (result == VoteResult::kLost && !candidate.pre) {
    const int64_t took_ms = now_ms_ - candidate.since_ms;
    if (took_ms <= options_.heartbeat_ms) return CampaignOrAsk();
    // On slow disks, a rival may be about to win. A higher epoch would depose
    // it, and that can repeat for minutes.
    election_at_ms_ = std::min(election_at_ms_, now_ms_ + took_ms);
  }
  if (result != VoteResult::kWon) return;
  if (candidate.pre) {
    // In just the epoch that was asked for.
    return StartCampaign(false, candidate.epoch, candidate.transfer_of);
  }
  BecomeLeader();
}

// Of two members that ask for pre-votes at the same time, only the one with the
// higher rank goes on. Otherwise both would campaign and split the vote.
void Core::OnPreVote(const Envelope& envelope, const PreVote& request) {
  const MemberId rival = envelope.from.id;
  auto* own = std::get_if<Candidate>(&role_);
  if (own != nullptr && !own->pre) own = nullptr;
  const bool goes_first = own != nullptr && Outranks(*own, rival, request);
  // A member that cannot win must not keep the others from winning.
  const bool insists =
      goes_first && now_ms_ - own->since_ms < options_.election_ms / 2;
  const bool granted =
      !insists && request.epoch > epoch() &&
      WouldVote(envelope, request.epoch, request.last_zxid, request.epochs, 0);
  SendDurably(rival, envelope.from_address,
              PreVoteReply{request.epoch, granted, epoch()});
  if (own == nullptr) return;
  if (granted) return BecomeFollower(MemberId(), "");
  // The rival may have refused this member because it still had a leader.
  if (goes_first) {
    SendDurably(rival, envelope.from_address,
                PreVote{own->epoch, log_.last(), epochs_});
  }
}

// The longer log ranks higher, then the higher epoch, then the lower id.
bool Core::Outranks(const Candidate& own, MemberId rival,
                    const PreVote& request) const {
  return std::tuple(log_.last(), own.epoch, rival) >
         std::tuple(request.last_zxid, request.epoch, hard_state_.member);
}

void Core::OnVote(const Envelope& envelope, const Vote& request) {
  if (!WouldVote(envelope, request.epoch, request.last_zxid, request.epochs,
                 request.transfer_of)) {
    return SendDurably(envelope.from.id, envelope.from_address,
                       VoteReply{request.epoch, false, epoch()});
  }
  hard_state_.accepted_epoch = request.epoch;
  hard_state_.voted_for = envelope.from;
  SaveHardState();
  BecomeFollower(MemberId(), "");
  AwaitElection();
  SendDurably(envelope.from.id, envelope.from_address,
              VoteReply{request.epoch, true, request.epoch});
}

// The epoch of a refused candidate changes nothing here: only a vote given, or
// a leader that was elected, moves this member to a higher epoch (rule 19).
bool Core::WouldVote(const Envelope& envelope, Epoch asked, Zxid last_zxid,
                     const EpochHistory& epochs, Epoch transfer_of) const {
  const bool again = asked == epoch() && hard_state_.voted_for == envelope.from;
  const bool free = asked > epoch() || again ||
                    (asked == epoch() && !On(Guard::kVoteOncePerEpoch));
  if (!free) return false;
  if (last_zxid < log_.last() && On(Guard::kHistoryRankInVote)) return false;
  // After an epoch was used twice, a longer log may still be another history.
  if (On(Guard::kHistoryInVote) && On(Guard::kHistoryRankInVote) &&
      epochs.Lacks(commit_, epochs_))
    return false;
  // Rule 20: a learner may have been promoted without knowing it yet, so it
  // grants its vote like everybody else; who counts it is the candidate's
  // configuration's business.
  if (!On(Guard::kRule20WhoVotes) && !MayCampaign()) return false;
  const bool asked_by_leader = transfer_of != 0 && transfer_of == epoch();
  return asked_by_leader || !On(Guard::kStickiness) ||
         !On(Guard::kRule19NoDisturbance) ||
         !HearsALeaderOtherThan(envelope.from.id);
}

// A leader that moves to a fresh epoch asks its own followers: that is no
// disturbance, so only another candidate is turned away.
bool Core::HearsALeaderOtherThan(MemberId candidate) const {
  if (const auto* leader = std::get_if<Leader>(&role_)) {
    return LeaderView(*this, *leader).HoldsQuorum();
  }
  const auto* follower = std::get_if<Follower>(&role_);
  return follower != nullptr && !follower->leader.IsNone() &&
         follower->leader != candidate &&
         now_ms_ - follower->heard_ms < timeout_.ms();
}

void Core::OnPreVoteReply(const Envelope& envelope, const PreVoteReply& reply) {
  if (IsUnsafe()) {
    static_membership_->Note(envelope.from.id, reply.accepted_epoch);
  }
  const auto* candidate = std::get_if<Candidate>(&role_);
  if (candidate == nullptr || !candidate->pre ||
      candidate->epoch != reply.epoch) {
    return;
  }
  NoteAnswer(envelope, reply.accepted_epoch, reply.granted);
}

void Core::OnVoteReply(const Envelope& envelope, const VoteReply& reply) {
  if (IsUnsafe()) {
    static_membership_->Note(envelope.from.id, reply.accepted_epoch);
  }
  const auto* candidate = std::get_if<Candidate>(&role_);
  if (candidate == nullptr || candidate->pre ||
      candidate->epoch != reply.epoch) {
    return;
  }
  NoteAnswer(envelope, reply.accepted_epoch, reply.granted);
}

// Only voters of our own configuration count, by id and incarnation (rule 4),
// and only they can make us aim at a higher epoch (rule 19).
void Core::NoteAnswer(const Envelope& envelope, Epoch accepted_epoch,
                      bool granted) {
  const Member* voter = On(Guard::kRule4Incarnation)
                            ? Effective().Find(envelope.from)
                            : Effective().Find(envelope.from.id);
  if (voter == nullptr || voter->IsLearner()) return;
  epoch_floor_ = std::max(epoch_floor_, accepted_epoch);
  std::get<Candidate>(role_).votes[envelope.from.id] = granted;
  DecideCampaign();
}

void Core::OnTransferNow(const Envelope& envelope, const TransferNow& order) {
  const auto* follower = std::get_if<Follower>(&role_);
  if (follower == nullptr || follower->leader != envelope.from.id ||
      order.epoch != epoch() || !MayCampaign()) {
    return;
  }
  StartCampaign(false, NextEpoch(), order.epoch);
}

void Core::BecomeLeader() {
  fruitless_elections_ = 0;
  Leader leader;
  leader.since_ms = now_ms_;
  leader.autopilot = AutopilotState(now_ms_);
  leader.heartbeat_at_ms = now_ms_;
  leader.newleader = Zxid(epoch(), 0);
  const bool is_stamped =
      configuration().format() != 0 && !IsUnsafe() && On(Guard::kStampEpochs);
  // It is drawn from a copy, so that a seed gives the same timeouts in every
  // format.
  const uint64_t stamp = is_stamped ? SeededRandom(random_).Next() | 1 : 0;
  leader.stamp = stamp;
  role_ = std::move(leader);
  Emit({EventKind::kBecameLeader, MemberId(), Rule::kNone, epoch(),
        log_.last()});
  AppendToLog(
      {Zxid(epoch(), 0), RecordKind::kNewLeader, nullptr, nullptr, stamp});
  ConfigurationChanged();
}

void Core::StepDown() {
  BecomeFollower(MemberId(), "");
  ResetElectionTimer();
}

// Elects this leader anew in a higher epoch: before the counter runs out, or to
// take back a member that has accepted a higher epoch than this one's.
void Core::MoveToFreshEpoch(Epoch above) {
  Emit({EventKind::kFreshEpoch, MemberId(), Rule::kNone, epoch(), log_.last()});
  StepDown();
  if (!MayCampaign()) return;
  StartCampaign(true, NextEpoch(above), 0);
}

}  // namespace quorate::consensus
