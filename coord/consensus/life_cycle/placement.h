// Placement: keeps a clone of a member's disk from campaigning (rule 4).
//
// A block-level clone has the original's id and incarnation; only its address
// differs. So a member that advertises another address than its listed one
// sends a message to the listed one, and campaigns only if that arrives here.
// The only voter of an ensemble campaigns unless the original answers, because
// no other member could update its address.

#ifndef QUORATE_COORD_CONSENSUS_LIFE_CYCLE_PLACEMENT_H_
#define QUORATE_COORD_CONSENSUS_LIFE_CYCLE_PLACEMENT_H_

#include <string>

#include "coord/consensus/state/core_state.h"
#include "coord/consensus/state/message.h"

namespace quorate::consensus {

// Returns the member's listed address if it is not known to lead to this
// process. Otherwise returns an empty string.
std::string UnprovenAddress(const CoreState& state);

class Placement {
 public:
  explicit Placement(CoreState& state)
      : state_(state), memory_(state.life_cycle()) {}

  bool AllowsCampaign() const;
  void Tick();
  // Takes a message of the member's own ensemble. Returns true if it came from
  // the same id and incarnation, and is dealt with. May end the role.
  bool OnMessage(const Envelope& envelope);

 private:
  CoreState& state_;
  LifeCycleMemory& memory_;
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_LIFE_CYCLE_PLACEMENT_H_
