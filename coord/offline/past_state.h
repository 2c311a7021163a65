// Rebuilds an earlier state from a member's snapshots, log and history. The
// directory is only read, so it may be a copy or belong to a running member.

#ifndef QUORATE_COORD_OFFLINE_PAST_STATE_H_
#define QUORATE_COORD_OFFLINE_PAST_STATE_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "coord/base/zxid.h"
#include "coord/consensus/log/durable_state.h"
#include "coord/runtime/file_system.h"
#include "coord/storage/log_record.h"
#include "coord/tree/state_machine.h"
#include "coord/tree/txn/txn.h"

namespace quorate::replica {

// The first record to leave out: the first at or after `zxid`, or the first txn
// at or after `time_ms`. With neither, the whole log is applied.
struct Cutoff {
  std::optional<consensus::Zxid> zxid = std::nullopt;
  std::optional<int64_t> time_ms = std::nullopt;
};

// Where a cutoff lies, compared with what a directory holds.
enum class Reach : uint8_t {
  kWithin,
  kBeforeStart,
  kInGap,     // the member has no records of that time, or no snapshot for them
  kAfterEnd,  // the member may lack records before the cutoff
};

struct PastState {
  Reach reach = Reach::kWithin;
  // nullptr unless the cutoff is within reach. A time after the end gives the
  // newest state, because the ensemble may just have been idle.
  std::unique_ptr<tree::StateMachine> state;
  consensus::SnapshotMeta meta;  // of `state`, without the size
  // The records of `state` up to here are known to be committed. A later leader
  // may have replaced the others.
  consensus::Zxid committed;
  // The oldest state that the directory can give, and the time of the first txn
  // after it.
  consensus::Zxid oldest;
  std::optional<int64_t> oldest_time_ms;
  consensus::Zxid last;  // the end of the log
};

// The txn points into `record`. InvalidArgument if the record holds none.
absl::StatusOr<tree::Txn> TxnOf(const storage::LogRecord& record);

// Holds the records between the cutoff and the snapshot before it in memory.
// Damage after the cutoff is ignored; other errors are those of storage, or
// DataLoss if a txn cannot be applied.
absl::StatusOr<PastState> RebuildState(storage::FileSystem& files,
                                       absl::string_view directory,
                                       const Cutoff& cutoff);

// Returns the txns of the log and the history that `is_wanted` accepts, oldest
// first, without those that were truncated.
absl::StatusOr<std::vector<storage::LogRecord>> SelectTxns(
    storage::FileSystem& files, absl::string_view directory,
    absl::FunctionRef<bool(const tree::Txn&)> is_wanted);

}  // namespace quorate::replica

#endif  // QUORATE_COORD_OFFLINE_PAST_STATE_H_
