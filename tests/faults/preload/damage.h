// Damage to the files of a member that is stopped: what a disk does to data
// that lies there. `seed` chooses the file and the place.
//
// Each returns what was done, in a line for a report. Errors: NotFound: there
// is no such file with anything in it; else the system's, with the path.

#ifndef QUORATE_TESTS_FAULTS_PRELOAD_DAMAGE_H_
#define QUORATE_TESTS_FAULTS_PRELOAD_DAMAGE_H_

#include <cstdint>
#include <string>

#include "absl/status/statusor.h"

namespace quorate::faults {

// Which files of a member's directory, or the segments in that of a partition.
enum class Part : uint8_t { kLog, kSnapshots, kBrokerLog };

// Flips one to eight bits of one sector.
absl::StatusOr<std::string> FlipBits(const std::string& directory, Part part,
                                     uint64_t seed);
// Cuts one file short.
absl::StatusOr<std::string> CutShort(const std::string& directory, Part part,
                                     uint64_t seed);

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_PRELOAD_DAMAGE_H_
