#include "coord/runtime/storage_error.h"

#include <cerrno>
#include <cstdint>
#include <string>
#include <system_error>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/cord.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/strings/string_view.h"
#include "absl/types/optional.h"

namespace quorate::storage {
namespace {

constexpr absl::string_view kPayloadUrl = "quorate.storage/StorageError";

absl::StatusCode CodeOf(StorageErrorKind kind) {
  switch (kind) {
    case StorageErrorKind::kNone:
      return absl::StatusCode::kOk;
    case StorageErrorKind::kIo:
      return absl::StatusCode::kInternal;
    case StorageErrorKind::kDiskFull:
    case StorageErrorKind::kTooManyFiles:
      return absl::StatusCode::kResourceExhausted;
    case StorageErrorKind::kDamaged:
      return absl::StatusCode::kDataLoss;
    case StorageErrorKind::kCopied:
    case StorageErrorKind::kForeign:
      return absl::StatusCode::kFailedPrecondition;
    case StorageErrorKind::kLocked:
      return absl::StatusCode::kUnavailable;
    case StorageErrorKind::kVersion:
      return absl::StatusCode::kUnimplemented;
    case StorageErrorKind::kUnused:
      return absl::StatusCode::kNotFound;
    case StorageErrorKind::kUsed:
      return absl::StatusCode::kAlreadyExists;
    case StorageErrorKind::kMisuse:
      return absl::StatusCode::kInvalidArgument;
  }
  return absl::StatusCode::kInternal;
}

StorageErrorKind KindOf(int error_number) {
  switch (error_number) {
    case ENOSPC:
    case EDQUOT:
      return StorageErrorKind::kDiskFull;
    case EMFILE:
    case ENFILE:
      return StorageErrorKind::kTooManyFiles;
    default:
      return StorageErrorKind::kIo;
  }
}

absl::Status WithPayload(absl::Status status, StorageErrorKind kind,
                         uint64_t offset, absl::string_view file,
                         int error_number = 0) {
  status.SetPayload(kPayloadUrl,
                    absl::Cord(absl::StrCat(static_cast<int>(kind), " ", offset,
                                            " ", error_number, " ", file)));
  return status;
}

}  // namespace

absl::Status MakeStorageError(StorageErrorKind kind, absl::string_view file,
                              uint64_t offset, absl::string_view detail) {
  std::string message(file);
  if (kind == StorageErrorKind::kDamaged) {
    absl::StrAppend(&message, " at byte ", offset);
  }
  absl::StrAppend(&message, file.empty() ? "" : ": ", detail);
  return WithPayload(absl::Status(CodeOf(kind), message), kind, offset, file);
}

absl::Status SystemError(absl::string_view operation, absl::string_view file,
                         int error_number) {
  const StorageErrorKind kind = KindOf(error_number);
  absl::StatusCode code = CodeOf(kind);
  if (error_number == ENOENT) code = absl::StatusCode::kNotFound;
  if (error_number == EEXIST) code = absl::StatusCode::kAlreadyExists;
  if (error_number == EACCES || error_number == EPERM) {
    code = absl::StatusCode::kPermissionDenied;
  }
  const std::string text = std::generic_category().message(error_number);
  return WithPayload(
      absl::Status(code, absl::StrCat(operation, " ", file, ": ", text)), kind,
      0, file, error_number);
}

absl::Status AsFinal(const absl::Status& status) {
  const StorageError error = StorageErrorOf(status);
  if (error.kind != StorageErrorKind::kDiskFull) return status;
  return WithPayload(
      absl::Status(CodeOf(StorageErrorKind::kIo), status.message()),
      StorageErrorKind::kIo, error.offset, error.file, error.error_number);
}

StorageError StorageErrorOf(const absl::Status& status) {
  StorageError error;
  const absl::optional<absl::Cord> payload = status.GetPayload(kPayloadUrl);
  if (!payload) return error;
  const std::string text(*payload);
  const std::vector<std::string> parts =
      absl::StrSplit(text, absl::MaxSplits(' ', 3));
  int kind = 0;
  if (parts.size() != 4 || !absl::SimpleAtoi(parts[0], &kind) ||
      !absl::SimpleAtoi(parts[1], &error.offset) ||
      !absl::SimpleAtoi(parts[2], &error.error_number)) {
    return StorageError();
  }
  error.kind = static_cast<StorageErrorKind>(kind);
  error.file = parts[3];
  return error;
}

absl::string_view Name(StorageErrorKind kind) {
  switch (kind) {
    case StorageErrorKind::kNone:
      return "none";
    case StorageErrorKind::kIo:
      return "io";
    case StorageErrorKind::kDiskFull:
      return "disk-full";
    case StorageErrorKind::kDamaged:
      return "damaged";
    case StorageErrorKind::kCopied:
      return "copied";
    case StorageErrorKind::kForeign:
      return "foreign";
    case StorageErrorKind::kLocked:
      return "locked";
    case StorageErrorKind::kVersion:
      return "version";
    case StorageErrorKind::kUnused:
      return "unused";
    case StorageErrorKind::kUsed:
      return "used";
    case StorageErrorKind::kMisuse:
      return "misuse";
    case StorageErrorKind::kTooManyFiles:
      return "too-many-files";
  }
  return "unknown";
}

absl::string_view Advice(StorageErrorKind kind) {
  switch (kind) {
    case StorageErrorKind::kIo:
      return "check the system log for disk errors, then restart the member";
    case StorageErrorKind::kDiskFull:
      return "free disk space";
    case StorageErrorKind::kDamaged:
      return "keep a copy of the directory. Replace this member only if the "
             "others have a quorum; otherwise see 'Too many members are "
             "damaged' in docs/recovery.md";
    case StorageErrorKind::kCopied:
      return "a copied disk counts as another member: keep it, and join with "
             "another directory under a new id";
    case StorageErrorKind::kForeign:
      return "point the member at its own directory";
    case StorageErrorKind::kLocked:
      return "stop the other process, or choose another directory";
    case StorageErrorKind::kVersion:
      return "use the newer program that wrote it";
    case StorageErrorKind::kTooManyFiles:
      return "raise the hard limit of open files (ulimit -Hn), then restart it";
    default:
      return "";
  }
}

}  // namespace quorate::storage
