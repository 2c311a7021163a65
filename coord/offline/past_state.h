// Rebuilds an earlier state from a member's snapshots, log and history. The
// directory is only read, so it may be a copy or belong to a running member.

#ifndef QUORATE_COORD_OFFLINE_PAST_STATE_H_
#define QUORATE_COORD_OFFLINE_PAST_STATE_H_

#include <cstdint>
#include <memory>
#include <optional>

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
  // No client has written to a znode of `state` after this record.
  consensus::Zxid last_write;
};

// The txn points into `record`. InvalidArgument if the record holds none.
absl::StatusOr<tree::Txn> TxnOf(const storage::LogRecord& record);

// Reads the log from the last snapshot before the cutoff, and needs the memory
// of one tree. Damage after the cutoff is ignored, and a damaged history file
// is a gap. Other errors are those of storage, or DataLoss if a txn cannot be
// applied.
absl::StatusOr<PastState> RebuildState(storage::FileSystem& files,
                                       absl::string_view directory,
                                       const Cutoff& cutoff);

struct TxnPosition {
  consensus::Zxid zxid;
  int64_t time_ms = 0;
};

// Searches the log and the history, from their end, for the newest txn that
// `is_wanted` accepts and that was not truncated.
absl::StatusOr<std::optional<TxnPosition>> FindLastTxn(
    storage::FileSystem& files, absl::string_view directory,
    absl::FunctionRef<bool(const tree::Txn&)> is_wanted);

// Receives a txn, and the tree to which it is about to be applied.
using TxnObserver = absl::FunctionRef<void(consensus::Zxid, const tree::Txn&,
                                           const tree::Tree&)>;

enum class Coverage : uint8_t { kComplete, kHasGaps };

// Shows `observe` the txns that `from` leaves out, up to `last` or the end of
// the log. After a gap, it continues at the next snapshot.
absl::StatusOr<Coverage> ReplayTxns(storage::FileSystem& files,
                                    absl::string_view directory,
                                    const Cutoff& from,
                                    std::optional<consensus::Zxid> last,
                                    TxnObserver observe);

}  // namespace quorate::replica

#endif  // QUORATE_COORD_OFFLINE_PAST_STATE_H_
