// Election: becoming controller, by one multi.

#ifndef QUORATE_BROKER_CONTROLLER_ELECTION_H_
#define QUORATE_BROKER_CONTROLLER_ELECTION_H_

#include <cstdint>
#include <functional>
#include <optional>

#include "absl/status/statusor.h"
#include "broker/controller/leadership.h"
#include "broker/image/cluster_image.h"
#include "coord/client/session.h"

namespace quorate::broker {

// Stands for election. Nothing: another broker is controller, or has just
// become it. Blocks; to be called again when /broker/controller is deleted.
//
// Also finds out that this very session has won before, its answer lost. What
// an earlier session of this broker has left is replaced. REQUIRES: broker `id`
// is registered by `session`.
//
// A controller that has reported itself as isolated (kIsolatedPath) is replaced
// if `reaches_majority` returns true. It is called only in that case.
//
// The new epoch is also above `obeyed_epoch`, the newest that this broker has
// obeyed. Otherwise the brokers would refuse the winner after a user has
// lowered /broker/controller_epoch.
//
// FailedPrecondition: there is no controller epoch; never taken for zero, for
// such an ensemble is not the one that this cluster belongs to. DataLoss: a
// znode is not as it was written. Others: of the session; ask again.
absl::StatusOr<std::optional<Leadership>> Elect(
    client::Session& session, BrokerId id,
    const std::function<bool()>& reaches_majority = nullptr,
    int64_t obeyed_epoch = 0);

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_CONTROLLER_ELECTION_H_
