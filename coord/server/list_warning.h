// Tells an operator who has edited the list of founders, as one does with
// ZooKeeper's list of servers, that the edit has no effect (rule 6).

#ifndef QUORATE_COORD_SERVER_LIST_WARNING_H_
#define QUORATE_COORD_SERVER_LIST_WARNING_H_

#include <string>

#include "coord/consensus/membership/configuration.h"
#include "coord/consensus/state/options.h"

namespace quorate::server {

// Returns the commands that would make the voters and limits those of
// `manifest`; empty if they are.
std::string DescribeListDifference(const consensus::Manifest& manifest,
                                   const consensus::Configuration& members);

}  // namespace quorate::server

#endif  // QUORATE_COORD_SERVER_LIST_WARNING_H_
