// Keeps clients from evading the logins of the ZooKeeper port on other ports.

#ifndef QUORATE_COORD_SERVER_LOGIN_GUARD_H_
#define QUORATE_COORD_SERVER_LOGIN_GUARD_H_

#include "coord/consensus/state/core_state.h"
#include "coord/runtime/tls/gatekeeper.h"
#include "coord/server/settings.h"

namespace quorate::server {

// Call it before the metrics port is opened.
void GuardStatusPage(const Settings& settings, Gatekeeper& gatekeeper);

// Call it before the member's own port is opened.
// `flags` also has the seeds that the member has learnt of.
void GuardMemberPort(const Settings& settings, const consensus::Options& flags,
                     const consensus::CoreState& core, Gatekeeper& gatekeeper);

}  // namespace quorate::server

#endif  // QUORATE_COORD_SERVER_LOGIN_GUARD_H_
