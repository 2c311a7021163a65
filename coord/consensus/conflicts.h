// Conflicts: what a member remembers of other ensembles, other histories and
// copies of itself. Nothing of it is durable.

#ifndef QUORATE_COORD_CONSENSUS_CONFLICTS_H_
#define QUORATE_COORD_CONSENSUS_CONFLICTS_H_

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "coord/base/ids.h"
#include "coord/base/zxid.h"
#include "coord/consensus/membership/ensemble_age.h"
#include "coord/consensus/message.h"

namespace quorate::consensus {

struct Conflicts {
  // A claim to have a quorum; see Standing.
  struct Claim {
    EnsembleId ensemble;
    std::pair<Epoch, int64_t> heartbeat;
    int64_t heard_ms = 0;
  };
  std::map<std::string, Claim> claims;  // the first recent one of each address

  // A leader whose history lacks what this member has committed.
  struct Leadership {
    MemberKey leader;
    Epoch epoch = 0;
    uint64_t stamp = 0;
    bool operator==(const Leadership&) const = default;
  };
  std::optional<Leadership> distrusted;

  // The related ensemble that was last heard and had not stopped.
  struct Rival {
    EnsembleId ensemble;
    std::string address;
    int64_t heard_ms = 0;
  };
  std::optional<Rival> rival;

  EnsembleAge age;
  // This founder has confirmed its manifest, perhaps before it was restarted.
  bool has_confirmed = false;
  // A founder of this member's ensemble has proved that this other ensemble was
  // serving at the founding.
  EnsembleId proven_senior;
  // An ensemble that this one was meant to replace has been seen to serve for
  // about as long or longer. No later restart of that one makes it give way.
  bool is_outlasted = false;

  // The newest sign of each kind of conflict.
  struct Sighting {
    std::string what;
    int64_t at_ms = 0;
  };
  std::map<Conflict, Sighting> sightings;

  // For placement.h.
  std::string reached_address;  // a listed address that leads to this process
  std::optional<int64_t> original_heard_ms;
  int64_t probe_at_ms = 0;

  // For successor_check.h.
  int64_t ask_flags_at_ms = 0;
  std::set<std::string> unrelated_addresses;  // which are not asked again
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_CONFLICTS_H_
