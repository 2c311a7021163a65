// LogCursor: reads committed records back from the log and the history of a
// running member, for a follower that has missed them.
//
// Not thread-safe, but the member may write and compact its log meanwhile.

#ifndef QUORATE_COORD_STORAGE_LOG_CURSOR_H_
#define QUORATE_COORD_STORAGE_LOG_CURSOR_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "coord/base/zxid.h"
#include "coord/runtime/file_system.h"
#include "coord/storage/log_format.h"
#include "coord/storage/log_reader.h"
#include "coord/storage/log_record.h"

namespace quorate::storage {

struct LogRange {
  consensus::Zxid after;
  consensus::Zxid last;
  // The log durably reaches this record, and nothing is truncated after it has.
  consensus::Zxid settled;
  uint64_t max_bytes = 0;
};

class LogCursor {
 public:
  // Reads the whole range once, to find what was truncated. NotFound if the
  // disk does not hold all of it, ResourceExhausted if it exceeds `max_bytes`,
  // or an error of LogReader. `files` must outlive the cursor.
  static absl::StatusOr<LogCursor> Open(FileSystem& files,
                                        absl::string_view directory,
                                        const LogRange& range);

  // The last record that was read, or the range's `after`.
  consensus::Zxid position() const { return position_; }
  bool IsAtEnd() const { return position_ >= last_; }

  // Returns the next records, until they have `bytes`. NotFound if the range's
  // `after` is not in the log. REQUIRES: !IsAtEnd(), and no earlier error.
  absl::StatusOr<std::vector<LogRecord>> Read(uint64_t bytes);

 private:
  // The entries of consecutive segments.
  class Entries {
   public:
    Entries(FileSystem& files, absl::string_view directory,
            std::deque<std::string> segments)
        : files_(files),
          directory_(directory),
          segments_(std::move(segments)) {}

    // NotFound at the end of the log.
    absl::StatusOr<LogEntry> Next();
    uint64_t count() const { return count_; }  // of those returned

   private:
    absl::Status OpenNextSegment();

    FileSystem& files_;
    std::string directory_;
    std::deque<std::string> segments_;  // not opened yet
    std::optional<LogReader> reader_;
    std::vector<LogEntry> frame_;
    size_t taken_ = 0;  // of frame_
    uint64_t count_ = 0;
  };

  // The entry with this number has removed the earlier records above `kept`.
  struct Truncation {
    uint64_t entry = 0;
    consensus::Zxid kept;
  };

  LogCursor(Entries entries, consensus::Zxid preceding, const LogRange& range)
      : entries_(std::move(entries)),
        previous_(preceding),
        position_(range.after),
        last_(range.last) {}

  absl::Status FindTruncations(Entries entries, const LogRange& range);
  bool IsTruncatedLater(consensus::Zxid zxid) const;

  Entries entries_;
  std::vector<Truncation> truncations_;
  consensus::Zxid previous_;  // the last record of the log before `entries_`
  consensus::Zxid position_;
  consensus::Zxid last_;
};

}  // namespace quorate::storage

#endif  // QUORATE_COORD_STORAGE_LOG_CURSOR_H_
