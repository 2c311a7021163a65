// SnapshotManager: decides when this member takes a snapshot, which snapshots
// and log segments it keeps, and follows the loading of a snapshot that
// replaces its state.

#ifndef QUORATE_COORD_REPLICA_SNAPSHOTS_SNAPSHOT_MANAGER_H_
#define QUORATE_COORD_REPLICA_SNAPSHOTS_SNAPSHOT_MANAGER_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <vector>

#include "absl/status/status.h"
#include "coord/base/zxid.h"
#include "coord/consensus/core.h"
#include "coord/replica/options.h"
#include "coord/replica/output.h"
#include "coord/replica/replica.h"
#include "coord/replica/snapshots/snapshotter.h"
#include "coord/tree/state_machine.h"

namespace quorate::replica {

class SnapshotManager {
 public:
  // The references must outlive the manager. Disk work is added to `jobs`.
  SnapshotManager(const Options& options, consensus::Core& core,
                  std::vector<Job>& jobs, Counters& counters);

  // --- The member's own snapshots.

  void CountApplied(uint64_t log_bytes) { applied_bytes_ += log_bytes; }
  // Begins a snapshot if enough has been applied, or a follower needs one.
  void TakeIfDue(tree::StateMachine& state, int64_t now_ms);
  // Returns FailedPrecondition if no snapshot can begin now.
  absl::Status Take(tree::StateMachine& state);
  void MakePiece();
  void PieceWritten();
  void Published(consensus::Zxid zxid, uint64_t size_bytes);
  void Failed(const absl::Status& status, int64_t now_ms);
  const absl::Status& last_failure() const { return last_failure_; }

  // Superseded files usually go with the next snapshot, which a full disk may
  // have no room for. So while the log or the last snapshot lacks room, this
  // gives them up as soon as no transfer or download needs them.
  void MakeRoomIfNeeded(bool is_log_full, int64_t now_ms);

  // Keeps a snapshot on the disk while an operator downloads it.
  void BeginSave(consensus::Zxid snapshot);
  void EndSave(consensus::Zxid snapshot);

  // --- Snapshots that replace the state.

  // While this is true, nothing may be applied or answered.
  bool IsInstalling() const { return install_.has_value(); }
  // The snapshot at `zxid` is loaded once the write `batch` is durable.
  void BeginInstall(uint64_t batch, consensus::Zxid zxid, int64_t now_ms);
  // Goes back to the newest snapshot; see consensus::Output::roll_back. Returns
  // false if there is none to load.
  bool BeginRollBack(int64_t now_ms);
  void Written(uint64_t batch);
  // A load has ended. Returns the zxid that its state must have, or nothing if
  // that state is no longer wanted.
  std::optional<consensus::Zxid> Loaded();
  void FinishInstall();
  // The state was replaced, so the next snapshot is due later.
  void ResetApplied() { applied_bytes_ = 0; }

  void Stop();

 private:
  struct Install {
    consensus::Zxid zxid;
    uint64_t batch = 0;  // that installs it; 0: it is durable
    size_t loads = 0;    // LoadSnapshot jobs that have not ended
  };

  void AbandonOwn(int64_t now_ms);
  void PauseIfReplacementIsLost(int64_t now_ms);
  // Returns the job that gives up older snapshots and the log up to `last`,
  // except for what transfers and downloads need.
  Compact CompactionUpTo(consensus::Zxid last) const;
  void GiveUpSuperseded(consensus::Zxid newest);

  const Options& options_;
  consensus::Core& core_;
  std::vector<Job>& jobs_;
  Counters& counters_;
  bool stopped_ = false;
  Snapshotter snapshotter_;
  // The newest snapshot that is known to be on the disk. The core learns of a
  // received one before that.
  consensus::Zxid stored_;
  std::multiset<consensus::Zxid> saves_;  // the downloads that are kept
  consensus::Zxid replacement_;           // was taken because one was lost
  bool snapshot_lacks_room_ = false;
  Compact made_room_;              // the last job of MakeRoomIfNeeded()
  uint64_t applied_bytes_ = 0;     // of log, since the last snapshot
  uint64_t snapshot_bytes_ = 0;    // the same, when the current one began
  int64_t snapshot_after_ms_ = 0;  // the earliest time after a failure
  absl::Status last_failure_;
  std::optional<Install> install_;
};

}  // namespace quorate::replica

#endif  // QUORATE_COORD_REPLICA_SNAPSHOTS_SNAPSHOT_MANAGER_H_
