#include "coord/offline/move.h"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "coord/base/ids.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/file_system.h"
#include "coord/runtime/storage_error.h"
#include "coord/storage/file_names.h"
#include "coord/storage/hard_state_file.h"

namespace quorate::storage {
namespace {

using Names = std::vector<std::string>;

constexpr uint64_t kChunkBytes = 1 << 20;

absl::Status CopyAndVerify(FileSystem& files, const std::string& from,
                           const std::string& to) {
  ASSIGN_OR_RETURN(const auto source, files.Open(from, OpenMode::kRead));
  ASSIGN_OR_RETURN(const auto target, files.Open(to, OpenMode::kCreate));
  ASSIGN_OR_RETURN(const uint64_t size, source->Size());
  for (uint64_t at = 0; at < size; at += kChunkBytes) {
    const uint64_t length = std::min(kChunkBytes, size - at);
    ASSIGN_OR_RETURN(const auto chunk, ReadExactly(*source, from, at, length));
    RETURN_IF_ERROR(target->Write(at, chunk));
  }
  RETURN_IF_ERROR(target->SyncData());
  target->DropCache();
  for (uint64_t at = 0; at < size; at += kChunkBytes) {
    const uint64_t length = std::min(kChunkBytes, size - at);
    ASSIGN_OR_RETURN(const auto chunk, ReadExactly(*source, from, at, length));
    ASSIGN_OR_RETURN(const auto copied, ReadExactly(*target, to, at, length));
    if (chunk != copied) {
      return DamagedError(
          to, at, "the copy differs from the original; check the new disk");
    }
  }
  return absl::OkStatus();
}

// One attempt. It is known by a key, "OWNER-RANDOM-NAME", where NAME is that of
// the identity file. The key appears in the marker files of both directories,
// so a retired source can complete only the copy for which it was retired.
class Move {
 public:
  Move(FileSystem& files, const MovePlan& plan) : files_(files), plan_(plan) {}

  absl::Status Run();

 private:
  // Sets key_ if an earlier attempt has retired the source.
  absl::Status FindRetirement();
  absl::Status CopyAndRetire();
  absl::Status ClearTarget(const std::string& owner);
  absl::Status CopyFiles(const std::string& identity_name);
  absl::Status Finish();
  absl::Status WriteNote();
  bool HasNote() const;
  // "" and then "/data" and so on, to be appended to `directory`.
  absl::StatusOr<Names> LevelsOf(const std::string& directory) const;

  std::string PendingName() const { return absl::StrCat(kMovingPrefix, key_); }
  std::string RetiredPath() const {
    return JoinPath(plan_.source, absl::StrCat(kMovedPrefix, key_));
  }
  std::string IdentityName() const { return key_.substr(key_.rfind('-') + 1); }
  std::string Note() const {
    return absl::StrCat("This directory was moved to ", plan_.target, "\n");
  }

  FileSystem& files_;
  const MovePlan& plan_;
  std::string key_;
};

absl::Status Move::Run() {
  // Locking creates a file, so first see that the source is a data directory.
  RETURN_IF_ERROR(FindRetirement());
  if (key_.empty()) {
    RETURN_IF_ERROR(plan_.read_identity(files_, plan_.source).status());
  }
  ASSIGN_OR_RETURN(const auto source_lock,
                   files_.Lock(JoinPath(plan_.source, kLockName)));
  RETURN_IF_ERROR(FindRetirement());
  RETURN_IF_ERROR(files_.CreateDirectory(plan_.target));
  ASSIGN_OR_RETURN(const auto target_lock,
                   files_.Lock(JoinPath(plan_.target, kLockName)));
  if (key_.empty()) RETURN_IF_ERROR(CopyAndRetire());
  return Finish();
}

absl::Status Move::FindRetirement() {
  ASSIGN_OR_RETURN(const Names names, files_.List(plan_.source));
  for (const std::string& name : names) {
    if (absl::StartsWith(name, kMovedPrefix)) {
      key_ = name.substr(kMovedPrefix.size());
    }
  }
  return absl::OkStatus();
}

absl::StatusOr<Names> Move::LevelsOf(const std::string& directory) const {
  Names levels = {""};
  if (plan_.list_subdirectories == nullptr) return levels;
  ASSIGN_OR_RETURN(const Names below, plan_.list_subdirectories(directory));
  for (const std::string& path : below) levels.push_back("/" + path);
  return levels;
}

absl::Status Move::CopyAndRetire() {
  ASSIGN_OR_RETURN(const IdentityFile identity,
                   plan_.read_identity(files_, plan_.source));
  RETURN_IF_ERROR(ClearTarget(identity.owner));
  key_ = absl::StrCat(identity.owner, "-", absl::Hex(plan_.random_bits), "-",
                      identity.name);
  ASSIGN_OR_RETURN(
      const auto pending,
      files_.Open(JoinPath(plan_.target, PendingName()), OpenMode::kCreate));
  ASSIGN_OR_RETURN(const FileIdentity directory,
                   files_.DirectoryIdentity(plan_.target));
  ASSIGN_OR_RETURN(const FileIdentity file, pending->Identity());
  RETURN_IF_ERROR(pending->Write(0, identity.encode(directory, file)));
  RETURN_IF_ERROR(pending->SyncData());
  RETURN_IF_ERROR(files_.SyncDirectory(plan_.target));
  RETURN_IF_ERROR(CopyFiles(identity.name));
  return files_.Rename(JoinPath(plan_.source, identity.name), RetiredPath());
}

// Removes what an earlier attempt left, its marker last. The source may have
// run since then, so nothing of it can be used.
absl::Status Move::ClearTarget(const std::string& owner) {
  const std::string prefix = absl::StrCat(kMovingPrefix, owner, "-");
  std::optional<std::string> marker;
  Names others;
  ASSIGN_OR_RETURN(const Names levels, LevelsOf(plan_.target));
  for (const std::string& level : levels) {
    ASSIGN_OR_RETURN(const Names names, files_.List(plan_.target + level));
    for (const std::string& name : names) {
      if (level.empty() && name == kLockName) continue;
      std::string path = JoinPath(plan_.target + level, name);
      if (absl::StartsWith(name, prefix)) {
        marker = std::move(path);
      } else {
        others.push_back(std::move(path));
      }
    }
  }
  if (!marker.has_value() && !others.empty()) {
    return absl::FailedPreconditionError(
        absl::StrCat(plan_.target, ": expected an empty directory; found ",
                     others.front(), "; choose another directory"));
  }
  for (const std::string& path : others) RETURN_IF_ERROR(files_.Remove(path));
  for (const std::string& level : levels) {
    RETURN_IF_ERROR(files_.SyncDirectory(plan_.target + level));
  }
  if (marker.has_value()) RETURN_IF_ERROR(files_.Remove(*marker));
  return files_.SyncDirectory(plan_.target);
}

absl::Status Move::CopyFiles(const std::string& identity_name) {
  ASSIGN_OR_RETURN(const Names levels, LevelsOf(plan_.source));
  for (const std::string& level : levels) {
    const std::string from = plan_.source + level;
    const std::string to = plan_.target + level;
    if (!level.empty()) RETURN_IF_ERROR(files_.CreateDirectory(to));
    ASSIGN_OR_RETURN(const Names names, files_.List(from));
    for (const std::string& name : names) {
      if (level.empty() && (name == kLockName || name == identity_name ||
                            IsTemporaryName(name))) {
        continue;
      }
      RETURN_IF_ERROR(
          CopyAndVerify(files_, JoinPath(from, name), JoinPath(to, name)));
    }
    RETURN_IF_ERROR(files_.SyncDirectory(to));
  }
  return absl::OkStatus();
}

absl::Status Move::Finish() {
  // The retirement must be durable before the target can be started.
  RETURN_IF_ERROR(files_.SyncDirectory(plan_.source));
  ASSIGN_OR_RETURN(const Names names, files_.List(plan_.target));
  if (std::ranges::count(names, PendingName()) > 0) {
    RETURN_IF_ERROR(WriteNote());
    RETURN_IF_ERROR(files_.Rename(JoinPath(plan_.target, PendingName()),
                                  JoinPath(plan_.target, IdentityName())));
  } else if (std::ranges::count(names, IdentityName()) == 0 || !HasNote()) {
    return absl::FailedPreconditionError(absl::StrCat(
        plan_.source, " was already moved to another directory; see ",
        RetiredPath(), ", or repeat the interrupted move with its target"));
  }
  return files_.SyncDirectory(plan_.target);
}

// Overwrites the retired identity, so that renaming it back cannot revive the
// source. In place, because the old disk may be full.
absl::Status Move::WriteNote() {
  ASSIGN_OR_RETURN(const auto file,
                   files_.Open(RetiredPath(), OpenMode::kReadWrite));
  ASSIGN_OR_RETURN(const uint64_t size, file->Size());
  std::string note = Note();
  note.resize(std::max<uint64_t>(note.size(), size), ' ');
  RETURN_IF_ERROR(file->Write(0, note));
  return file->SyncData();
}

bool Move::HasNote() const {
  const auto file = files_.Open(RetiredPath(), OpenMode::kRead);
  if (!file.ok()) return false;
  const auto found = ReadExactly(**file, RetiredPath(), 0, Note().size());
  return found.ok() && *found == Note();
}

}  // namespace

absl::StatusOr<IdentityFile> ReadMemberIdentity(FileSystem& files,
                                                const std::string& directory) {
  ASSIGN_OR_RETURN(HardStateSlot slot, ReadHardState(files, directory));
  ASSIGN_OR_RETURN(const FileIdentity here, files.DirectoryIdentity(directory));
  ASSIGN_OR_RETURN(const auto state, files.Open(JoinPath(directory, kStateName),
                                                OpenMode::kRead));
  ASSIGN_OR_RETURN(const FileIdentity self, state->Identity());
  if (!IsSameFile(slot.directory, here) || !IsSameFile(slot.file, self)) {
    return MakeStorageError(StorageErrorKind::kCopied, directory, 0,
                            "this is a copy; move the original instead");
  }
  return IdentityFile{
      .name = std::string(kStateName),
      .owner = ToString(slot.member.incarnation),
      .encode = [slot](FileIdentity new_directory, FileIdentity file) mutable {
        slot.directory = new_directory;
        slot.file = file;
        return EncodeHardStateFile(slot);
      }};
}

absl::Status MoveDirectory(FileSystem& files, const MovePlan& plan) {
  return Move(files, plan).Run();
}

}  // namespace quorate::storage
