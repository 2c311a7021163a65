// StoredLog: reads a part of a member's log and history, one record at a time.
// The member may be running. Not thread-safe.

#ifndef QUORATE_COORD_OFFLINE_STORED_LOG_H_
#define QUORATE_COORD_OFFLINE_STORED_LOG_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "coord/base/zxid.h"
#include "coord/runtime/file_system.h"
#include "coord/storage/log_record.h"

namespace quorate::replica {

// The zxids of records that follow each other without a gap. Its size depends
// only on the number of epochs.
class ZxidRun {
 public:
  // `base` is the record before the first one.
  explicit ZxidRun(consensus::Zxid base) : ranges_{{base, base}} {}

  consensus::Zxid base() const { return ranges_.begin()->first; }
  consensus::Zxid last() const { return ranges_.rbegin()->second; }
  // Also true for the base.
  bool Holds(consensus::Zxid zxid) const;

  // REQUIRES: zxid > last().
  void Append(consensus::Zxid zxid);
  void TruncateAfter(consensus::Zxid zxid);

 private:
  std::map<consensus::Zxid, consensus::Zxid> ranges_;  // from first to last
};

struct LogScan {
  // Oldest first. A new run begins after a snapshot from the leader, and after
  // a history file that is missing or damaged.
  std::vector<ZxidRun> runs;
  absl::Status status;  // an error has ended the scan early
};

class StoredLog {
 public:
  // Returns false to end the scan. It also sees records that are truncated
  // later.
  using Visitor = absl::FunctionRef<bool(const storage::LogRecord&)>;

  struct Snapshot {
    std::string path;  // empty for the state before the first record
    bool is_history = false;
  };

  // Reads only the segments' headers. DataLoss if there is no segment. `files`
  // must outlive the result.
  static absl::StatusOr<StoredLog> Open(storage::FileSystem& files,
                                        absl::string_view directory);

  const std::map<consensus::Zxid, Snapshot>& snapshots() const {
    return snapshots_;
  }
  // By number, each with the last record before it.
  const std::map<uint64_t, consensus::Zxid>& segments() const {
    return segments_;
  }
  // Returns the segment in which the records after `zxid` begin.
  uint64_t SegmentAfter(consensus::Zxid zxid) const;

  // Reads the segments with the numbers from `first` to `last`.
  LogScan Scan(uint64_t first, Visitor visit, uint64_t last = UINT64_MAX) const;

 private:
  StoredLog(storage::FileSystem& files, absl::string_view directory)
      : files_(&files), directory_(directory) {}

  storage::FileSystem* files_;
  std::string directory_;
  std::map<uint64_t, consensus::Zxid> segments_;
  std::map<consensus::Zxid, Snapshot> snapshots_;
};

// Whether the error says that a file's content is lost, as by a bad sector.
bool IsFileDamage(const absl::Status& status);

}  // namespace quorate::replica

#endif  // QUORATE_COORD_OFFLINE_STORED_LOG_H_
