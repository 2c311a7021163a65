#include "coord/consensus/state/disk_health.h"

#include <algorithm>

namespace quorate::consensus {
namespace {

constexpr int64_t kDiskProbeMs = 2'000;
// On a disk that is only slow, a write waits for at most this many syncs.
constexpr int64_t kMostSyncsPerWrite = 6;
// No slow disk explains a wait of this many times Options::disk_stall_ms.
constexpr int64_t kMostStallsPerWrite = 10;

int64_t LongestWaitMs(const CoreState& state) {
  return state.now_ms() -
         state.outbox().persists().oldest_ms().value_or(state.now_ms());
}

}  // namespace

bool IsDiskStalled(const CoreState& state) {
  return LongestWaitMs(state) > state.options().disk_stall_ms;
}

bool IsDiskHung(const CoreState& state) {
  return IsDiskStalled(state) &&
         LongestWaitMs(state) >
             std::min(kMostSyncsPerWrite * state.fsync_ms(),
                      kMostStallsPerWrite * state.options().disk_stall_ms);
}

// The driver cannot report a sync that never ends.
int64_t FsyncMs(const CoreState& state) {
  if (!IsDiskStalled(state)) return state.fsync_ms();
  return std::max(state.fsync_ms(), LongestWaitMs(state));
}

// Only a write measures a disk. In a quiet ensemble, rule 12 would judge a
// learner by an old reading, and rule 15 would count on a voter whose disk
// hangs. The write promises nothing, so no message waits for it.
void ProbeDisk(CoreState& state) {
  Outbox& outbox = state.outbox();
  if (state.leader().IsNone() || outbox.persists().oldest_ms().has_value() ||
      state.now_ms() - outbox.last_write_ms() < kDiskProbeMs) {
    return;
  }
  const bool is_only_voter =
      state.MayCampaign() && state.Effective().voters().size() == 1;
  if (!is_only_voter ||
      state.fsync_ms() > state.configuration().limits().max_fsync_ms) {
    outbox.next().hard_state = state.hard_state();
  }
}

}  // namespace quorate::consensus
