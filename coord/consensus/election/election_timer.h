// ElectionTimer: adapts the wait for an election to slow disks, split votes and
// overloaded hosts (PROTOCOL.md, section 9). Safety does not depend on it.

#ifndef QUORATE_COORD_CONSENSUS_ELECTION_ELECTION_TIMER_H_
#define QUORATE_COORD_CONSENSUS_ELECTION_ELECTION_TIMER_H_

#include "coord/base/ids.h"
#include "coord/consensus/state/core_state.h"

namespace quorate::consensus {

class ElectionTimer {
 public:
  explicit ElectionTimer(CoreState& state)
      : state_(state), election_(state.election()) {}

  // Notes the members that have been silent for the whole timeout.
  void Tick();
  // A message from `sender` has arrived.
  void Heard(MemberId sender);
  // This member has just campaigned or voted, and gives that election time.
  void AwaitElection();

 private:
  void ReportTimeout(MemberId suspect);

  CoreState& state_;
  ElectionState& election_;
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_ELECTION_ELECTION_TIMER_H_
