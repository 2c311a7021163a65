// EnsembleChoice: decides which ensemble an empty machine may join when its own
// list of founders names it (rule 6).
//
// A call at its address proves nothing, because addresses are reused. So the
// machine asks every address that it knows, and considers only an ensemble that
// has the same founders, or most of whose voters it lists. Among those, one
// that has a member at its address comes first. If that leaves two, it waits.

#ifndef QUORATE_COORD_CONSENSUS_MEMBERSHIP_ENSEMBLE_CHOICE_H_
#define QUORATE_COORD_CONSENSUS_MEMBERSHIP_ENSEMBLE_CHOICE_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "coord/base/ids.h"
#include "coord/consensus/log/durable_state.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/consensus/message.h"
#include "coord/consensus/options.h"

namespace quorate::consensus {

// Whether the list in the machine's flags names it, under any of its ids.
bool IsInOwnList(const Options& options, const HardState& state);

// Whether the list names most voters, with their first ids and addresses. It is
// then an edited list of that ensemble, and not the list of another one.
bool ListsMostVoters(const Manifest& list, const Configuration& configuration);

class EnsembleChoice {
 public:
  // Takes any message from a member of an ensemble. REQUIRES: IsInOwnList().
  void Observe(const Envelope& envelope, const Options& options,
               const HardState& state, int64_t now_ms);

  // Returns none while the machine must wait.
  EnsembleId Chosen(const Options& options, int64_t now_ms) const;
  // Says why it must wait. Empty if no ensemble fits its list.
  std::string DescribeDoubt(const Options& options, int64_t now_ms) const;

  // The addresses from which any ensemble has called or answered.
  std::vector<std::string> Addresses() const;
  // Those from which the chosen one has answered recently.
  std::vector<std::string> ChosenAddresses(const Options& options,
                                           int64_t now_ms) const;

 private:
  // How strongly an ensemble claims this machine, in ascending order.
  enum class Claim : uint8_t { kNone, kFitsList, kHasAddress, kExpectsIt };
  struct Answer {
    EnsembleId ensemble;
    Claim claim = Claim::kNone;
    std::vector<EnsembleId> replaced = {};
    int64_t heard_ms = 0;

    bool IsRecent(const Options& options, int64_t now_ms) const;
  };

  static Claim ClaimOf(const Envelope& envelope, const FoundingVeto& veto,
                       const Options& options, const HardState& state);
  // Returns the recent answer with the strongest claim; nullptr if none fits.
  const Answer* Best(const Options& options, int64_t now_ms) const;
  // Returns another ensemble that may be the machine's own rather than `best`.
  EnsembleId Competitor(const Answer& best, const Options& options,
                        int64_t now_ms) const;

  std::map<std::string, Answer> answers_;  // by address
  std::optional<int64_t> first_fit_ms_;
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_MEMBERSHIP_ENSEMBLE_CHOICE_H_
