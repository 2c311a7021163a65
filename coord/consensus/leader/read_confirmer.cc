#include "coord/consensus/leader/read_confirmer.h"

#include <algorithm>
#include <cstdint>

#include "coord/consensus/guard.h"
#include "coord/consensus/leader/broadcaster.h"
#include "coord/consensus/leader/offers.h"
#include "coord/consensus/state/message.h"

namespace quorate::consensus {

void ReadConfirmer::Add(MemberId from, uint64_t token) {
  // Until NEWLEADER is committed the leader does not know how much its
  // predecessors committed, so the read waits for NEWLEADER at least.
  const Zxid zxid = On(Guard::kReadAfterOwnCommit)
                        ? std::max(state_.commit(), leader_.newleader)
                        : state_.commit();
  const Zxid offered =
      On(Guard::kReadAfterOffers) ? HighestOffer(leader_) : Zxid();
  leader_.reads.Add({from, token, zxid, offered});
}

void ReadConfirmer::Flush() {
  leader_.reads.RemoveWhile(
      [this](const ReadQueue::Read& read) { return TryAnswer(read); });
  if (leader_.reads.WantsRound()) StartRound();
}

void ReadConfirmer::StartRound() {
  leader_.reads.StartRound();
  Broadcaster(state_, leader_).SendHeartbeats();
}

// The leader, and the follower that has asked, were both in this epoch after
// the read began. So they need not answer its round.
bool ReadConfirmer::IsConfirmed(const ReadQueue::Read& read) const {
  if (!On(Guard::kReadConfirmation)) return true;
  const auto answered = [&](MemberId id) {
    const bool has_asked =
        On(Guard::kOwnReadsOnly) ? id == read.from : leader_.reads.HasAsked(id);
    if (id == state_.key().id || (has_asked && !state_.IsUnsafe()))
      return read.round;
    const auto peer = leader_.peers.find(id);
    return peer == leader_.peers.end() ? uint64_t{0} : peer->second.read_round;
  };
  return read.round <=
         state_.Effective().QuorumNumber(answered, Guard::kQuorumOfBothInReads);
}

// An offered record may never commit, because all disks but the leader's are
// full. So the read waits here, where the followers' answers can release it.
bool ReadConfirmer::TryAnswer(const ReadQueue::Read& read) {
  const Zxid shown = MostCommittedByOffer(leader_, read.offered, read.round);
  if (shown > state_.commit() || !IsConfirmed(read)) return false;
  // `shown` leaves out members that were removed since. Their offers preceded
  // the removal, and so are committed.
  const Zxid zxid =
      std::max(read.zxid, std::min(read.offered, state_.commit()));
  if (read.from.IsNone()) {
    state_.outbox().next().reads.push_back({read.token, true, zxid});
  } else if (const auto peer = leader_.peers.find(read.from);
             peer != leader_.peers.end()) {
    state_.SendTo(read.from, peer->second.address,
                  ReadReply{state_.epoch(), read.token, zxid});
  }
  return true;
}

}  // namespace quorate::consensus
