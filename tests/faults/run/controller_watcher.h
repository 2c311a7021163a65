// ControllerWatcher: keeps reading the metrics of all brokers, to learn which
// is the controller and which refuse commands. It has a thread of its own, and
// bypasses all links. Thread-safe.

#ifndef QUORATE_TESTS_FAULTS_RUN_CONTROLLER_WATCHER_H_
#define QUORATE_TESTS_FAULTS_RUN_CONTROLLER_WATCHER_H_

#include <mutex>
#include <vector>

#include "tests/faults/checkers/call.h"
#include "tests/faults/report/facts.h"
#include "tests/faults/run/controller_history.h"
#include "tests/faults/site/site.h"
#include "tests/faults/workloads/clients.h"

namespace quorate::faults {

class ControllerWatcher {
 public:
  // `site` must outlive it. Times count from `began`.
  ControllerWatcher(const Site& site, Micros began);

  // See ControllerHistory.
  std::vector<Reign> TakePeriods();
  std::vector<Refusal> TakeRefusals();

 private:
  void Poll();

  const Site& site_;
  const Micros began_;
  std::mutex mutex_;
  ControllerHistory history_;
  Clients thread_;
};

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_RUN_CONTROLLER_WATCHER_H_
