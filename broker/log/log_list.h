// LogList: the logs that a broker's directory should contain.
//
// Without it, a log whose files were removed would look like a new partition,
// and the broker would lead it as an empty one. FORMAT.md describes the file.

#ifndef QUORATE_BROKER_LOG_LOG_LIST_H_
#define QUORATE_BROKER_LOG_LOG_LIST_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "coord/runtime/file_system.h"

namespace quorate::broker {

inline constexpr char kLogListFile[] = "logs";

// The topic id of each log, by the log's name.
using LogList = std::map<std::string, uint64_t>;

// The name of a partition's log, "TOPIC-PARTITION".
std::string LogName(absl::string_view topic, int32_t partition);
// Returns the topic and the partition, or nothing if `name` is not a log's.
std::optional<std::pair<std::string, int32_t>> ParseLogName(
    absl::string_view name);

// The subdirectory of a broker's directory that holds the logs.
std::string LogDirectory(absl::string_view broker_directory);

// Returns the listed logs and all others that exist. The latter have topic id
// 0. If a log's checkpoint can be read, its topic id is the one that counts.
absl::StatusOr<LogList> ReadLogList(storage::FileSystem& files,
                                    absl::string_view broker_directory);
// Replaces the list atomically and durably.
absl::Status WriteLogList(storage::FileSystem& files,
                          absl::string_view broker_directory,
                          const LogList& logs);

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_LOG_LOG_LIST_H_
