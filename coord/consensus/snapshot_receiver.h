// SnapshotReceiver: the follower's side of a snapshot transfer.

#ifndef QUORATE_COORD_CONSENSUS_SNAPSHOT_RECEIVER_H_
#define QUORATE_COORD_CONSENSUS_SNAPSHOT_RECEIVER_H_

#include <cstdint>
#include <optional>

#include "coord/consensus/actions.h"
#include "coord/consensus/core.h"
#include "coord/consensus/message.h"
#include "coord/consensus/roles.h"

namespace quorate::consensus {

class SnapshotReceiver {
 public:
  SnapshotReceiver(const Core& core, CoreActions& actions, Follower& follower)
      : core_(core), actions_(actions), follower_(follower) {}

  // Takes a chunk from the follower's leader, and acknowledges it.
  void OnChunk(const SnapshotChunk& chunk);

 private:
  // Returns the offset to ask for next, or nothing if the chunk is malformed.
  std::optional<uint64_t> Take(const SnapshotChunk& chunk);
  // Returns false if the chunk is malformed.
  bool Store(const SnapshotChunk& chunk);

  const Core& core_;
  CoreActions& actions_;
  Follower& follower_;
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_SNAPSHOT_RECEIVER_H_
