// Tries what a caller without a login or a certificate can do, first with
// ZooKeeper and then with the member that is to replace it.

#ifndef QUORATE_TOOLS_ZOOKEEPER_STRANGERS_H_
#define QUORATE_TOOLS_ZOOKEEPER_STRANGERS_H_

#include "tools/zookeeper/plan.h"

namespace quorate::tools::zk {

// `trial` has the ports of the running member. Adds findings to `plan`.
void CompareStrangers(const Plan& trial, Plan& plan);

}  // namespace quorate::tools::zk

#endif  // QUORATE_TOOLS_ZOOKEEPER_STRANGERS_H_
