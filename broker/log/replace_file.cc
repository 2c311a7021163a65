#include "broker/log/replace_file.h"

#include <memory>
#include <string>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/file_system.h"

namespace quorate::broker {
namespace {

constexpr int kReplaceAttempts = 3;

absl::Status WriteNewFile(storage::FileSystem& files, const std::string& path,
                          absl::string_view content) {
  // A crash may have left one behind.
  const absl::Status removed = files.Remove(path);
  if (!absl::IsNotFound(removed)) RETURN_IF_ERROR(removed);
  ASSIGN_OR_RETURN(const std::unique_ptr<storage::File> file,
                   files.Open(path, storage::OpenMode::kCreate));
  RETURN_IF_ERROR(file->Write(0, content));
  return file->SyncData();
}

}  // namespace

absl::Status ReplaceFile(storage::FileSystem& files, const std::string& path,
                         absl::string_view content) {
  const std::string temporary = path + ".tmp";
  absl::Status status;
  for (int attempt = 0; attempt < kReplaceAttempts; ++attempt) {
    status = WriteNewFile(files, temporary, content);
    if (status.ok()) status = files.Rename(temporary, path);
    if (!absl::IsNotFound(status)) break;
  }
  if (!status.ok()) files.Remove(temporary).IgnoreError();
  return status;
}

}  // namespace quorate::broker
