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

// It is in the subdirectory while files are being moved there.
constexpr absl::string_view kUnfinishedName = "unfinished";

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

// Deletes what `aside` holds, unless that is the first part of the same data,
// whose move a crash has interrupted. The hard state is the first file to move.
absl::Status PrepareSubdirectory(FileSystem& files, const std::string& aside,
                                 bool has_hard_state) {
  RETURN_IF_ERROR(files.CreateDirectory(aside));
  ASSIGN_OR_RETURN(const std::vector<std::string> names, files.List(aside));
  if (!has_hard_state && std::ranges::count(names, kUnfinishedName) > 0)
    return files.SyncDirectory(aside);
  for (const std::string& name : names) {
    if (IsMemberData(name) || name == kUnfinishedName) {
      RETURN_IF_ERROR(files.Remove(JoinPath(aside, name)));
    }
  }
  RETURN_IF_ERROR(files.SyncDirectory(aside));
  RETURN_IF_ERROR(
      files.Open(JoinPath(aside, kUnfinishedName), OpenMode::kCreate).status());
  return files.SyncDirectory(aside);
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
  ASSIGN_OR_RETURN(std::vector<std::string> names, files.List(directory));
  RETURN_IF_ERROR(PrepareSubdirectory(
      files, aside, std::ranges::count(names, kStateName) > 0));
  std::ranges::stable_sort(names, {}, MoveOrderOf);
  for (const std::string& name : names) {
    if (!IsMemberData(name)) continue;
    RETURN_IF_ERROR(
        files.Rename(JoinPath(directory, name), JoinPath(aside, name)));
    RETURN_IF_ERROR(files.SyncDirectory(aside));
    RETURN_IF_ERROR(files.SyncDirectory(directory));
  }
  RETURN_IF_ERROR(files.Remove(JoinPath(aside, kUnfinishedName)));
  return files.SyncDirectory(aside);
}

}  // namespace quorate::storage
