// Replaces a small file atomically, by way of a temporary one.

#ifndef QUORATE_BROKER_LOG_REPLACE_FILE_H_
#define QUORATE_BROKER_LOG_REPLACE_FILE_H_

#include <string>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "coord/runtime/file_system.h"

namespace quorate::broker {

// Writes and syncs `path`.tmp, and renames it to `path`. It starts again if
// somebody deletes the temporary file meanwhile. The caller syncs the
// directory. Errors are those of storage_error.h, and leave no temporary file.
// Only one call at a time may write a path.
absl::Status ReplaceFile(storage::FileSystem& files, const std::string& path,
                         absl::string_view content);

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_LOG_REPLACE_FILE_H_
