#include "tools/image/mounts.h"

#include <cstddef>
#include <filesystem>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_split.h"
#include "absl/strings/string_view.h"
#include "absl/strings/strip.h"
#include "tools/common/atomic_file.h"

namespace quorate::tools::image {
namespace {

bool IsWithin(const std::string& path, const std::string& directory) {
  return absl::StartsWith(path + "/", directory + "/");
}

// Docker, Podman and containerd name such a volume by 64 hexadecimal digits.
bool IsAnonymous(absl::string_view source) {
  absl::ConsumeSuffix(&source, "/_data");
  const absl::string_view name = source.substr(source.rfind('/') + 1);
  return name.size() == 64 &&
         name.find_first_not_of("0123456789abcdef") == name.npos;
}

// Breadth first, so that a large directory cannot hide the files beside it.
void SearchMount(const std::string& point, Mounts::Found& found) {
  constexpr int kMaxDepth = 3;
  constexpr size_t kMaxPaths = 10'000;
  std::vector<std::pair<std::filesystem::path, int>> queue = {{point, 0}};
  for (size_t next = 0; next < queue.size(); ++next) {
    const auto [path, depth] = queue[next];
    const std::string name = path.filename();
    std::error_code error;
    if ((name == "zoo.cfg" || name == "zookeeper.properties") &&
        std::filesystem::is_regular_file(path, error)) {
      found.settings.insert(path);
    }
    if (name == "version-2" && HasZooKeeperFiles(path.parent_path()))
      found.data.insert(path.parent_path());
    // The member's own files are named coordd.*.
    if (depth == kMaxDepth || absl::StartsWith(name, "coordd.") ||
        std::filesystem::is_symlink(path, error)) {
      continue;
    }
    for (std::filesystem::directory_iterator entry(path, error), end;
         entry != end && queue.size() < kMaxPaths; entry.increment(error)) {
      queue.emplace_back(entry->path(), depth + 1);
    }
  }
}

}  // namespace

bool HasZooKeeperFiles(const std::string& directory) {
  if (directory.empty()) return false;
  std::error_code error;
  for (const auto& entry :
       std::filesystem::directory_iterator(directory + "/version-2", error)) {
    const std::string name = entry.path().filename().string();
    if (absl::StartsWith(name, "snapshot.") || absl::StartsWith(name, "log."))
      return true;
  }
  return error == std::errc::permission_denied;
}

Mounts::Mounts(const std::string& root) {
  const std::string table =
      ReadFile(root + "/proc/self/mountinfo", size_t{16} << 20).value_or("");
  for (const absl::string_view line : absl::StrSplit(table, '\n')) {
    const std::vector<absl::string_view> fields = absl::StrSplit(line, ' ');
    std::string point;
    if (fields.size() < 5 || !absl::CUnescape(fields[4], &point)) continue;
    if (point == "/" || IsWithin(point, "/proc") || IsWithin(point, "/sys") ||
        IsWithin(point, "/dev")) {
      continue;
    }
    is_named_[root + point] = !IsAnonymous(fields[3]);
  }
}

bool Mounts::IsOnNamedVolume(const std::string& path) const {
  // The innermost mount comes last, and hides the others.
  bool result = false;
  for (const auto& [point, is_named] : is_named_) {
    if (IsWithin(path, point)) result = is_named;
  }
  return result;
}

Mounts::Found Mounts::Search() const {
  Found found;
  for (const auto& [point, is_named] : is_named_) SearchMount(point, found);
  return found;
}

}  // namespace quorate::tools::image
