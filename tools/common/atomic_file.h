// Small files of the tool: read whole, written whole or not at all.

#ifndef QUORATE_TOOLS_COMMON_ATOMIC_FILE_H_
#define QUORATE_TOOLS_COMMON_ATOMIC_FILE_H_

#include <cstddef>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "tools/common/fd.h"

namespace quorate::tools {

// The whole file; "-" is standard input. Local: it cannot be read, or has more
// than `max_bytes`.
absl::StatusOr<std::string> ReadFile(const std::string& path, size_t max_bytes);

// The same for a text file, decoded as by DecodeText(). Usage: it is in UTF-16.
absl::StatusOr<std::string> ReadText(const std::string& path, size_t max_bytes);

bool FileExists(const std::string& path);

// Who may open a file that is created.
enum class FileAccess {
  kPrivate,  // mode 0600
  // Mode 0644. Root gives it to the owner of the file that it replaces, or else
  // to the owner of the folder, so that a service can go on using it.
  kShared,
};

// Writes under a temporary name beside it, syncs, renames, syncs the directory:
// whoever reads `path` sees the old or the new content. Local: it failed, and
// the old file stands; or `path` leads to a device, a pipe or a socket, or is a
// link to a standard stream of this process, none of which may be replaced.
absl::Status WriteFileAtomically(const std::string& path,
                                 absl::string_view content,
                                 FileAccess access = FileAccess::kPrivate);

// Whether WriteFileAtomically() can be expected to work, for those who have
// something to write only after long work. Changes nothing. Local: why not.
absl::Status CheckCanWrite(const std::string& path);

// Returns a Usage error if `path`, which a command would create, is "-". Users
// expect that to mean standard output. `argument` is its name, such as "--out".
absl::Status CheckNotDash(absl::string_view argument, absl::string_view path);

// Creates a directory and its parents. Returns a Local error on failure.
absl::Status MakeDirectories(const std::string& path);

// Makes the names in `directory` durable. Local: it failed.
absl::Status SyncDirectory(const std::string& directory);

// "a/b" for "a/b/c"; "." for "c".
std::string DirectoryOf(const std::string& path);

// Held as long as it lives, by one process at a time. Movable.
class LockFile {
 public:
  // Makes the file if need be and waits for whoever holds it. Local: it cannot
  // be made.
  static absl::StatusOr<LockFile> Lock(
      const std::string& path, FileAccess access = FileAccess::kPrivate);
  static bool IsHeld(const std::string& path);

 private:
  Fd fd_;
};

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_COMMON_ATOMIC_FILE_H_
