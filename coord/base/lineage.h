// Lineage: the ids that one machine has in turn.
//
// A member that has lost its disk needs a new id, but its flags and its
// certificate still name the first one. The new id therefore ends in the same
// seven digits, and both are valid for every id that does.

#ifndef QUORATE_COORD_BASE_LINEAGE_H_
#define QUORATE_COORD_BASE_LINEAGE_H_

#include <cstdint>

#include "coord/base/ids.h"

namespace quorate {

inline constexpr uint64_t kLineages = 10'000'000;

inline bool IsSameLineage(MemberId a, MemberId b) {
  return a.value % kLineages == b.value % kLineages;
}

// Returns another id of the same lineage. Admission refuses the rare one that
// was used before, and the member then draws again.
inline MemberId SuccessorId(MemberId id, uint64_t random_bits) {
  const uint64_t next =
      (1 + random_bits % 999) * kLineages + id.value % kLineages;
  return {next == id.value ? next + kLineages : next};
}

}  // namespace quorate

#endif  // QUORATE_COORD_BASE_LINEAGE_H_
