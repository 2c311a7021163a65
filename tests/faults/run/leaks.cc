#include "tests/faults/run/leaks.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <system_error>
#include <vector>

#include "absl/strings/str_cat.h"
#include "tests/faults/report/facts.h"
#include "tools/bench/process_usage.h"

namespace quorate::faults {
namespace {

constexpr size_t kEnough = 12;

struct Quantity {
  const char* name;
  int64_t slack;
};
constexpr Quantity kMemory = {"memory, bytes", 8 << 20};
constexpr Quantity kFiles = {"file descriptors", 8};
constexpr Quantity kThreads = {"threads", 4};
constexpr Quantity kDisk = {"files, bytes", 32 << 20};

int64_t Median(std::vector<int64_t> values) {
  std::sort(values.begin(), values.end());
  return values[values.size() / 2];
}

int64_t EntriesOf(const std::string& directory) {
  std::error_code error;
  int64_t count = 0;
  for (std::filesystem::directory_iterator entry(directory, error), end;
       !error && entry != end; entry.increment(error)) {
    ++count;
  }
  return count;
}

int64_t BytesBelow(const std::string& directory) {
  std::error_code error;
  int64_t bytes = 0;
  for (std::filesystem::recursive_directory_iterator entry(directory, error),
       end;
       !error && entry != end; entry.increment(error)) {
    std::error_code gone;  // files come and go meanwhile
    const auto size = entry->file_size(gone);
    if (!gone) bytes += static_cast<int64_t>(size);
  }
  return bytes;
}

}  // namespace

bool GrowsWithoutEnd(const std::vector<int64_t>& values, int64_t slack) {
  if (values.size() < kEnough) return false;
  const std::vector<int64_t> rest(
      values.begin() + static_cast<std::ptrdiff_t>(values.size() / 3),
      values.end());
  // The medians of its four quarters.
  std::vector<int64_t> quarters;
  for (size_t i = 0; i < 4; ++i) {
    const auto begin = static_cast<std::ptrdiff_t>(rest.size() * i / 4);
    const auto end = static_cast<std::ptrdiff_t>(rest.size() * (i + 1) / 4);
    quarters.push_back(Median({rest.begin() + begin, rest.begin() + end}));
  }
  const int64_t grown = quarters[3] - quarters[0];
  return std::is_sorted(quarters.begin(), quarters.end()) &&
         quarters[0] < quarters[1] && quarters[2] < quarters[3] &&
         grown > slack && grown > quarters[0] / 20;
}

void Leaks::Look(const std::string& name, int pid,
                 const std::string& directory) {
  const std::optional<tools::ProcessUsage> usage = tools::UsageOf(pid);
  if (!usage.has_value()) return;
  auto& seen = seen_[{name, pid}];
  seen[kMemory.name].push_back(usage->rss_bytes);
  seen[kFiles.name].push_back(EntriesOf(absl::StrCat("/proc/", pid, "/fd")));
  seen[kThreads.name].push_back(
      EntriesOf(absl::StrCat("/proc/", pid, "/task")));
  if (!directory.empty()) {
    seen[kDisk.name].push_back(BytesBelow(directory));
  }
}

std::vector<LeakFacts> Leaks::Facts() const {
  std::vector<LeakFacts> facts;
  for (const auto& [process, quantities] : seen_) {
    for (const Quantity& quantity : {kMemory, kFiles, kThreads, kDisk}) {
      const auto values = quantities.find(quantity.name);
      if (values == quantities.end() || values->second.size() < kEnough) {
        continue;
      }
      facts.push_back({process.first, quantity.name, values->second,
                       GrowsWithoutEnd(values->second, quantity.slack)});
    }
  }
  return facts;
}

}  // namespace quorate::faults
