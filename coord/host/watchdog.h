// Watchdog: checks twice a second what can change under a running member
// without causing an error: that its files are still in place, and its limit on
// open files. It passes both to the replica. It also logs what the replica has
// refused because of a limit and the znodes whose sequence is about to wrap,
// and returns unused memory to the system.

#ifndef QUORATE_COORD_HOST_WATCHDOG_H_
#define QUORATE_COORD_HOST_WATCHDOG_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>

#include "absl/status/statusor.h"
#include "coord/host/host.h"
#include "coord/host/unused_memory.h"
#include "coord/runtime/executor.h"
#include "coord/runtime/file_system.h"
#include "coord/runtime/logger.h"
#include "coord/runtime/rate_limiter.h"

namespace quorate::server {

// Returns how many sessions a process with this limit on open files may serve.
// The rest is for files, other members and operators.
size_t MaxSessions(uint64_t max_open_files);

class Watchdog {
 public:
  // `directory` is the member's, already opened. The references must outlive
  // this, and `host` must run no work once this is destroyed.
  Watchdog(storage::FileSystem& files, std::string directory,
           rpc::ReplicaHost& host, Logger& logger);

  void Stop() { thread_.Stop(); }

 private:
  void Check();
  absl::StatusOr<uint64_t> InodeOfState() const;
  // Errors that prove nothing, such as a lack of descriptors, count as false.
  bool AreFilesMissing() const;
  void WarnOfRefusals(uint64_t refused, size_t max_sessions);
  void WarnOfLimits(const replica::Refusals& refusals);
  void WarnOfHighSequences(const replica::Replica& replica);

  storage::FileSystem& files_;
  const std::string directory_;
  rpc::ReplicaHost& host_;
  Logger& logger_;
  const absl::StatusOr<uint64_t> state_inode_;
  bool were_missing_ = false;  // at the last check
  UnusedMemory unused_memory_;

  // Used on the replica's thread.
  uint64_t refusals_logged_ = 0;
  RateLimiter warnings_{/*period_us=*/10'000'000};
  struct LoggedLimit {
    uint64_t count = 0;
    int64_t quiet_until_ms = 0;
  };
  std::map<std::string, LoggedLimit> logged_limits_;
  RateLimiter sequence_warnings_{/*period_us=*/3'600'000'000};

  Executor thread_{1};  // last: it uses what is above
};

}  // namespace quorate::server

#endif  // QUORATE_COORD_HOST_WATCHDOG_H_
