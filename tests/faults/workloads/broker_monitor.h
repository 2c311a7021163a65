// What an operator's monitoring asks the brokers, past all faulty links.

#ifndef QUORATE_TESTS_FAULTS_WORKLOADS_BROKER_MONITOR_H_
#define QUORATE_TESTS_FAULTS_WORKLOADS_BROKER_MONITOR_H_

#include <string>
#include <vector>

#include "tests/faults/checkers/controllers.h"
#include "tests/faults/checkers/in_sync.h"
#include "tests/faults/site/site.h"

namespace quorate::faults {

// Reads the metrics of each running broker. One that does not answer is left
// out.
ControllerPoll PollControllers(const Site& site, int client);

// Returns each partition of the topic as each broker describes it.
std::vector<InSyncSet> PollInSyncSets(const Site& site,
                                      const std::string& topic);

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_WORKLOADS_BROKER_MONITOR_H_
