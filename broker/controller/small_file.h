// SmallFile: a file of a few hundred bytes, replaced whole or not at all.

#ifndef QUORATE_BROKER_CONTROLLER_SMALL_FILE_H_
#define QUORATE_BROKER_CONTROLLER_SMALL_FILE_H_

#include <cstddef>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "coord/runtime/file_system.h"

namespace quorate::broker {

inline constexpr size_t kMaxSmallFileBytes = 4096;

// Nothing: there is no such file. DataLoss: longer than kMaxSmallFileBytes.
absl::StatusOr<std::optional<std::string>> ReadSmallFile(
    storage::FileSystem& files, absl::string_view directory,
    absl::string_view name);

// Durable when it returns OK; after an error the file is as it was or as it was
// to be. kDiskFull: as it was. One caller at a time for each name.
absl::Status WriteSmallFile(storage::FileSystem& files,
                            absl::string_view directory, absl::string_view name,
                            absl::string_view text);

// The same on a disk without room for another file: over the text that is
// there, with zeros behind if that was longer. REQUIRES: neither is longer than
// a sector.
absl::Status OverwriteSmallFile(storage::FileSystem& files,
                                absl::string_view directory,
                                absl::string_view name, std::string text);

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_CONTROLLER_SMALL_FILE_H_
