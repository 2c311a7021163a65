// JobLocks: keeps the workers of a group from running one message at once.
//
// Each message has a lock on one byte of an empty file beside the database.
// A forked child shares the locks until it calls exec, so a guard can keep them
// after its worker is killed. Errors have the kind LocalFile. Not thread-safe.

#ifndef QUORATE_TOOLS_WORKER_JOB_LOCKS_H_
#define QUORATE_TOOLS_WORKER_JOB_LOCKS_H_

#include <cstdint>
#include <memory>
#include <string>

#include "absl/status/statusor.h"

namespace quorate::tools {

class JobLocks {
 public:
  static absl::StatusOr<std::unique_ptr<JobLocks>> Open(
      const std::string& database, const std::string& group);
  JobLocks(const JobLocks&) = delete;
  JobLocks& operator=(const JobLocks&) = delete;
  ~JobLocks();

  // Returns false if another worker holds the lock.
  absl::StatusOr<bool> TryLock(const std::string& message_id);
  void UnlockAll();
  bool IsAnyHeldElsewhere() const;

 private:
  JobLocks(int fd, int64_t first_byte) : fd_(fd), first_byte_(first_byte) {}

  const int fd_;
  const int64_t first_byte_;  // of the group's range
};

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_WORKER_JOB_LOCKS_H_
