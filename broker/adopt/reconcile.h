// Reconcile: brings a topic's metadata in line with logs that may be newer.
//
// After a rescue or restore the stored ISR proves nothing, and the logs may
// hold later leader epochs, moved replicas and whole topics that the metadata
// lacks. So the logs decide. Pure.

#ifndef QUORATE_BROKER_ADOPT_RECONCILE_H_
#define QUORATE_BROKER_ADOPT_RECONCILE_H_

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "broker/adopt/inventory.h"
#include "broker/image/cluster_image.h"

namespace quorate::broker {

using Inventories = std::map<BrokerId, Inventory>;

struct ReconciledTopic {
  // No partition has a leader yet. The topic id is the one in the logs.
  TopicState topic = {};
  // The metadata lacked the topic, or had an earlier one of the same name.
  bool is_new = false;
  std::vector<std::string> warnings = {};  // for the operator
};

// Returns every topic that is in `stored` or has logs, by name. A partition's
// ISR is its most complete replicas, and its leader epoch is above all others.
std::map<std::string, ReconciledTopic> Reconcile(
    const std::map<std::string, TopicState>& stored,
    const Inventories& inventories);

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_ADOPT_RECONCILE_H_
