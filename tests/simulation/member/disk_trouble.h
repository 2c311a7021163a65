// DiskTrouble: slow and hung disks under an ensemble with steady clients.
//
// A seed draws the number of voters, which disks are affected, how slow they
// are, and for how long they hang. The checks are:
//
//   keeps_session  No client loses its session.
//   writes_resume  A write succeeds while a majority has working disks.
//   transfer       The voter that an operator names leads afterwards.
//   true_advice    Writes go on after a stop or removal that the leader
//   allowed.

#ifndef QUORATE_TESTS_SIMULATION_MEMBER_DISK_TROUBLE_H_
#define QUORATE_TESTS_SIMULATION_MEMBER_DISK_TROUBLE_H_

#include <cstdint>

#include "tests/simulation/member/violation.h"

namespace quorate::simulation {

enum class DiskTrouble : uint8_t {
  kSharedStall,   // the disks of a majority hang for up to a minute
  kSlowTransfer,  // an operator moves the leadership on slow disks
  kSlowFailover,  // the leader dies, and syncs take seconds
  kHungVoter,     // an operator stops or removes voters while a disk hangs
  kHungLeader,    // the leader's disk hangs while followers need old records
};

// With `sabotage`, the run does what its main check must notice: it stops the
// clients, ignores the operator or the leader's advice, or hangs all disks.
EnsembleViolations RunDiskTrouble(DiskTrouble trouble, uint64_t seed,
                                  bool sabotage);

}  // namespace quorate::simulation

#endif  // QUORATE_TESTS_SIMULATION_MEMBER_DISK_TROUBLE_H_
