// The snapshot with which an ensemble begins if it has data from elsewhere:
// from a restore, a rescue or ZooKeeper.
//
// Every later member receives this snapshot or a newer one, so the state in it
// may differ from what the earlier log led to. Blocks; errors are those of
// storage.

#ifndef QUORATE_COORD_REPLICA_FIRST_SNAPSHOT_H_
#define QUORATE_COORD_REPLICA_FIRST_SNAPSHOT_H_

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "coord/consensus/log/durable_state.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/storage/member_storage.h"
#include "coord/tree/state_machine.h"

namespace quorate::replica {

// Keeps every client from resuming its session, whose writes may be gone. The
// sessions stay open and expire as usual. Their ephemerals thus last for a
// whole timeout, during which a client that is cut off may still count on its
// lock.
void RevokeSessions(tree::StateMachine& state);

// Stores `state` durably as a snapshot that takes the place of the log.
absl::StatusOr<consensus::SnapshotMeta> InstallFirstSnapshot(
    storage::MemberStorage& storage, tree::StateMachine& state,
    consensus::ConfigurationPtr configuration);

// Completes a rescue whose hard state is stored. The log of `rescued` ends with
// the rescue's record, and `state` is at its snapshot. Afterwards both are at
// the new snapshot. DataLoss: the log does not fit the state.
absl::Status StoreRescue(storage::MemberStorage& storage,
                         consensus::DurableState& rescued,
                         tree::StateMachine& state);

}  // namespace quorate::replica

#endif  // QUORATE_COORD_REPLICA_FIRST_SNAPSHOT_H_
