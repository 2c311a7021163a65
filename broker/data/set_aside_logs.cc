#include "broker/data/set_aside_logs.h"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <filesystem>
#include <system_error>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "broker/log/log_list.h"
#include "broker/log/partition_log.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/posix_file_system.h"
#include "coord/runtime/storage_error.h"

namespace quorate::broker {
namespace {

constexpr char kDeletedMessage[] = "deleted a log that was set aside";
constexpr char kSpaceIsNeeded[] = "the disk is running out of space";
// An empty file in the folder of a damaged log.
constexpr char kDamagedMark[] = "damaged";

bool IsRealFolder(const std::filesystem::path& path) {
  std::error_code ignored;
  return is_directory(symlink_status(path, ignored));
}

absl::Status DeleteFolder(storage::FileSystem& files,
                          const std::string& folder) {
  ASSIGN_OR_RETURN(const std::vector<std::string> names, files.List(folder));
  for (const std::string& name : names) {
    RETURN_IF_ERROR(files.Remove(storage::JoinPath(folder, name)));
  }
  if (::rmdir(folder.c_str()) == 0) return absl::OkStatus();
  return storage::SystemError("rmdir", folder, errno);
}

absl::Status ExplainFailedMove(const absl::Status& why,
                               const std::string& log_directory) {
  return {
      why.code(),
      absl::StrCat("cannot move the log into ",
                   SetAsideDirectory(log_directory), " (", why.message(),
                   "). That must be a folder that the broker can write, and "
                   "neither a mount point nor a link to another disk. Correct "
                   "it or move it away, and start the broker again")};
}

}  // namespace

void SetAsideLogs::Refresh() {
  Entries found;
  uint64_t total_bytes = 0;
  for (const auto& path : storage::EntriesOf(SetAsideDirectory(directory_))) {
    const std::string name = path.filename();
    const size_t dot = name.rfind('.');
    const auto of = ParseLogName(name.substr(0, dot));
    Key key = {0, path};
    if (dot == std::string::npos || !of || !IsRealFolder(path) ||
        !absl::SimpleAtoi(name.substr(dot + 1), &key.first)) {
      continue;
    }
    if (entries_.contains(key)) {
      found.insert(entries_.extract(key));
    } else {
      // An interrupted deletion leaves a folder that is no longer a log.
      const StoredLog log =
          FindSetAsideLog(files_, key.second)
              .value_or(StoredLog{of->first, of->second, key.second});
      const absl::StatusOr<LogExtent> extent = MeasureLog(files_, log);
      if (!extent.ok()) continue;
      std::error_code ignored;
      found[key] = {log, *extent, exists(path / kDamagedMark, ignored)};
    }
    total_bytes += found[key].extent.size_bytes;
  }
  entries_ = std::move(found);
  size_bytes_ = total_bytes;
}

absl::Status SetAsideLogs::Add(const std::string& topic, int32_t partition,
                               int64_t now_ms, Reason reason) {
  const bool is_damaged = reason == Reason::kDamaged;
  const std::string name = LogName(topic, partition);
  const StoredLog log = LogInDirectory(directory_, topic, partition);
  ASSIGN_OR_RETURN(const LogExtent extent, MeasureLog(files_, log));
  if (extent.size_bytes == 0) {
    return PartitionLog::Remove(files_, directory_, name);
  }
  const std::string prefix =
      storage::JoinPath(SetAsideDirectory(directory_), name + ".");
  while (IsRealFolder(absl::StrCat(prefix, now_ms))) ++now_ms;
  const std::string folder = absl::StrCat(prefix, now_ms);
  while (true) {
    absl::Status moved = MoveLogAside(files_, directory_, log, folder);
    // The move may also fail after it has renamed the folder.
    if (IsRealFolder(folder)) {
      // Without the mark, a restart only forgets that this log goes first.
      if (is_damaged) {
        files_
            .Open(storage::JoinPath(folder, kDamagedMark),
                  storage::OpenMode::kCreate)
            .IgnoreError();
      }
      const Entry entry = {{topic, partition, folder}, extent, is_damaged};
      entries_[{now_ms, folder}] = entry;
      size_bytes_ += extent.size_bytes;
      Report("set a log aside", entry,
             is_damaged ? "it is damaged, and is copied again from the leader"
                        : "the controller no longer lists it for this broker");
      return moved;
    }
    if (!storage::IsExhausted(moved))
      return ExplainFailedMove(moved, directory_);
    if (!storage::IsDiskFull(moved)) return moved;
    const auto first = FirstToGiveWay();
    if (first == entries_.end() || (is_damaged && !first->second.is_damaged))
      break;
    Delete(first, kSpaceIsNeeded);
  }
  // Otherwise, moving replicas away could never free a full disk.
  Report("deleting a log that cannot be set aside", {log, extent},
         "the disk is full");
  return PartitionLog::Remove(files_, directory_, name);
}

bool SetAsideLogs::DeleteOneIfDue(int64_t now_ms, bool disk_refuses_writes) {
  if (entries_.empty()) return false;
  if (entries_.begin()->first.first <= now_ms - kKeepMs) {
    Delete(entries_.begin(), "it was kept for three days");
    return true;
  }
  if (!disk_refuses_writes && !IsShortOfSpace()) return false;
  Delete(FirstToGiveWay(), kSpaceIsNeeded);
  return true;
}

SetAsideLogs::Entries::iterator SetAsideLogs::FirstToGiveWay() {
  const auto damaged = std::ranges::find_if(
      entries_, [](const auto& each) { return each.second.is_damaged; });
  return damaged == entries_.end() ? entries_.begin() : damaged;
}

bool SetAsideLogs::IsShortOfSpace() const {
  const absl::StatusOr<uint64_t> free_bytes = files_.FreeBytes(directory_);
  if (!free_bytes.ok() || *free_bytes >= kReserveBytes) return false;
  std::error_code error;
  const uint64_t capacity = std::filesystem::space(directory_, error).capacity;
  return !error && *free_bytes < capacity / 10;
}

// After an error, the next Refresh() finds the folder again.
void SetAsideLogs::Delete(Entries::iterator which, absl::string_view why) {
  const Entry entry = which->second;
  entries_.erase(which);
  const absl::Status deleted = DeleteFolder(files_, entry.log.folder);
  size_bytes_ -= entry.extent.size_bytes;
  if (deleted.ok()) return Report(kDeletedMessage, entry, why);
  Report("cannot delete a log that was set aside", entry, deleted.message());
}

void SetAsideLogs::Report(absl::string_view message, const Entry& entry,
                          absl::string_view why) const {
  if (logger_ == nullptr) return;
  logger_->Log(server::LogLevel::kWarn, message,
               {{"topic", entry.log.topic},
                {"partition", entry.log.partition},
                {"start_offset", entry.extent.start_offset},
                {"end_offset", entry.extent.end_offset},
                {"bytes", entry.extent.size_bytes},
                {"folder", entry.log.folder},
                {"why", why}});
}

}  // namespace quorate::broker
