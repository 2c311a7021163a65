#include "coord/server/directory.h"

#include <cerrno>
#include <filesystem>
#include <set>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "coord/runtime/logger.h"
#include "coord/runtime/posix_file_system.h"
#include "coord/runtime/storage_error.h"
#include "coord/server/settings.h"
#include "coord/storage/history.h"
#include "coord/storage/set_aside.h"

namespace quorate::server {
namespace {

using storage::StorageErrorKind;

// How another member takes the place of one whose directory is of no use.
std::string ReplaceCommands(const Settings& settings) {
  const std::string id =
      settings.id.IsNone() ? "ID" : absl::StrCat(settings.id.value);
  return absl::StrCat(
      "; to do, only if the disk of member ", id,
      " is lost for good: quorate member remove ", id,
      " --endpoints HOST:PORT,... ; then start this member with an empty "
      "directory and --rejoin --join HOST:PORT,...");
}

uint64_t BytesOfFiles(const std::filesystem::path& directory,
                      bool (*counts)(absl::string_view name)) {
  uint64_t bytes = 0;
  for (const std::filesystem::path& path : storage::EntriesOf(directory)) {
    std::error_code error;
    const uint64_t size = std::filesystem::file_size(path, error);
    if (!error && counts(path.filename().string())) bytes += size;
  }
  return bytes;
}

}  // namespace

uint64_t HistoryBytes(const std::string& directory) {
  return BytesOfFiles(directory, [](absl::string_view name) {
    return storage::OriginalName(name) != name;
  });
}

void PruneRemovedData(const std::string& newest, Logger& logger) {
  namespace fs = std::filesystem;
  std::error_code error;
  std::set<std::pair<fs::file_time_type, fs::path>> older;
  for (const fs::path& path :
       storage::EntriesOf(fs::path(newest).parent_path())) {
    if (absl::StartsWith(path.filename().string(), storage::kRemovedPrefix) &&
        fs::is_directory(path, error) &&
        path.filename() != fs::path(newest).filename()) {
      older.emplace(fs::last_write_time(path, error), path);
    }
  }
  for (; older.size() > 1; older.erase(older.begin())) {
    const fs::path& path = older.begin()->second;
    fs::remove_all(path, error);
    logger.Log(LogLevel::kWarn,
               error ? "cannot delete the data of an earlier member"
                     : "deleted the data of an earlier member",
               {{"directory", path.string()}});
  }
  older.emplace(fs::file_time_type::max(), newest);
  for (const auto& [time, path] : older) {
    logger.Log(LogLevel::kInfo, "keeping the data of an earlier member",
               {{"directory", path.string()},
                {"bytes", BytesOfFiles(path, storage::IsMemberData)}});
  }
}

std::string Explain(const absl::Status& status, const Settings& settings) {
  const StorageErrorKind kind = storage::StorageErrorOf(status).kind;
  absl::string_view advice;
  if (kind == StorageErrorKind::kIo && absl::IsNotFound(status)) {
    advice = "make its parent directory first, or correct --dir";
  } else if (kind == StorageErrorKind::kIo &&
             absl::IsPermissionDenied(status)) {
    advice = "let the user that runs coordd write there, or correct --dir";
  } else if (storage::StorageErrorOf(status).error_number == EROFS) {
    advice = storage::kReadOnlyAdvice;
  } else if (kind == StorageErrorKind::kDiskFull) {
    advice = "free disk space, then start the member again";
  } else if (kind != StorageErrorKind::kNone) {
    advice = Advice(kind);
  }
  const bool is_copy = kind == StorageErrorKind::kCopied;
  if (is_copy) {
    advice =
        "start the original, or move it with `quorate data move`; a copied "
        "disk counts as another member, but keep it until an ensemble serves "
        "its data";
  }
  const bool is_lost = is_copy || kind == StorageErrorKind::kDamaged;
  return absl::StrCat(status.message(), advice.empty() ? "" : "; ", advice,
                      is_lost ? ReplaceCommands(settings) : "",
                      is_copy
                          ? "; if the originals of all members are gone for "
                            "good: quorate rescue "
                          : "",
                      is_copy ? settings.directory : "");
}

}  // namespace quorate::server
