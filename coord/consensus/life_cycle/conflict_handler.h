// ConflictHandler: what a member does when it meets another ensemble, or a
// leader with another history (PROTOCOL.md, 4.10).
//
// A member that has served stops for another ensemble only on proof that the
// other one was there first: it has returned to a successor that was serving,
// or its own ensemble began while the other one served. In every other case
// both sides only raise the alert.
//
// The other side must also prove a quorum to it directly: by two claims, of
// which the second names a newer heartbeat. A machine that was resumed from a
// snapshot of its memory can repeat a claim, but not renew it.

#ifndef QUORATE_COORD_CONSENSUS_LIFE_CYCLE_CONFLICT_HANDLER_H_
#define QUORATE_COORD_CONSENSUS_LIFE_CYCLE_CONFLICT_HANDLER_H_

#include <cstdint>
#include <string>

#include "coord/base/zxid.h"
#include "coord/consensus/life_cycle/relation.h"
#include "coord/consensus/state/conflicts.h"
#include "coord/consensus/state/core_state.h"
#include "coord/consensus/state/message.h"

namespace quorate::consensus {

// Returns the related ensemble that the member has heard in the last seconds;
// nullptr if there is none, or if it has stopped.
const Conflicts::Rival* RecentRival(const CoreState& state);

// Returns what the member has recently seen of such a conflict; empty if
// nothing.
std::string DescribeConflict(const CoreState& state, Conflict conflict);

class ConflictHandler {
 public:
  explicit ConflictHandler(CoreState& state)
      : state_(state), conflicts_(state.life_cycle().conflicts) {}

  // Keeps Conflicts::age() up to date.
  void Tick(int64_t elapsed_ms);

  // Takes any message of another ensemble, or of a member that has none. May
  // stop the member. REQUIRES: this member belongs to an ensemble.
  void OnOtherEnsemble(const Envelope& envelope);
  // A member that has stopped in a conflict answers its peers, so that they
  // raise the alert too, and can ask the winner themselves.
  void AnswerWhileStopped(const Envelope& envelope);
  // Takes that answer.
  void OnNotice(const Envelope& envelope, const Refused& notice);

  // The sender of `envelope` leads `epoch`, and lacks committed records. Ends
  // the role if the member follows it.
  void Distrust(const Envelope& envelope, Epoch epoch);
  // Returns true, and answers, if the sender is such a leader. May stop the
  // member.
  bool RefuseIfDistrusted(const Envelope& envelope, Epoch epoch);
  // The sender claims the epoch of this member's leader.
  void OnSecondLeader(const Envelope& envelope);

 private:
  void JudgeEnsemble(const Envelope& envelope);
  // Returns why this member must give way once the sender has proved a quorum;
  // empty if it need not.
  std::string WhyGiveWay(const Envelope& envelope, Relation relation,
                         const Standing& theirs, const Standing& ours) const;
  bool HasReturnedTo(const Standing& successor, const Standing& ours) const;
  void GiveWay(const Envelope& envelope, const std::string& why);
  void RefuseEnsemble(const Envelope& envelope);
  bool ProvesQuorum(const Envelope& envelope, const Standing& standing);
  std::string DescribeHistories(const Envelope& envelope, Epoch epoch) const;
  void SendNotice(const Envelope& to, Conflict conflict,
                  const std::string& reason);
  void Note(Conflict conflict, std::string what);

  CoreState& state_;
  Conflicts& conflicts_;
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_LIFE_CYCLE_CONFLICT_HANDLER_H_
