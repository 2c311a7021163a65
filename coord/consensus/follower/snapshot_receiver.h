// SnapshotReceiver: the follower's side of a snapshot transfer.

#ifndef QUORATE_COORD_CONSENSUS_FOLLOWER_SNAPSHOT_RECEIVER_H_
#define QUORATE_COORD_CONSENSUS_FOLLOWER_SNAPSHOT_RECEIVER_H_

#include <cstdint>
#include <optional>

#include "coord/consensus/state/core_state.h"
#include "coord/consensus/state/message.h"
#include "coord/consensus/state/roles.h"

namespace quorate::consensus {

class SnapshotReceiver {
 public:
  SnapshotReceiver(CoreState& state, Follower& follower)
      : state_(state), follower_(follower) {}

  // Takes a chunk from the follower's leader, and acknowledges it.
  void OnChunk(const SnapshotChunk& chunk);

 private:
  // Returns the offset to ask for next, or nothing if the chunk is malformed.
  std::optional<uint64_t> Take(const SnapshotChunk& chunk);
  // Returns false if the chunk is malformed.
  bool Store(const SnapshotChunk& chunk);

  CoreState& state_;
  Follower& follower_;
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_FOLLOWER_SNAPSHOT_RECEIVER_H_
