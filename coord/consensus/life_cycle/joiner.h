// Joiner: asks an ensemble to admit a member that has an empty disk (rule 2).

#ifndef QUORATE_COORD_CONSENSUS_LIFE_CYCLE_JOINER_H_
#define QUORATE_COORD_CONSENSUS_LIFE_CYCLE_JOINER_H_

#include <string>

#include "coord/consensus/life_cycle/bootstrap.h"
#include "coord/consensus/state/core_state.h"
#include "coord/consensus/state/message.h"
#include "coord/consensus/state/roles.h"

namespace quorate::consensus {

// Made for one input. What it remembers is in the role Joining.
class Joiner {
 public:
  static std::string WaitsFor(const CoreState& state, const Joining& joining);
  // Names an ensemble that calls this machine although its flags have not led
  // there, and says what to do. Empty if there is none.
  static std::string DescribeCaller(const Joining& joining);

  Joiner(CoreState& state, Joining& joining)
      : state_(state), joining_(joining) {}

  void Tick();
  // A member of an ensemble has sent any message to this address.
  void OnCall(const Envelope& envelope);
  void OnReply(const Envelope& envelope, const JoinReply& reply);

 private:
  bool HasOwnList() const;
  void AskWhichEnsemble();
  std::string AddressToAsk();

  CoreState& state_;
  Joining& joining_;
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_LIFE_CYCLE_JOINER_H_
