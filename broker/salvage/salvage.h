// Salvage: copies the records of a stored log into a spool, as dead letters.
//
// It takes every whole batch, also above the high watermark, because the stored
// one may lag behind what was acknowledged.

#ifndef QUORATE_BROKER_SALVAGE_SALVAGE_H_
#define QUORATE_BROKER_SALVAGE_SALVAGE_H_

#include <cstdint>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/dlq/spool.h"
#include "broker/log/stored_log.h"
#include "coord/runtime/file_system.h"

namespace quorate::broker {

struct SalvagedLog {
  LogExtent extent = {};
  int64_t records = 0;       // read, and now in the spool
  int64_t added = 0;         // of those, the ones that the spool lacked
  int64_t replayed = 0;      // of the others, the ones that it has already sent
  int64_t next_offset = 0;   // the first that was not read
  absl::Status damage = {};  // OK if the whole log was read
  std::vector<OffsetRange> missing = {};
};

// Holds only a few megabytes in memory, and calls `on_progress` whenever it has
// stored them. Errors are those of the spool; the log's are in the result.
absl::StatusOr<SalvagedLog> SalvageLog(
    storage::FileSystem& files, const StoredLog& log, SpoolDlq& spool,
    absl::FunctionRef<void(const SalvagedLog&)> on_progress);

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_SALVAGE_SALVAGE_H_
