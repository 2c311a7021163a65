#include "coord/tree/txn/restored_counters.h"

#include <algorithm>
#include <cstdint>

#include "coord/tree/stat.h"
#include "coord/tree/txn/request.h"

namespace quorate::tree {
namespace {

// A negative counter has wrapped around, so it is ahead of the positive ones.
int32_t LaterCounter(int32_t present, int32_t saved) {
  return present < 0 && saved >= 0 ? present : std::max(present, saved);
}

}  // namespace

Counters InitialCounters(const Counters& saved) {
  // No client could expect this version, as it means "any".
  return {saved.version == kAnyVersion ? 0 : saved.version, saved.aversion,
          saved.creations};
}

Counters RaisedCounters(const Counters& present, const Counters& saved) {
  return {saved.version == kAnyVersion
              ? present.version
              : LaterCounter(present.version, saved.version),
          LaterCounter(present.aversion, saved.aversion),
          LaterCounter(present.creations, saved.creations)};
}

bool NeedsSuperUser(const Counters& restored, const Counters& present) {
  const auto fits = [&](int32_t Counters::* counter, int32_t min, int32_t max) {
    return restored.*counter == present.*counter ||
           (restored.*counter >= min && restored.*counter <= max);
  };
  // An import starts one below the ACL's version if it sets the ACL later.
  return !fits(&Counters::version, 0, kMaxRestoredVersion) ||
         !fits(&Counters::aversion, -1, kMaxRestoredVersion) ||
         !fits(&Counters::creations, 0, kMaxRestoredSequence);
}

}  // namespace quorate::tree
