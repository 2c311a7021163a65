// ControlBlock: the memory that Control shares with libfaulty.so in the process
// under test. Zero everywhere: no fault.
//
// Only the runner writes it, but for `loaded`, `struck` and the counts of what
// is still to fail. Plain atomics of a file mapped by both: whoever dies leaves
// nothing locked.

#ifndef QUORATE_TESTS_FAULTS_PRELOAD_CONTROL_BLOCK_H_
#define QUORATE_TESTS_FAULTS_PRELOAD_CONTROL_BLOCK_H_

#include <atomic>
#include <cstdint>

namespace quorate::faults {

// Of the environment of a process that runs with libfaulty.so.
inline constexpr char kControlVariable[] = "QUORATE_FAULTY_CONTROL";
inline constexpr char kDirectoryVariable[] = "QUORATE_FAULTY_DIRECTORY";
inline constexpr char kSourceVariable[] = "QUORATE_FAULTY_SOURCE";

// What an operation does before it is carried out.
struct Failure {
  static constexpr int64_t kEvery = -1;

  std::atomic<int64_t> remaining;  // fail so many more; kEvery
  std::atomic<int64_t> error;      // an errno
};

// The wall clock shows the true time + offset + drift since `since`.
struct ClockError {
  std::atomic<int64_t> offset_ns;
  std::atomic<int64_t> drift_ppb;  // nanoseconds gained in a second
  std::atomic<int64_t> since_ns;   // of CLOCK_MONOTONIC
};

// How often each fault has struck.
struct StruckCounts {
  std::atomic<uint64_t> syncs_delayed;
  std::atomic<uint64_t> syncs_failed;
  std::atomic<uint64_t> writes_failed;
  std::atomic<uint64_t> refused_for_space;
};

struct ControlBlock {
  static constexpr uint64_t kMagic = 0x3130'5954'4c55'4146;  // "FAULTY01"

  std::atomic<uint64_t> magic;  // kMagic once all else is there
  std::atomic<int64_t> sync_delay_us;
  Failure syncs;
  Failure writes;
  std::atomic<int64_t> disk_full;  // 0 or 1

  // clocks[clock_version % 2] holds; the other one is written before the
  // version grows. So a reader that finds the same version twice has read one
  // clock, and waits for nobody.
  std::atomic<uint64_t> clock_version;
  ClockError clocks[2];

  StruckCounts struck;
  std::atomic<int64_t> loaded;  // The library sets this to 1.
};

static_assert(std::atomic<int64_t>::is_always_lock_free);

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_PRELOAD_CONTROL_BLOCK_H_
