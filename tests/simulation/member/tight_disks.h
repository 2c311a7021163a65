// TightDisks: voters on small volumes feed a slow newcomer while clients write,
// backups run and machines crash.
//
// A seed draws the size of the volumes, the newcomer's speed and the faults. A
// crash must never look like damage (`recovery`). The other checks are:
//
//   bounded_log     A volume of the size that docs/limits.md asks for never
//                   fills.
//   keeps_files     The files of each running transfer and backup exist.
//   gives_up_files  Once those have ended, no full disk has a superseded file.
//   writes_resume   Then each voter takes a write. A volume is enlarged only if
//                   its needed files leave no room for the log or a snapshot.

#ifndef QUORATE_TESTS_SIMULATION_MEMBER_TIGHT_DISKS_H_
#define QUORATE_TESTS_SIMULATION_MEMBER_TIGHT_DISKS_H_

#include <cstdint>

#include "tests/simulation/member/violation.h"

namespace quorate::simulation {

// What a run does wrong on purpose, so that a check must fail.
enum class TightDisksSabotage : uint8_t {
  kNone,
  kSmallVolumes,   // volumes that should suffice have half the size
  kHiddenBackups,  // the members do not learn that a backup begins
  kEndlessBackups,
  kNoMoreRoom,  // no volume is enlarged
};

struct TightDisksResult {
  EnsembleViolations violations;
  bool has_filled = false;  // a voter's disk was full
  bool was_enlarged = false;
};

TightDisksResult RunTightDisks(
    uint64_t seed, TightDisksSabotage sabotage = TightDisksSabotage::kNone);

}  // namespace quorate::simulation

#endif  // QUORATE_TESTS_SIMULATION_MEMBER_TIGHT_DISKS_H_
