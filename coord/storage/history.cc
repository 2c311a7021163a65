#include "coord/storage/history.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/storage_error.h"
#include "coord/storage/file_names.h"

namespace quorate::storage {
namespace {

constexpr absl::string_view kHistoryPrefix = "history-";
constexpr size_t kHistoryHeadBytes = kHistoryPrefix.size() + 16 + 1;

int64_t GivenUpMs(absl::string_view name) {
  int64_t wall_ms = 0;
  return absl::SimpleHexAtoi(name.substr(kHistoryPrefix.size(), 16), &wall_ms)
             ? wall_ms
             : 0;
}

// One snapshot and the log reach every later moment. So this returns a snapshot
// that should go before any of the log does, or "". Those that stay are spread
// out, because each takes over when the one before it goes.
std::string SpareSnapshot(const std::map<std::string, uint64_t>& sizes,
                          uint64_t bytes, uint64_t max_bytes) {
  std::vector<std::string> names;
  uint64_t snapshot_bytes = 0;
  for (const auto& [name, size] : sizes) {
    if (!ParseSnapshotName(OriginalName(name))) continue;
    if (size > max_bytes) return name;
    names.push_back(name);
    snapshot_bytes += size;
  }
  if (names.size() < 2 || snapshot_bytes <= max_bytes / 4) return "";
  if (names.size() == 2) {
    const bool is_enough = bytes - sizes.at(names[1]) <= max_bytes;
    return is_enough && snapshot_bytes > max_bytes / 2 ? names[1] : "";
  }
  const auto gap_ms = [&](size_t i) {
    return GivenUpMs(names[i + 1]) - GivenUpMs(names[i - 1]);
  };
  size_t closest = 1;
  for (size_t i = 2; i + 1 < names.size(); ++i) {
    if (gap_ms(i) < gap_ms(closest)) closest = i;
  }
  return names[closest];
}

}  // namespace

std::string HistoryName(absl::string_view name, int64_t wall_ms) {
  return absl::StrCat(kHistoryPrefix, absl::Hex(wall_ms, absl::kZeroPad16), "-",
                      name);
}

absl::string_view OriginalName(absl::string_view name) {
  const absl::string_view rest = absl::ClippedSubstr(name, kHistoryHeadBytes);
  const bool is_history = absl::StartsWith(name, kHistoryPrefix) &&
                          (ParseSegmentName(rest) || ParseSnapshotName(rest));
  return is_history ? rest : name;
}

std::vector<std::string> SegmentsWithHistory(std::vector<std::string> names) {
  const auto number = [](const std::string& name) {
    return ParseSegmentName(OriginalName(name));
  };
  std::erase_if(names, [&](const std::string& name) { return !number(name); });
  std::ranges::sort(names, {}, number);
  return names;
}

absl::StatusOr<std::optional<std::string>> FindSegment(
    FileSystem& files, absl::string_view directory, uint64_t number) {
  std::optional<std::string> found;
  // A listing can miss a file that is renamed meanwhile.
  for (int listing = 0; listing < 2; ++listing) {
    ASSIGN_OR_RETURN(const std::vector<std::string> names,
                     files.List(directory));
    found.reset();
    for (const std::string& name : SegmentsWithHistory(names)) {
      const std::optional<uint64_t> its = ParseSegmentName(OriginalName(name));
      if (its < number) continue;
      found = name;
      if (its == number) return found;
      break;
    }
  }
  return found;
}

absl::Status History::Add(const std::string& path, int64_t wall_ms) {
  const std::string name =
      HistoryName(path.substr(path.rfind('/') + 1), wall_ms);
  const absl::Status renamed = files_.Rename(path, JoinPath(directory_, name));
  if (!renamed.ok() && !absl::IsNotFound(renamed)) return renamed;
  RETURN_IF_ERROR(AsFinal(files_.SyncDirectory(directory_)));
  const std::scoped_lock lock(mutex_);
  is_listed_ = false;
  return absl::OkStatus();
}

absl::Status History::ListOnce() {
  if (is_listed_) return absl::OkStatus();
  ASSIGN_OR_RETURN(const std::vector<std::string> names,
                   files_.List(directory_));
  sizes_.clear();
  bytes_ = 0;
  for (const std::string& name : names) {
    if (OriginalName(name) == name) continue;
    const absl::StatusOr<std::unique_ptr<File>> file =
        files_.Open(JoinPath(directory_, name), OpenMode::kRead);
    if (absl::IsNotFound(file.status())) continue;
    RETURN_IF_ERROR(file.status());
    ASSIGN_OR_RETURN(const uint64_t size, (*file)->Size());
    // History is rarely read, and would keep a gigabyte of the page cache.
    (*file)->DropCache();
    sizes_[name] = size;
    bytes_ += size;
  }
  is_listed_ = true;
  return absl::OkStatus();
}

absl::Status History::RemoveOldest(SpareSegment* spare) {
  const auto& [name, size] = *sizes_.begin();
  const std::string path = JoinPath(directory_, name);
  bool is_reused = false;
  if (spare != nullptr) {
    ASSIGN_OR_RETURN(
        is_reused, spare->Keep(path, JoinPath(directory_, OriginalName(name))));
  }
  if (!is_reused) {
    const absl::Status removed = files_.Remove(path);
    if (!removed.ok() && !absl::IsNotFound(removed)) return removed;
  }
  bytes_ -= size;
  sizes_.erase(sizes_.begin());
  return absl::OkStatus();
}

// A file serves only for moments before it was given up, so its age says
// whether it is still needed. But a snapshot also stands in for later ones that
// were removed to save space, for up to twice the time.
std::string History::OldestNameToKeep() const {
  const auto name_at_age = [this](int64_t age_ms) {
    return HistoryName("", std::max<int64_t>(NowMs() - age_ms, 0));
  };
  const std::string limit = name_at_age(limits_.keep_ms);
  const auto needed = sizes_.lower_bound(limit);
  // Until a snapshot is given up, the log leads from the founding.
  std::string previous_snapshot;
  std::string base;
  for (const auto& [name, size] : sizes_) {
    if (!ParseSnapshotName(OriginalName(name))) continue;
    previous_snapshot = name.substr(0, kHistoryHeadBytes);
    if (needed == sizes_.end() || previous_snapshot <= needed->first)
      base = previous_snapshot;
  }
  const bool is_recent =
      base >= name_at_age(2 * std::min(limits_.keep_ms, INT64_MAX / 2));
  return std::min({previous_snapshot, limit, is_recent ? base : limit});
}

absl::Status History::Trim(SpareSegment& spare) {
  const std::scoped_lock lock(mutex_);
  RETURN_IF_ERROR(ListOnce());
  if (sizes_.empty()) return absl::OkStatus();
  ASSIGN_OR_RETURN(const uint64_t free_bytes, files_.FreeBytes(directory_));
  const uint64_t max_bytes =
      std::min(limits_.max_bytes, free_bytes / 2 + bytes_ / 2);
  const std::string oldest = OldestNameToKeep();
  while (!sizes_.empty() &&
         (!is_kept() || bytes_ > max_bytes || sizes_.begin()->first < oldest)) {
    const std::string snapshot = sizes_.begin()->first < oldest
                                     ? ""
                                     : SpareSnapshot(sizes_, bytes_, max_bytes);
    if (snapshot.empty()) {
      RETURN_IF_ERROR(RemoveOldest(&spare));
      continue;
    }
    const absl::Status removed = files_.Remove(JoinPath(directory_, snapshot));
    if (!absl::IsNotFound(removed)) RETURN_IF_ERROR(removed);
    bytes_ -= sizes_.extract(snapshot).mapped();
  }
  return absl::OkStatus();
}

bool History::Shrink() {
  const std::scoped_lock lock(mutex_);
  if (!ListOnce().ok()) return false;
  const uint64_t before = bytes_;
  while (bytes_ > before / 2) {
    if (!RemoveOldest(nullptr).ok()) break;
  }
  return bytes_ < before;
}

}  // namespace quorate::storage
