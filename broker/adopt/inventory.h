// Inventory: a summary of a stopped broker's logs, from which an adoption works
// out which replica of each partition is the most complete.

#ifndef QUORATE_BROKER_ADOPT_INVENTORY_H_
#define QUORATE_BROKER_ADOPT_INVENTORY_H_

#include <cstdint>
#include <map>
#include <string>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "coord/runtime/file_system.h"

namespace quorate::broker {

struct LogSummary {
  uint64_t topic_id = 0;  // 0: unknown
  // False: the log is damaged or missing, and the other fields are unset.
  bool is_whole = false;
  int64_t high_watermark = 0;
  int64_t end_offset = 0;
  // Leader epochs by their first offset, starting with the epoch of the last
  // record below the high watermark.
  std::map<int64_t, int32_t> epochs = {};

  bool operator==(const LogSummary&) const = default;
};

struct Inventory {
  std::string directory_id = {};
  uint64_t max_producer_id = 0;
  std::map<std::string, LogSummary> logs = {};  // by LogName()

  bool operator==(const Inventory&) const = default;
};

// Recovers and reads all logs, as a start of the broker would. The caller must
// hold the directory's lock.
absl::StatusOr<Inventory> TakeInventory(storage::FileSystem& files,
                                        const std::string& broker_directory,
                                        const std::string& directory_id);

std::string FormatInventory(const Inventory& inventory);
// DataLoss: `text` is not what FormatInventory() writes.
absl::StatusOr<Inventory> ParseInventory(absl::string_view text);

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_ADOPT_INVENTORY_H_
