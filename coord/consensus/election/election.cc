#include "coord/consensus/election/election.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <tuple>

#include "coord/consensus/election/election_timer.h"
#include "coord/consensus/guard.h"
#include "coord/consensus/leader/leadership.h"
#include "coord/consensus/life_cycle/life_cycle.h"
#include "coord/consensus/life_cycle/standing.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/consensus/membership/quorum.h"
#include "coord/consensus/membership/rule.h"
#include "coord/consensus/state/leader_view.h"
#include "coord/consensus/state/output.h"

namespace quorate::consensus {
namespace {

bool CountsAsVoter(const Configuration& configuration, const MemberKey& key) {
  const Member* member = configuration.Find(key.id);
  const bool is_voter = member != nullptr && !member->IsLearner();
  if (!On(Guard::kRule4Incarnation)) return is_voter;
  return is_voter && member->incarnation == key.incarnation;
}

}  // namespace

void Election::Tick() {
  if (state_.now_ms() >= state_.election().due_ms) CampaignOrAsk();
}

// A follower takes nobody's word for it but its own connection's, and asks for
// pre-votes as ever. So a new leader needs a quorum that has lost the old one,
// and rule 19 holds.
void Election::PeerGone(const std::string& address) {
  const auto* follower = state_.As<Follower>();
  if (follower == nullptr || follower->leader.IsNone() ||
      follower->leader_address != address) {
    return;
  }
  state_.election().gone_leader = follower->leader;
  if (state_.MayCampaign()) return CampaignOrAsk();
  state_.BecomeFollower();
}

void Election::OnTransferNow(const Envelope& envelope,
                             const TransferNow& order) {
  if (state_.As<Follower>() != nullptr && state_.leader() == envelope.from.id &&
      order.epoch == state_.epoch() && state_.MayCampaign()) {
    StartCampaign(/*pre=*/false, state_.NextEpoch(), order.epoch);
  }
}

// A leader needs this before its counter runs out, or to take back a member
// that has accepted a higher epoch than its own.
void Election::MoveToFreshEpoch(Epoch above) {
  state_.outbox().Emit({EventKind::kFreshEpoch, MemberId(), Rule::kNone,
                        state_.epoch(), state_.log().last()});
  state_.StepDown();
  if (state_.MayCampaign())
    StartCampaign(/*pre=*/true, state_.NextEpoch(above));
}

void Election::CampaignOrAsk() {
  LifeCycle life_cycle(state_);
  if (state_.MayCampaign() && life_cycle.AllowsCampaign()) {
    bool pre = true;
    if (!On(Guard::kPreVote) || !On(Guard::kRule19NoDisturbance)) pre = false;
    return StartCampaign(pre, state_.NextEpoch());
  }
  // Rule 20: without a vote it never campaigns; it asks whether it belongs.
  state_.StepDown();
  life_cycle.AskWhetherMember();
}

// A campaign has two rounds. The pre-votes change nothing at any member, so a
// candidate that cannot win disturbs nobody.
void Election::StartCampaign(bool pre, Epoch aim, Epoch transfer_of) {
  if (aim == 0) {  // wrapped around
    return state_.Stop(
        {Rule::kBadStorage,
         "the epoch numbers are exhausted; rescue into a new ensemble",
         {},
         {}});
  }
  state_.StepDown();
  state_.Become(Candidate{pre, aim, transfer_of, state_.now_ms(), {}});
  const Zxid last = state_.log().last();
  if (pre) {
    state_.SendToVoters(
        PreVote{aim, last, state_.epochs(), StandingOf(state_)});
    Candidate& candidate = *state_.As<Candidate>();
    candidate.votes[state_.key().id] = true;
    return DecideCampaign(candidate);
  }
  state_.outbox().Emit(
      {EventKind::kCampaign, MemberId(), Rule::kNone, aim, last});
  ElectionTimer(state_).AwaitElection();
  state_.AcceptEpoch(aim, /*voted_for=*/state_.key());
  state_.SendToVoters(Vote{aim, last, transfer_of, state_.epochs()});
  CountOwnVote();
}

void Election::CountOwnVote() {
  auto* candidate = state_.As<Candidate>();
  if (candidate == nullptr || candidate->pre) return;
  bool is_synced = state_.IsEpochDurable();
  if (!On(Guard::kSyncBeforeOwnCount)) is_synced = true;
  if (!is_synced) return;
  candidate->votes[state_.key().id] = true;
  DecideCampaign(*candidate);
}

void Election::OnPreVoteReply(const Envelope& envelope,
                              const PreVoteReply& reply) {
  CountAnswer(envelope, /*pre=*/true,
              {reply.epoch, reply.granted, reply.accepted_epoch});
}

void Election::OnVoteReply(const Envelope& envelope, const VoteReply& reply) {
  CountAnswer(envelope, /*pre=*/false, reply);
}

// Only voters of our own configuration count, by id and incarnation (rule 4),
// and only they can make us aim at a higher epoch (rule 19).
void Election::CountAnswer(const Envelope& envelope, bool pre,
                           const VoteReply& reply) {
  if (state_.IsUnsafe())
    state_.static_membership()->Note(envelope.from.id, reply.accepted_epoch);
  auto* candidate = state_.As<Candidate>();
  if (candidate == nullptr || candidate->pre != pre ||
      candidate->epoch != reply.epoch) {
    return;
  }
  if (!CountsAsVoter(state_.Effective(), envelope.from)) return;
  Epoch& floor = state_.election().epoch_floor;
  floor = std::max(floor, reply.accepted_epoch);
  candidate->votes[envelope.from.id] = reply.granted;
  DecideCampaign(*candidate);
}

void Election::DecideCampaign(const Candidate& candidate) {
  const auto vote_of = [&](MemberId voter) -> std::optional<bool> {
    const auto answer = candidate.votes.find(voter);
    if (answer != candidate.votes.end()) return answer->second;
    if (voter == state_.election().gone_leader) return false;
    return std::nullopt;
  };
  const VoteResult result =
      state_.Effective().Vote(vote_of, Guard::kQuorumOfBothInElection);
  if (candidate.pre) {
    // A lost pre-vote would only be lost again, so it waits for the timer.
    if (result == VoteResult::kWon)
      StartCampaign(/*pre=*/false, candidate.epoch, candidate.transfer_of);
  } else if (result == VoteResult::kWon) {
    BecomeLeader();
  } else if (result == VoteResult::kLost) {
    RetryAfterSplitVote(candidate);
  }
}

// The rivals' next pre-votes cross, and break the tie.
void Election::RetryAfterSplitVote(const Candidate& candidate) {
  const int64_t took_ms = state_.now_ms() - candidate.since_ms;
  if (took_ms <= state_.options().heartbeat_ms) return CampaignOrAsk();
  // On slow disks, a rival may be about to win. A higher epoch would depose it,
  // and that can repeat for minutes.
  int64_t& due_ms = state_.election().due_ms;
  due_ms = std::min(due_ms, state_.now_ms() + took_ms);
}

void Election::BecomeLeader() {
  state_.election().fruitless = 0;
  state_.outbox().Emit({EventKind::kBecameLeader, MemberId(), Rule::kNone,
                        state_.epoch(), state_.log().last()});
  state_.Become(Leader());
  Leadership(state_, *state_.As<Leader>()).Begin();
}

// Of two members that ask for pre-votes at the same time, only the one with the
// higher rank goes on. Otherwise both would campaign and split the vote.
void Election::OnPreVote(const Envelope& envelope, const PreVote& request) {
  const Request rival = {envelope.from, request.epoch, request.last_zxid,
                         request.epochs};
  const auto* own = state_.As<Candidate>();
  if (own != nullptr && !own->pre) own = nullptr;
  const bool goes_first = own != nullptr && Outranks(*own, rival);
  // A member that cannot win must not keep the others from winning.
  const bool insists = goes_first && state_.now_ms() - own->since_ms <
                                         state_.options().election_ms / 2;
  const bool granted =
      !insists && request.epoch > state_.epoch() && WouldVote(rival);
  state_.SendDurably(envelope.from.id, envelope.from_address,
                     PreVoteReply{request.epoch, granted, state_.epoch()});
  if (own == nullptr) return;
  if (granted) return state_.BecomeFollower();
  // The rival may have refused this member because it still had a leader.
  if (goes_first) {
    state_.SendDurably(
        envelope.from.id, envelope.from_address,
        PreVote{own->epoch, state_.log().last(), state_.epochs()});
  }
}

// The longer log ranks higher, then the higher epoch, then the lower id.
bool Election::Outranks(const Candidate& own, const Request& rival) const {
  return std::tuple(state_.log().last(), own.epoch, rival.candidate.id) >
         std::tuple(rival.last_zxid, rival.epoch, state_.key().id);
}

// The epoch of a refused candidate changes nothing here: only a vote given, or
// a leader that was elected, moves this member to a higher epoch (rule 19).
void Election::OnVote(const Envelope& envelope, const Vote& request) {
  const bool granted =
      WouldVote({envelope.from, request.epoch, request.last_zxid,
                 request.epochs, request.transfer_of});
  if (granted) {
    state_.AcceptEpoch(request.epoch, /*voted_for=*/envelope.from);
    state_.BecomeFollower();
    ElectionTimer(state_).AwaitElection();
  }
  state_.SendDurably(envelope.from.id, envelope.from_address,
                     VoteReply{request.epoch, granted, state_.epoch()});
}

bool Election::WouldVote(const Request& request) const {
  return IsFreeToVoteIn(request.epoch, request.candidate) &&
         HasAllOfOurLog(request) && !WouldDisturbALeader(request);
}

// A member has one vote in each epoch, which it repeats for the same candidate.
// So has a learner, because it may have been promoted without knowing it. The
// candidate's configuration decides whether that vote counts (rule 20).
bool Election::IsFreeToVoteIn(Epoch epoch, const MemberKey& candidate) const {
  if (!On(Guard::kRule20WhoVotes) && !state_.MayCampaign()) return false;
  if (!On(Guard::kVoteOncePerEpoch)) return epoch >= state_.epoch();
  const bool repeats_vote =
      epoch == state_.epoch() && state_.hard_state().voted_for == candidate;
  return epoch > state_.epoch() || repeats_vote;
}

// Every quorum has a member with each committed record, so none is lost.
bool Election::HasAllOfOurLog(const Request& request) const {
  if (!On(Guard::kHistoryRankInVote)) return true;
  const bool is_up_to_date = request.last_zxid >= state_.log().last();
  if (!On(Guard::kHistoryInVote)) return is_up_to_date;
  // After an epoch was used twice, a longer log may still be another history.
  const bool has_commit_point =
      !request.epochs.Lacks(state_.commit(), state_.epochs());
  return is_up_to_date && has_commit_point;
}

// Rule 19: a leader that is heard stays, unless it has asked for this election.
bool Election::WouldDisturbALeader(const Request& request) const {
  if (!On(Guard::kStickiness) || !On(Guard::kRule19NoDisturbance)) return false;
  const bool is_transfer =
      request.transfer_of != 0 && request.transfer_of == state_.epoch();
  return !is_transfer && HearsALeaderOtherThan(state_, request.candidate.id);
}

}  // namespace quorate::consensus
