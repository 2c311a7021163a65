// StoredLog: the files of a partition's log that no broker has open, either in
// a broker's directory or set aside. FORMAT.md describes both.
//
// Only MoveLogAside() changes a file. Errors are those of storage_error.h.

#ifndef QUORATE_BROKER_LOG_STORED_LOG_H_
#define QUORATE_BROKER_LOG_STORED_LOG_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "broker/record/record_batch.h"
#include "coord/runtime/file_system.h"

namespace quorate::broker {

struct StoredLog {
  std::string topic = {};
  int32_t partition = 0;
  std::string folder = {};  // holds the segments
  std::string checkpoint_path = {};
};

// The log's place in the `log_directory` of a broker; see LogDirectory().
StoredLog LogInDirectory(absl::string_view log_directory,
                         const std::string& topic, int32_t partition);
// All logs that a broker's directory on the real disk has or should have,
// without those that were set aside.
absl::StatusOr<std::vector<StoredLog>> FindBrokerLogs(
    storage::FileSystem& files, const std::string& broker_directory);
// NotFound: `folder` is not a log that was set aside.
absl::StatusOr<StoredLog> FindSetAsideLog(storage::FileSystem& files,
                                          const std::string& folder);
// The parent of the folders that were set aside.
std::string SetAsideDirectory(absl::string_view log_directory);

struct LogExtent {
  int64_t start_offset = 0;
  int64_t end_offset = -1;  // a lower bound; -1 without the checkpoint
  uint64_t size_bytes = 0;  // of the segments
};

// Reads no records. A missing folder counts as an empty one, and a segment that
// cannot be opened as one byte.
absl::StatusOr<LogExtent> MeasureLog(storage::FileSystem& files,
                                     const StoredLog& log);

// Moves a log, damaged or not, to the new `folder` in SetAsideDirectory().
// After an error or a crash, all its records are in one of the two places.
absl::Status MoveLogAside(storage::FileSystem& files,
                          absl::string_view log_directory, const StoredLog& log,
                          const std::string& folder);

using BatchVisitor =
    absl::FunctionRef<absl::Status(const BatchHeader&, absl::string_view)>;

struct OffsetRange {
  int64_t first = 0;
  int64_t last = 0;
};

// Calls `visit` with each verified batch in order, also after damage, and adds
// the offsets that it could not read to `missing`. Returns the first error of
// `visit`, which ends the reading, or else the first damage. A torn tail is no
// damage, but a lost checkpoint is.
absl::Status ReadStoredLog(storage::FileSystem& files, const StoredLog& log,
                           BatchVisitor visit,
                           std::vector<OffsetRange>& missing);

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_LOG_STORED_LOG_H_
