// The counters that a znode gets when it is restored, and who may restore them.
// The leader enforces these rules, and the tools use them to warn beforehand.
// Pure functions.

#ifndef QUORATE_COORD_TREE_TXN_RESTORED_COUNTERS_H_
#define QUORATE_COORD_TREE_TXN_RESTORED_COUNTERS_H_

#include <cstdint>

#include "coord/tree/stat.h"

namespace quorate::tree {

// A restored counter leaves room for many more writes before it wraps around. A
// cversion is up to twice the sequence.
inline constexpr int32_t kMaxRestoredVersion = 2'000'000'000;
inline constexpr int32_t kMaxRestoredSequence = 1'000'000'000;

// Returns the counters of a znode that is created with the `saved` ones.
Counters InitialCounters(const Counters& saved);

// Returns the counters of an existing znode that is given the `saved` ones.
// They only rise, so that no version or sequential name is used twice.
Counters RaisedCounters(const Counters& present, const Counters& saved);

// `present` are the counters that the write would leave without a restoration.
bool NeedsSuperUser(const Counters& restored, const Counters& present);

}  // namespace quorate::tree

#endif  // QUORATE_COORD_TREE_TXN_RESTORED_COUNTERS_H_
