#include "broker/controller/small_file.h"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "broker/log/replace_file.h"
#include "coord/runtime/file_system.h"
#include "coord/runtime/storage_error.h"

namespace quorate::broker {

absl::StatusOr<std::optional<std::string>> ReadSmallFile(
    storage::FileSystem& files, absl::string_view directory,
    absl::string_view name) {
  const std::string path = storage::JoinPath(directory, name);
  absl::StatusOr<std::unique_ptr<storage::File>> file =
      files.Open(path, storage::OpenMode::kRead);
  if (absl::IsNotFound(file.status())) return std::nullopt;
  if (!file.ok()) return file.status();
  const absl::StatusOr<uint64_t> size = (*file)->Size();
  if (!size.ok()) return size.status();
  if (*size > kMaxSmallFileBytes) {
    return absl::DataLossError(absl::StrCat(path, ": expected at most ",
                                            kMaxSmallFileBytes,
                                            " bytes; found ", *size));
  }
  absl::StatusOr<std::string> text =
      storage::ReadExactly(**file, path, 0, static_cast<size_t>(*size));
  if (!text.ok()) return text.status();
  return std::optional<std::string>(*std::move(text));
}

absl::Status WriteSmallFile(storage::FileSystem& files,
                            absl::string_view directory, absl::string_view name,
                            absl::string_view text) {
  const std::string path = storage::JoinPath(directory, name);
  if (absl::Status s = ReplaceFile(files, path, text); !s.ok()) return s;
  return storage::AsFinal(files.SyncDirectory(directory));
}

absl::Status OverwriteSmallFile(storage::FileSystem& files,
                                absl::string_view directory,
                                absl::string_view name, std::string text) {
  absl::StatusOr<std::unique_ptr<storage::File>> file = files.Open(
      storage::JoinPath(directory, name), storage::OpenMode::kReadWrite);
  if (!file.ok()) return file.status();
  const absl::StatusOr<uint64_t> size = (*file)->Size();
  if (!size.ok()) return size.status();
  if (*size < text.size()) {
    // Durably first: a crash may keep the sector and lose the new size.
    const std::string more(text.size() - static_cast<size_t>(*size), '\0');
    if (absl::Status s = (*file)->Write(*size, more); !s.ok()) return s;
    if (absl::Status s = (*file)->SyncData(); !s.ok()) return s;
  } else {
    text.resize(static_cast<size_t>(*size), '\0');
  }
  if (absl::Status s = (*file)->Write(0, text); !s.ok()) return s;
  return storage::AsFinal((*file)->SyncData());
}

}  // namespace quorate::broker
