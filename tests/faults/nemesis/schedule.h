// Schedule: which faults happen when, as plain data that follows from a seed.
//
// Each fault has a lane, and two of one lane never overlap; so what one fault
// ends is never what another one has begun. Whom a fault hits is decided when
// it begins, by its own seed and by who leads then: so a replay makes the same
// choices among the same roles, not among the same numbers. Pure.

#ifndef QUORATE_TESTS_FAULTS_NEMESIS_SCHEDULE_H_
#define QUORATE_TESTS_FAULTS_NEMESIS_SCHEDULE_H_

#include <cstdint>
#include <string>
#include <vector>

namespace quorate::faults {

// What faults of one lane have in common.
enum class Lane {
  kLinks,
  kProcesses,  // also what is done to the disk of a stopped process
  kDisks,
  kClocks,
};

struct FaultKind {
  std::string name = {};  // "leader-alone"
  Lane lane = Lane::kLinks;
  // How long it lasts; what follows from it may last longer.
  int64_t min_ms = 1'000;
  int64_t max_ms = 8'000;
};

struct ScheduledFault {
  std::string fault = {};
  int64_t begin_ms = 0;  // since the round began
  int64_t end_ms = 0;
  uint64_t seed = 0;  // of all that it chooses
  // It is delayed until it can strike, and the round fails if it cannot.
  bool is_required = false;

  bool operator==(const ScheduledFault&) const = default;
};

// Faults from `quiet_ms` to `length_ms`, by their begin: at most two at a time,
// with pauses in between in which the system recovers. No kind comes twice
// before each has come once. Empty if there are no kinds.
//
// If the kinds `are_named` by the user, they first begin in the given order,
// are required, and last their full time, even beyond `length_ms`.
std::vector<ScheduledFault> MakeSchedule(const std::vector<FaultKind>& kinds,
                                         uint64_t seed, int64_t quiet_ms,
                                         int64_t length_ms,
                                         bool are_named = false);

// "12.3 s to 15.0 s  leader-alone", a line each.
std::string Describe(const std::vector<ScheduledFault>& schedule);

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_NEMESIS_SCHEDULE_H_
