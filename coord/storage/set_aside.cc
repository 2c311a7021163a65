#include "coord/storage/set_aside.h"

#include <algorithm>
#include <memory>
#include <string>
#include <vector>

#include "coord/base/status_macros.h"
#include "coord/storage/file_names.h"
#include "coord/storage/history.h"

namespace quorate::storage {
namespace {

enum class MoveOrder { kHardState, kOther, kSnapshot, kSegment };

// Without the hard state, what is left never passes for a member's whole data.
// While a snapshot or segment is left, it does not pass for an empty directory.
MoveOrder MoveOrderOf(absl::string_view name) {
  if (name == kStateName) return MoveOrder::kHardState;
  if (ParseSegmentName(name)) return MoveOrder::kSegment;
  return ParseSnapshotName(name) || ParseReceivedName(name)
             ? MoveOrder::kSnapshot
             : MoveOrder::kOther;
}

absl::Status DeleteMemberData(FileSystem& files, const std::string& directory) {
  ASSIGN_OR_RETURN(const std::vector<std::string> names, files.List(directory));
  for (const std::string& name : names) {
    if (IsMemberData(name)) {
      RETURN_IF_ERROR(files.Remove(JoinPath(directory, name)));
    }
  }
  return files.SyncDirectory(directory);
}

}  // namespace

bool IsMemberData(absl::string_view name) {
  return MoveOrderOf(OriginalName(name)) != MoveOrder::kOther ||
         IsTemporaryName(name);
}

absl::Status SetDamagedFilesAside(FileSystem& files,
                                  absl::string_view directory) {
  ASSIGN_OR_RETURN(const std::unique_ptr<FileLock> lock,
                   files.Lock(JoinPath(directory, kLockName)));
  const std::string aside = JoinPath(directory, kDamagedName);
  RETURN_IF_ERROR(files.CreateDirectory(aside));
  RETURN_IF_ERROR(DeleteMemberData(files, aside));
  ASSIGN_OR_RETURN(std::vector<std::string> names, files.List(directory));
  std::ranges::stable_sort(names, {}, MoveOrderOf);
  for (const std::string& name : names) {
    if (!IsMemberData(name)) continue;
    RETURN_IF_ERROR(
        files.Rename(JoinPath(directory, name), JoinPath(aside, name)));
    RETURN_IF_ERROR(files.SyncDirectory(aside));
    RETURN_IF_ERROR(files.SyncDirectory(directory));
  }
  return absl::OkStatus();
}

}  // namespace quorate::storage
