// History: log segments and snapshots that compaction has given up, kept under
// other names so that an operator can go back in time (offline/past_state.h).
// A member reads them only for a follower (log_cursor.h). FORMAT.md has the
// names.

#ifndef QUORATE_COORD_STORAGE_HISTORY_H_
#define QUORATE_COORD_STORAGE_HISTORY_H_

#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "coord/runtime/file_system.h"
#include "coord/storage/spare_segment.h"

namespace quorate::storage {

struct HistoryLimits {
  int64_t keep_ms = 0;  // 0: no history is kept
  uint64_t max_bytes = uint64_t{1} << 30;
  int64_t (*wall_ms)() = nullptr;  // the clock; needed if a history is kept
};

// Returns the history name of a file that is given up at `wall_ms`.
std::string HistoryName(absl::string_view name, int64_t wall_ms);

// Returns the name that a history file had before; any other name as it is.
absl::string_view OriginalName(absl::string_view name);

// Returns the segments among `names`, with those of the history, in log order.
std::vector<std::string> SegmentsWithHistory(std::vector<std::string> names);

// Returns the name of the oldest segment of the log or the history whose number
// is at least `number`. A running member renames and removes these files, so a
// reader asks for each just before it opens it.
absl::StatusOr<std::optional<std::string>> FindSegment(
    FileSystem& files, absl::string_view directory, uint64_t number);

// The history files of a running member. An operator may delete them at any
// time. Thread-safe.
class History {
 public:
  // `files` must outlive it.
  History(FileSystem& files, absl::string_view directory,
          const HistoryLimits& limits)
      : files_(files), directory_(directory), limits_(limits) {}

  bool is_kept() const { return limits_.keep_ms > 0; }
  int64_t NowMs() const { return is_kept() ? limits_.wall_ms() : 0; }

  // Renames a file of the directory into the history, durably. Files that are
  // given up together have the same `wall_ms`.
  absl::Status Add(const std::string& path, int64_t wall_ms);

  // Removes files until the rest are within the limits, and take no more space
  // than is still free: first large snapshots in the middle, then the oldest
  // files. The newest snapshot and the log after it never go for their age
  // alone. `spare` may keep a segment's file for reuse.
  absl::Status Trim(SpareSegment& spare);

  // For a full disk: removes the older half, and returns false if there was
  // nothing to remove.
  bool Shrink();

 private:
  // With mutex_ held.
  absl::Status ListOnce();
  absl::Status RemoveOldest(SpareSegment* spare);
  std::string OldestNameToKeep() const;

  FileSystem& files_;
  const std::string directory_;
  const HistoryLimits limits_;
  std::mutex mutex_;
  // The others are guarded by mutex_.
  bool is_listed_ = false;
  std::map<std::string, uint64_t> sizes_;  // by name, which sorts by time
  uint64_t bytes_ = 0;
};

}  // namespace quorate::storage

#endif  // QUORATE_COORD_STORAGE_HISTORY_H_
