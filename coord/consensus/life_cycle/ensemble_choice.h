// EnsembleChoice: decides which ensemble an empty machine may join when its own
// list of founders names it (rule 6).
//
// A call at its address proves nothing, because addresses are reused. So the
// machine asks every address that it knows, and considers only an ensemble that
// has the same founders, or most of whose voters it lists. Among those, one
// that has a member at its address comes first. If that leaves two, it waits.

#ifndef QUORATE_COORD_CONSENSUS_LIFE_CYCLE_ENSEMBLE_CHOICE_H_
#define QUORATE_COORD_CONSENSUS_LIFE_CYCLE_ENSEMBLE_CHOICE_H_

#include <map>
#include <string>
#include <vector>

#include "coord/base/ids.h"
#include "coord/consensus/log/durable_state.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/consensus/state/core_state.h"
#include "coord/consensus/state/life_cycle_memory.h"
#include "coord/consensus/state/message.h"
#include "coord/consensus/state/options.h"

namespace quorate::consensus {

// Whether the list in the machine's flags names it, under any of its ids.
bool IsInOwnList(const Options& options, const HardState& state);

// Whether the list names most voters, with their first ids and addresses. It is
// then an edited list of that ensemble, and not the list of another one.
bool ListsMostVoters(const Manifest& list, const Configuration& configuration);

// Whether this member, which is empty, may join `ensemble` now.
bool MayJoin(const CoreState& state, EnsembleId ensemble);

// For Options::ensemble_to_join, once the member has stopped to take a new id.
EnsembleId EnsembleToJoin(const CoreState& state);

class EnsembleChoice {
 public:
  // Takes any message from a member of an ensemble. REQUIRES: IsInOwnList().
  static void Observe(CoreState& state, const Envelope& envelope);

  explicit EnsembleChoice(const CoreState& state)
      : state_(state), answers_(state.life_cycle().answers) {}

  // Returns none while the machine must wait.
  EnsembleId Chosen() const;
  // Says why it must wait. Empty if no ensemble fits its list, or if the one
  // that fits would never take it with these flags.
  std::string DescribeDoubt() const;
  // The addresses from which the chosen ensemble has answered recently.
  std::vector<std::string> ChosenAddresses() const;

 private:
  using Claim = EnsembleAnswer::Claim;

  static Claim ClaimOf(const Envelope& envelope, const FoundingVeto& veto,
                       const Options& options, const HardState& state);
  bool IsRecent(const EnsembleAnswer& answer) const;
  // Returns the recent answer with the strongest claim; nullptr if none fits.
  const EnsembleAnswer* Best() const;
  // Returns another ensemble that may be the machine's own rather than `best`.
  EnsembleId Competitor(const EnsembleAnswer& best) const;
  bool CanJoinFollow(EnsembleId ensemble) const;

  const CoreState& state_;
  const std::map<std::string, EnsembleAnswer>& answers_;
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_LIFE_CYCLE_ENSEMBLE_CHOICE_H_
