// Steps of the servers that the fault tests switch off, one at a time, to show
// that their checkers would notice. coord/consensus/guard.h does the same for
// the simulator.
//
// In the real programs On() is the constant true and costs nothing. A file that
// calls it is listed as GUARDED in its BUILD file, and tests/faults/broken
// compiles it a second time with QUORATE_PLANTED_BUGS.

#ifndef QUORATE_COORD_BASE_SERVER_GUARD_H_
#define QUORATE_COORD_BASE_SERVER_GUARD_H_

namespace quorate {

enum class ServerGuard {
  kConfirmReads,
  kSyncLog,
  kReplayMissedEvents,
  kNotifyOfData,
  kDeduplicateWrites,
  kCheckVersionInMulti,
  kShowCurrentStat,
  kDeleteEphemerals,
  kJointConfiguration,
  // In the broker.
  kAwaitReplicas,
  kDeduplicateBatches,
};

#ifdef QUORATE_PLANTED_BUGS
inline namespace planted_bugs {
bool On(ServerGuard guard);
}  // namespace planted_bugs
#else
constexpr bool On(ServerGuard) { return true; }
#endif

}  // namespace quorate

#endif  // QUORATE_COORD_BASE_SERVER_GUARD_H_
