// Control: the runner's hand on one process that runs with libfaulty.so, which
// makes its disk, its wall clock and its source address as faulty as told here.
//
//   auto control = Control::Make(dir + "/3.control");
//   StartCoordd(3, (*control)->Environment({.library = ".../libfaulty.so",
//                                           .directory = dir + "/3",
//                                           .source_address = "127.0.1.3"}));
//   (*control)->SetSyncDelay(absl::Milliseconds(80));
//   ...
//   (*control)->Heal();
//
// Each setter works at once, on a running process as on the next one started.
// Thread-safe, but for LoseUnsynced().

#ifndef QUORATE_TESTS_FAULTS_PRELOAD_CONTROL_H_
#define QUORATE_TESTS_FAULTS_PRELOAD_CONTROL_H_

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "tests/faults/preload/lose_unsynced.h"

namespace quorate::faults {

struct ControlBlock;

struct FaultyProcess {
  // The path of libfaulty.so. LD_PRELOAD splits it at spaces and colons.
  std::string library;
  // Faults of the disk strike files in it and below it; absolute. Need not
  // exist, but its parent must. On the file system of the control file.
  std::string directory;
  // Connections to a loopback address come from here, such as 127.0.1.3; empty:
  // as the system chooses.
  std::string source_address;
};

// How often each fault has struck since Make().
struct Struck {
  uint64_t syncs_delayed = 0;
  uint64_t syncs_failed = 0;
  uint64_t writes_failed = 0;
  uint64_t refused_for_space = 0;
};

class Control {
 public:
  static constexpr int64_t kEvery = -1;

  // Creates the file `path`, with no fault on, in place of one that is there.
  // The library keeps its notes beside it, in files whose names begin so.
  // Errors: the system's, with the path.
  static absl::StatusOr<std::unique_ptr<Control>> Make(std::string path);
  ~Control();
  Control(const Control&) = delete;
  Control& operator=(const Control&) = delete;

  // "NAME=value", to be added to the environment of a process that is started.
  // One process at a time uses a control.
  std::vector<std::string> Environment(const FaultyProcess& process) const;

  // Whether a process has used the library since Make() or ForgetLoad(). The
  // loader only prints a warning if it cannot load a library.
  bool IsLoaded() const;
  void ForgetLoad();

  // --- The disk -------------------------------------------------------------

  // Each sync takes so much longer; zero: none.
  void SetSyncDelay(absl::Duration delay);
  // The next `count` syncs (writes) fail with `error`, an errno such as EIO;
  // kEvery: all; 0: none. A sync that fails so has made nothing durable.
  void FailSyncs(int error, int64_t count = kEvery);
  void FailWrites(int error, int64_t count = kEvery);
  // Whatever would take more room fails with ENOSPC, and none is free.
  void SetDiskFull(bool is_full);

  // --- The wall clock -------------------------------------------------------

  // Sets it this far from the true time (negative: behind), in one jump.
  void SetClockOffset(absl::Duration offset);
  // From now on it gains so much in every second (negative: loses). The
  // monotonic clock stays true.
  void SetClockDrift(absl::Duration per_second);

  // Ends every fault above; the clock jumps back to the true time.
  void Heal();

  Struck struck() const;

  // --- Loss of power --------------------------------------------------------

  // Makes a kill -9 a loss of power: what was not synced is lost, as a disk may
  // lose it, also if another process has started since. `seed` decides for each
  // sector that was written and each name that was changed; if it is divisible
  // by four, all are lost. Directories that were made stay.
  // REQUIRES: the process has ended, and no other uses its directory.
  absl::StatusOr<Loss> LoseUnsynced(uint64_t seed);

 private:
  Control(std::string path, ControlBlock* block);

  void SetClock(int64_t offset_ns, int64_t drift_ppb);

  const std::string path_;
  ControlBlock* const block_;  // mapped, ours
};

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_PRELOAD_CONTROL_H_
