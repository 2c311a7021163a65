// What an operator's monitoring asks the brokers, past all faulty links.

#ifndef QUORATE_TESTS_FAULTS_WORKLOADS_BROKER_MONITOR_H_
#define QUORATE_TESTS_FAULTS_WORKLOADS_BROKER_MONITOR_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tests/faults/checkers/controllers.h"
#include "tests/faults/checkers/in_sync.h"
#include "tests/faults/links/node.h"
#include "tests/faults/site/site.h"

namespace quorate::faults {

// What a broker's metrics say about controllers.
struct BrokerMetrics {
  bool is_controller = false;
  // The controller that sent the broker's newest image.
  int64_t controller_epoch = 0;
  int64_t controller_id = 0;
  // Commands of deposed controllers, since the process started.
  int64_t refused_commands = 0;
};

// Returns nothing if the broker does not answer.
std::optional<BrokerMetrics> ReadBrokerMetrics(const Site& site, Node broker);

// Reads the metrics of each running broker. One that does not answer is left
// out.
ControllerPoll PollControllers(const Site& site, int client);

// Returns each partition of the topic as each broker describes it.
std::vector<InSyncSet> PollInSyncSets(const Site& site,
                                      const std::string& topic);

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_WORKLOADS_BROKER_MONITOR_H_
