// Successor: gives a data directory to a new member, after its own member was
// removed or could not keep its id.

#ifndef QUORATE_COORD_REPLICA_SUCCESSOR_H_
#define QUORATE_COORD_REPLICA_SUCCESSOR_H_

#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "coord/base/ids.h"
#include "coord/runtime/file_system.h"
#include "coord/storage/write_ahead_log.h"

namespace quorate::replica {

// Whether FormatSuccessor() has moved some files of `member`, but not all.
bool IsPartlyMoved(storage::FileSystem& files, absl::string_view directory,
                   MemberKey member);

// Formats `directory`, which must not be open, for `successor`. The files of a
// member that belonged to an ensemble are first moved to a subdirectory, whose
// path is returned; otherwise the result is empty. After a crash, the directory
// has its old hard state, or none, or the new one.
absl::StatusOr<std::string> FormatSuccessor(storage::FileSystem& files,
                                            absl::string_view directory,
                                            MemberKey successor,
                                            const storage::LogOptions& options,
                                            MemberId first_id = {});

}  // namespace quorate::replica

#endif  // QUORATE_COORD_REPLICA_SUCCESSOR_H_
