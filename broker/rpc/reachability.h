// Finds out which of the other brokers this one can reach.

#ifndef QUORATE_BROKER_RPC_REACHABILITY_H_
#define QUORATE_BROKER_RPC_REACHABILITY_H_

#include <cstddef>
#include <map>

#include "broker/image/cluster_image.h"
#include "coord/runtime/tls/gatekeeper.h"

namespace quorate::broker {

// Asks all of `brokers` at once, and returns how many answer within a second.
size_t CountReachable(const Gatekeeper& gatekeeper,
                      const std::map<BrokerId, BrokerInfo>& brokers);

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_RPC_REACHABILITY_H_
