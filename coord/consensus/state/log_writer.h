// LogWriter: changes a member's log and commit point. It keeps the epochs, the
// configurations and the disk in step with them.

#ifndef QUORATE_COORD_CONSENSUS_STATE_LOG_WRITER_H_
#define QUORATE_COORD_CONSENSUS_STATE_LOG_WRITER_H_

#include <optional>
#include <string>
#include <vector>

#include "coord/base/zxid.h"
#include "coord/consensus/log/durable_state.h"
#include "coord/consensus/log/record.h"
#include "coord/consensus/state/core_state.h"

namespace quorate::consensus {

// An UNSAFE member truncates even committed records, but not up to this zxid,
// because its snapshot holds them.
Zxid TruncationFloor(const CoreState& state);

class LogWriter {
 public:
  explicit LogWriter(CoreState& state)
      : state_(state), log_(state.mutable_log()) {}

  // Takes the records that were found on the disk. Returns what is wrong, if
  // they contradict each other, the snapshot or the hard state.
  std::optional<std::string> Recover(std::vector<Record> records);

  // A configuration takes effect here, before it is committed (rule 10).
  void Append(Record record);
  // REQUIRES: zxid >= commit(), unless the member is UNSAFE.
  void TruncateAfter(Zxid zxid);
  // The chunks that were stored replace the log and the state.
  void InstallSnapshot(const SnapshotMeta& meta);

  // Raises the commit point to `zxid`, if that is higher.
  void Commit(Zxid zxid);
  // Puts the newly committed records into the output.
  void HandOutCommitted();
  // Puts the commit point into the output's hard state.
  void StoreCommit();
  // The same, but at most once in an election timeout.
  void StoreCommitIfDue();

 private:
  void NoteEpoch(const Record& record);
  void RollBack();
  void ReportConfiguration(EventKind kind, Zxid zxid);

  CoreState& state_;
  LogState& log_;
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_STATE_LOG_WRITER_H_
