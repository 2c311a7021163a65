// Pace: when writes that wait are sent on their way.
//
// Whatever a batch of writes holds, it costs every member a message, a sync and
// a turn of its threads. So a write waits for company while many are about:
// until half of those that were lately here at once, waiting or under way, wait
// together. Then two batches take turns, one under way while the other gathers.
// A write waits only while an earlier batch is in flight.

#ifndef QUORATE_COORD_REPLICA_WRITES_PACE_H_
#define QUORATE_COORD_REPLICA_WRITES_PACE_H_

#include <algorithm>
#include <cstddef>

namespace quorate::replica {

// More company saves next to nothing, and others have nothing to do meanwhile.
inline constexpr size_t kFullBatch = 250;

class Pace {
 public:
  // There are so many writes now.
  void Observe(size_t waiting, size_t under_way) {
    lately_ = std::max(lately_, waiting + under_way);
  }
  // What waited is on its way. Those that are about may become fewer.
  void Sent() { lately_ -= lately_ / 4; }

  bool IsBatch(size_t waiting, size_t under_way) const {
    return under_way == 0 || waiting >= std::min(kFullBatch, lately_ / 2);
  }

 private:
  size_t lately_ = 0;
};

}  // namespace quorate::replica

#endif  // QUORATE_COORD_REPLICA_WRITES_PACE_H_
