#include "coord/replica/successor.h"

#include <algorithm>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "coord/base/status_macros.h"
#include "coord/replica/recovery.h"
#include "coord/storage/file_names.h"
#include "coord/storage/hard_state_file.h"
#include "coord/storage/set_aside.h"

namespace quorate::replica {
namespace {

using storage::JoinPath;

bool IsSegment(const std::string& name) {
  return storage::ParseSegmentName(name).has_value();
}

std::string RemovedPath(absl::string_view directory, MemberKey member) {
  return JoinPath(
      directory, absl::StrCat(storage::kRemovedPrefix, ToString(member.id), "-",
                              ToString(member.incarnation)));
}

// Moves the file to the directory `aside`, or deletes it if that is empty.
absl::Status ClearAway(storage::FileSystem& files, absl::string_view directory,
                       absl::string_view name, const std::string& aside) {
  const std::string path = JoinPath(directory, name);
  if (aside.empty()) {
    RETURN_IF_ERROR(files.Remove(path));
  } else {
    RETURN_IF_ERROR(files.Rename(path, JoinPath(aside, name)));
    RETURN_IF_ERROR(files.SyncDirectory(aside));
  }
  return files.SyncDirectory(directory);
}

absl::StatusOr<std::string> Vacate(storage::FileSystem& files,
                                   absl::string_view directory) {
  ASSIGN_OR_RETURN(const std::unique_ptr<storage::FileLock> lock,
                   files.Lock(JoinPath(directory, storage::kLockName)));
  ASSIGN_OR_RETURN(const storage::HardStateSlot slot,
                   storage::ReadHardState(files, directory));
  std::string aside;
  if (!slot.state.ensemble.IsNone()) {
    aside = RemovedPath(directory, slot.member);
    RETURN_IF_ERROR(files.CreateDirectory(aside));
  }
  ASSIGN_OR_RETURN(const std::vector<std::string> names, files.List(directory));
  for (const std::string& name : names) {
    // An empty member has only a log; any other file is not ours to delete.
    if (name == storage::kStateName ||
        !(aside.empty() ? IsSegment(name) : storage::IsMemberData(name))) {
      continue;
    }
    RETURN_IF_ERROR(ClearAway(files, directory, name, aside));
  }
  // The hard state goes last, because it shows that the work must continue.
  RETURN_IF_ERROR(ClearAway(files, directory, storage::kStateName, aside));
  return aside;
}

}  // namespace

bool IsPartlyMoved(storage::FileSystem& files, absl::string_view directory,
                   MemberKey member) {
  const auto moved = files.List(RemovedPath(directory, member));
  return moved.ok() && std::ranges::any_of(*moved, IsSegment) &&
         std::ranges::count(*moved, storage::kStateName) == 0;
}

absl::StatusOr<std::string> FormatSuccessor(storage::FileSystem& files,
                                            absl::string_view directory,
                                            MemberKey successor,
                                            const storage::LogOptions& options,
                                            MemberId first_id) {
  ASSIGN_OR_RETURN(std::string aside, Vacate(files, directory));
  RETURN_IF_ERROR(FormatMember(files, directory, successor, options, first_id));
  return aside;
}

}  // namespace quorate::replica
