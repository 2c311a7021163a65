// Steps that make the brokers' failover safe. The fault tests switch them off,
// one at a time, exactly like those of coord/base/server_guard.h.

#ifndef QUORATE_BROKER_IMAGE_FAILOVER_GUARD_H_
#define QUORATE_BROKER_IMAGE_FAILOVER_GUARD_H_

namespace quorate::broker {

enum class FailoverGuard {
  kCheckElectionWinner,
  kRefuseOldControllers,
  kElectOnlyEligibleReplicas,
  kTruncateByLeaderEpoch,
};

#ifdef QUORATE_PLANTED_BUGS
inline namespace planted_bugs {
bool On(FailoverGuard guard);
}  // namespace planted_bugs
#else
constexpr bool On(FailoverGuard /*guard*/) { return true; }
#endif

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_IMAGE_FAILOVER_GUARD_H_
