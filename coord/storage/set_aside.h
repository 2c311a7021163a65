// SetAside: makes a damaged member's directory as good as an empty one.

#ifndef QUORATE_COORD_STORAGE_SET_ASIDE_H_
#define QUORATE_COORD_STORAGE_SET_ASIDE_H_

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "coord/runtime/file_system.h"

namespace quorate::storage {

inline constexpr absl::string_view kDamagedName = "damaged";
// Of the subdirectories with the data of earlier members.
inline constexpr absl::string_view kRemovedPrefix = "removed-";

// Whether this is the name of the hard state, or of a log or snapshot file.
// Other files, such as the marks of a move from ZooKeeper, concern the machine
// and are never set aside.
bool IsMemberData(absl::string_view name);

// Moves the member's data in `directory`, which must not be open, to its
// subdirectory kDamagedName. The data of an earlier call is deleted, so that a
// failing disk does not fill up. After a crash, the directory is as before, or
// counts as damaged, or as never used.
absl::Status SetDamagedFilesAside(FileSystem& files,
                                  absl::string_view directory);

}  // namespace quorate::storage

#endif  // QUORATE_COORD_STORAGE_SET_ASIDE_H_
