// MessageFilter: keeps messages away from the protocol that come from another
// ensemble, another disk or a removed member, or are meant for another member
// (rules 1, 2, 4, 5 and 18).

#ifndef QUORATE_COORD_CONSENSUS_LIFE_CYCLE_MESSAGE_FILTER_H_
#define QUORATE_COORD_CONSENSUS_LIFE_CYCLE_MESSAGE_FILTER_H_

#include "coord/base/ids.h"
#include "coord/consensus/membership/rule.h"
#include "coord/consensus/state/core_state.h"
#include "coord/consensus/state/message.h"

namespace quorate::consensus {

class MessageFilter {
 public:
  explicit MessageFilter(CoreState& state) : state_(state) {}

  // Returns false if the message is refused or dealt with. May end the role.
  bool Admits(const Envelope& envelope);
  // Returns true, and answers, if the sender was removed for good.
  bool RefuseIfRemoved(const Envelope& envelope);

 private:
  void RefuseWrongAddressee(const Envelope& envelope);
  bool AdmitsSender(const Envelope& envelope);
  bool IsRemovedForGood(MemberId id) const;
  void Refuse(const Envelope& envelope, Refusal refusal);

  CoreState& state_;
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_LIFE_CYCLE_MESSAGE_FILTER_H_
