// What the four-letter words report, in the forms of ZooKeeper's AdminServer
// and of its Prometheus exporter. A value that a member does not measure is
// left out.

#ifndef QUORATE_COORD_ZOOKEEPER_MONITORING_H_
#define QUORATE_COORD_ZOOKEEPER_MONITORING_H_

#include <optional>
#include <string>
#include <vector>

#include "coord/runtime/json.h"
#include "coord/zookeeper/port.h"

namespace quorate::zookeeper {

struct AdminCommand {
  // `summaries` is nullopt if the member does not run or does not answer.
  std::string Answer(const std::optional<Summaries>& summaries) const;

  std::vector<std::string> names;  // the main one first
  std::string word;                // for Port::Describe()
  Json (*describe)(const Summaries&) = nullptr;
};

// All but "ruok", which needs no ZooKeeper port.
std::vector<AdminCommand> AdminCommands();

// Takes the summaries for "mntr", and returns Prometheus's text format.
std::string RenderMetrics(const Summaries& summaries);

}  // namespace quorate::zookeeper

#endif  // QUORATE_COORD_ZOOKEEPER_MONITORING_H_
