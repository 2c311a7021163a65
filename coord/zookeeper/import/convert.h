// Turns a ZooKeeper server's database into Quorate's state.

#ifndef QUORATE_COORD_ZOOKEEPER_IMPORT_CONVERT_H_
#define QUORATE_COORD_ZOOKEEPER_IMPORT_CONVERT_H_

#include <cstdint>
#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "coord/tree/state_machine.h"
#include "coord/zookeeper/import/database.h"
#include "coord/zookeeper/import/report.h"

namespace quorate::zookeeper::importer {

// Returns the state at `zxid`, and adds counts and warnings to `report`.
// /zookeeper/config is left empty, and the usage of quotas is counted again.
// FailedPrecondition: Quorate cannot hold some znodes; the message names them.
// REQUIRES: no znode has a zxid above `zxid`.
absl::StatusOr<std::unique_ptr<tree::StateMachine>> Convert(
    Database database, Zxid zxid, const ProgressCallback& progress,
    Report& report, size_t max_data_bytes = tree::kFirstFormatDataBytes);

}  // namespace quorate::zookeeper::importer

#endif  // QUORATE_COORD_ZOOKEEPER_IMPORT_CONVERT_H_
