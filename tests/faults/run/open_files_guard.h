// OpenFilesGuard: reports that this process is about to run out of file
// descriptors.
//
// Without descriptors the clients and the proxy fail, and the checkers would
// blame the servers. So the run must end before that, and without a verdict.

#ifndef QUORATE_TESTS_FAULTS_RUN_OPEN_FILES_GUARD_H_
#define QUORATE_TESTS_FAULTS_RUN_OPEN_FILES_GUARD_H_

#include <functional>

#include "absl/status/status.h"
#include "tests/faults/workloads/clients.h"

namespace quorate::faults {

class OpenFilesGuard {
 public:
  // Checks at once, and then on a thread of its own. Calls `on_shortage` with a
  // Local error each time that only a few descriptors are left.
  explicit OpenFilesGuard(
      const std::function<void(const absl::Status&)>& on_shortage);

 private:
  Clients thread_;
};

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_RUN_OPEN_FILES_GUARD_H_
