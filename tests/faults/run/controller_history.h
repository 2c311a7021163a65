// ControllerHistory: turns samples of the brokers' metrics into the periods in
// which each was the controller, and the commands that each refused. Not
// thread-safe.

#ifndef QUORATE_TESTS_FAULTS_RUN_CONTROLLER_HISTORY_H_
#define QUORATE_TESTS_FAULTS_RUN_CONTROLLER_HISTORY_H_

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "tests/faults/report/facts.h"
#include "tests/faults/workloads/broker_monitor.h"

namespace quorate::faults {

class ControllerHistory {
 public:
  void Add(int broker, const BrokerMetrics& metrics, int64_t now_ms);

  // Returns the periods since the last call, in the order of their beginnings.
  // They may overlap. Those that have not ended continue into the next call.
  std::vector<Reign> TakePeriods();
  // Returns the refusals since the last call, in the order of time.
  std::vector<Refusal> TakeRefusals();

 private:
  struct Broker {
    std::optional<Reign> period;  // while it is the controller
    // Whether the period's epoch comes from an image that it sent itself.
    bool is_epoch_known = false;
    int64_t refused_commands = 0;
  };

  std::map<int, Broker> brokers_;
  std::vector<Reign> ended_;
  std::vector<Refusal> refusals_;
};

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_RUN_CONTROLLER_HISTORY_H_
