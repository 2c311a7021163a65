// Placement: keeps a clone of a member's disk from campaigning (rule 4).
//
// A block-level clone has the original's id and incarnation; only its address
// differs. So a member that advertises another address than its listed one
// sends a message to the listed one, and campaigns only if that arrives here.
// The only voter of an ensemble campaigns unless the original answers, because
// no other member could update its address.

#ifndef QUORATE_COORD_CONSENSUS_MEMBERSHIP_PLACEMENT_H_
#define QUORATE_COORD_CONSENSUS_MEMBERSHIP_PLACEMENT_H_

#include <cstdint>
#include <optional>
#include <string>

#include "coord/consensus/actions.h"
#include "coord/consensus/message.h"

namespace quorate::consensus {

class Core;

class Placement {
 public:
  bool AllowsCampaign(const Core& core) const;
  void Tick(const Core& core, CoreActions& actions);
  // Takes a message of the member's own ensemble. Returns true if it came from
  // the same id and incarnation, and is dealt with. May end the role.
  bool OnMessage(const Core& core, CoreActions& actions,
                 const Envelope& envelope);

 private:
  // Returns the listed address if it is not known to lead here, or else "".
  std::string UnprovenAddress(const Core& core) const;

  std::string reached_address_;  // a listed address that leads to this process
  std::optional<int64_t> original_heard_ms_;
  int64_t probe_at_ms_ = 0;
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_MEMBERSHIP_PLACEMENT_H_
