// What is forgotten of the log, and when a snapshot has to stand in for it.

#ifndef QUORATE_COORD_CONSENSUS_STATE_COMPACTION_H_
#define QUORATE_COORD_CONSENSUS_STATE_COMPACTION_H_

#include <set>

#include "coord/base/zxid.h"
#include "coord/consensus/log/durable_state.h"
#include "coord/consensus/state/core_state.h"

namespace quorate::consensus {

// A follower waits for a snapshot, and there is none fit for it: the driver
// takes one now.
bool NeedsSnapshot(const CoreState& state);
// Returns the snapshots that are being sent. The driver keeps their files.
std::set<Zxid> SnapshotsInUse(const CoreState& state);
// Whether a follower is catching up from the log on this member's disk, or has
// just received its snapshot and may be about to. One that is dead or stuck
// does not count.
bool IsOldLogInUse(const CoreState& state);

class Compactor {
 public:
  explicit Compactor(CoreState& state)
      : state_(state), log_(state.mutable_log()) {}

  // See the functions of Core with these names.
  void SnapshotTaken(const SnapshotMeta& meta);
  void SnapshotLost(Zxid zxid);

  // Bounds the log in memory.
  void TrimLog();

 private:
  void CompactLog(Zxid limit);
  void ForgetLog(Zxid zxid);

  CoreState& state_;
  LogState& log_;
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_STATE_COMPACTION_H_
