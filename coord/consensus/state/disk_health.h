// The health of a member's own disk, judged by how long its writes wait.

#ifndef QUORATE_COORD_CONSENSUS_STATE_DISK_HEALTH_H_
#define QUORATE_COORD_CONSENSUS_STATE_DISK_HEALTH_H_

#include <cstdint>

#include "coord/consensus/state/core_state.h"

namespace quorate::consensus {

// A write has waited for longer than Options::disk_stall_ms.
bool IsDiskStalled(const CoreState& state);
// It has also waited far longer than this disk's recent syncs took.
bool IsDiskHung(const CoreState& state);
// Returns CoreState::fsync_ms(), or the time for which a stalled disk has kept
// a write waiting.
int64_t FsyncMs(const CoreState& state);

// Gives a disk that has been idle for a while something to write.
void ProbeDisk(CoreState& state);

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_STATE_DISK_HEALTH_H_
