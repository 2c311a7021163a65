#include "coord/consensus/leader/read_confirmer.h"

#include <algorithm>
#include <cstdint>

#include "coord/consensus/guard.h"
#include "coord/consensus/leader/broadcaster.h"
#include "coord/consensus/membership/quorum.h"
#include "coord/consensus/message.h"

namespace quorate::consensus {

void ReadConfirmer::Add(MemberId from, uint64_t token) {
  // Until NEWLEADER is committed the leader does not know how much its
  // predecessors committed, so the read waits for NEWLEADER at least.
  const Zxid zxid = On(Guard::kReadAfterOwnCommit)
                        ? std::max(core_.commit(), leader_.newleader)
                        : core_.commit();
  leader_.reads.Add(from, token, zxid);
  if (On(Guard::kReadConfirmation)) return;
  for (const ReadQueue::Read& read :
       leader_.reads.Confirm(leader_.reads.StartRound())) {
    Answer(read);
  }
}

void ReadConfirmer::StartRoundIfDue() {
  if (leader_.reads.WantsRound()) StartRound();
}

void ReadConfirmer::StartRound() {
  leader_.reads.StartRound();
  Broadcaster(core_, actions_, leader_).SendHeartbeats();
  Confirm();  // A single voter is a quorum by itself.
}

void ReadConfirmer::Confirm() {
  auto answered = [&](MemberId id) {
    if (id == core_.key().id) return leader_.reads.round();
    const auto peer = leader_.peers.find(id);
    return peer == leader_.peers.end() ? uint64_t{0} : peer->second.read_round;
  };
  const uint64_t confirmed =
      On(Guard::kQuorumOfBothInReads)
          ? core_.Effective().QuorumNumber(answered)
          : MajorityNumber(core_.Effective().voters(), answered);
  for (const ReadQueue::Read& read : leader_.reads.Confirm(confirmed)) {
    Answer(read);
  }
}

void ReadConfirmer::FailAll() {
  for (const ReadQueue::Read& read : leader_.reads.TakeAll()) {
    if (read.from.IsNone()) actions_.AnswerRead({read.token, false, Zxid()});
  }
}

void ReadConfirmer::Answer(const ReadQueue::Read& read) {
  if (read.from.IsNone()) {
    actions_.AnswerRead({read.token, true, read.zxid});
    return;
  }
  const auto peer = leader_.peers.find(read.from);
  if (peer == leader_.peers.end()) return;
  actions_.SendTo(read.from, peer->second.address,
                  ReadReply{core_.epoch(), read.token, read.zxid});
}

}  // namespace quorate::consensus
