// Election: campaigns and votes (PROTOCOL.md, 4.2).

#ifndef QUORATE_COORD_CONSENSUS_ELECTION_ELECTION_H_
#define QUORATE_COORD_CONSENSUS_ELECTION_ELECTION_H_

#include <string>

#include "coord/base/ids.h"
#include "coord/base/zxid.h"
#include "coord/consensus/log/epoch_history.h"
#include "coord/consensus/state/core_state.h"
#include "coord/consensus/state/message.h"
#include "coord/consensus/state/roles.h"

namespace quorate::consensus {

// Made for one input. Each of its functions may change the member's role.
class Election {
 public:
  explicit Election(CoreState& state) : state_(state) {}

  // Campaigns if no leader has been heard for too long.
  void Tick();
  // See Core::PeerGone().
  void PeerGone(const std::string& address);
  // A candidate's own vote counts once it is durable, like any other.
  void CountOwnVote();
  // Has this leader elected again, in an epoch above `above`.
  void MoveToFreshEpoch(Epoch above);

  void OnPreVote(const Envelope& envelope, const PreVote& request);
  void OnVote(const Envelope& envelope, const Vote& request);
  void OnPreVoteReply(const Envelope& envelope, const PreVoteReply& reply);
  void OnVoteReply(const Envelope& envelope, const VoteReply& reply);
  void OnTransferNow(const Envelope& envelope, const TransferNow& order);

 private:
  // What a PreVote and a Vote ask for.
  struct Request {
    MemberKey candidate;
    Epoch epoch = 0;
    Zxid last_zxid;
    const EpochHistory& epochs;
    Epoch transfer_of = 0;
  };

  // The candidate's side.
  void CampaignOrAsk();
  void StartCampaign(bool pre, Epoch aim, Epoch transfer_of = 0);
  void CountAnswer(const Envelope& envelope, bool pre, const VoteReply& reply);
  void DecideCampaign(const Candidate& candidate);
  void RetryAfterSplitVote(const Candidate& candidate);
  void BecomeLeader();

  // The voter's side.
  bool WouldVote(const Request& request) const;
  bool IsFreeToVoteIn(Epoch epoch, const MemberKey& candidate) const;
  bool HasAllOfOurLog(const Request& request) const;
  bool WouldDisturbALeader(const Request& request) const;
  bool Outranks(const Candidate& own, const Request& rival) const;

  CoreState& state_;
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_ELECTION_ELECTION_H_
