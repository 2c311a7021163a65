// LifeCycleMemory: what the classes of life_cycle/ remember beyond a role.
// Nothing of it is durable, and election and replication do not read it.

#ifndef QUORATE_COORD_CONSENSUS_STATE_LIFE_CYCLE_MEMORY_H_
#define QUORATE_COORD_CONSENSUS_STATE_LIFE_CYCLE_MEMORY_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "coord/base/ids.h"
#include "coord/consensus/state/conflicts.h"

namespace quorate::consensus {

// What the member of an ensemble at one address has told an empty machine.
struct EnsembleAnswer {
  // How strongly an ensemble claims the machine, in ascending order.
  enum class Claim : uint8_t { kNone, kFitsList, kHasAddress, kExpectsIt };

  EnsembleId ensemble;
  Claim claim = Claim::kNone;
  std::vector<EnsembleId> replaced = {};
  int64_t heard_ms = 0;
  // A founder acts on this answer once it has chosen the ensemble.
  bool leads_to_join = false;
};

struct LifeCycleMemory {
  Conflicts conflicts;

  // For EnsembleChoice.
  std::map<std::string, EnsembleAnswer> answers;  // by address
  std::optional<int64_t> first_fit_ms;

  // For Placement.
  std::string reached_address;  // a listed address that leads to this process
  std::optional<int64_t> original_heard_ms;
  int64_t probe_address_at_ms = 0;

  int64_t ask_for_rivals_at_ms = 0;  // for SuccessorCheck
  size_t next_address = 0;           // for NextAddress()
  bool others_lack_quorum = false;   // see Core::ReportOthersLackQuorum()
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_STATE_LIFE_CYCLE_MEMORY_H_
