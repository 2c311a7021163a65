// Moves the data directory of a stopped member or broker to another disk.
//
// A plain copy is refused at startup, because the copy and the original could
// both run under one identity. A move hands the identity over instead: at no
// time can both directories be started. FORMAT.md in coord/storage lists the
// steps.

#ifndef QUORATE_COORD_OFFLINE_MOVE_H_
#define QUORATE_COORD_OFFLINE_MOVE_H_

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "coord/runtime/file_system.h"

namespace quorate::storage {

// The file that says to whom a directory belongs and where it was written.
struct IdentityFile {
  std::string name;
  // Tells this directory from all others. Part of a file name; has no hyphen.
  std::string owner;
  // Returns its content for another directory and file.
  std::function<std::string(FileIdentity directory, FileIdentity file)> encode;
};

// Fails if `directory` is not a member's, or is a copy.
absl::StatusOr<IdentityFile> ReadMemberIdentity(FileSystem& files,
                                                const std::string& directory);

struct MovePlan {
  std::string source;
  std::string target;  // missing, empty, or left by an earlier attempt
  uint64_t random_bits = 0;
  // Fails unless the directory is an original.
  std::function<absl::StatusOr<IdentityFile>(FileSystem&, const std::string&)>
      read_identity = ReadMemberIdentity;
  // The relative paths of the subdirectories with data, parents first; nullptr
  // if there are none.
  std::function<absl::StatusOr<std::vector<std::string>>(const std::string&)>
      list_subdirectories = nullptr;
};

// After an error or a crash, calling it again completes the move. Returns
// kLocked if either directory is in use, FailedPrecondition if the target holds
// other files or the source was moved elsewhere, or an error of the system.
absl::Status MoveDirectory(FileSystem& files, const MovePlan& plan);

}  // namespace quorate::storage

#endif  // QUORATE_COORD_OFFLINE_MOVE_H_
