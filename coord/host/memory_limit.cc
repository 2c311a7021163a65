#include "coord/host/memory_limit.h"

#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"

namespace quorate::server {
namespace {

// Returns the number in the file, or UINT64_MAX if there is none, as for "max".
uint64_t ReadLimit(const std::string& path) {
  std::ifstream file(path);
  uint64_t bytes = 0;
  return file >> bytes ? bytes : UINT64_MAX;
}

// This covers the groups above the directory, which a container cannot see.
uint64_t ReadHierarchicalLimit(const std::string& directory) {
  std::ifstream file(directory + "/memory.stat");
  std::string name;
  for (uint64_t bytes = 0; file >> name >> bytes;) {
    if (name == "hierarchical_memory_limit") return bytes;
  }
  return UINT64_MAX;
}

uint64_t ReadGroupLimit(const std::string& directory, bool is_version_1) {
  if (is_version_1) {
    return std::min(ReadLimit(directory + "/memory.limit_in_bytes"),
                    ReadHierarchicalLimit(directory));
  }
  // Above memory.high, the kernel slows a process down almost to a halt.
  return std::min(ReadLimit(directory + "/memory.max"),
                  ReadLimit(directory + "/memory.high"));
}

}  // namespace

uint64_t ControlGroupMemoryBytes(const std::string& root) {
  uint64_t least = UINT64_MAX;
  std::ifstream groups(root + "/proc/self/cgroup");
  for (std::string line; std::getline(groups, line);) {
    const std::vector<std::string> fields =
        absl::StrSplit(line, absl::MaxSplits(':', 2));
    if (fields.size() != 3) continue;
    const bool is_version_1 = fields[1] == "memory";
    if (!is_version_1 && !fields[1].empty()) continue;
    // The limits of the groups above count too. In a container, the container's
    // own group may be mounted as the root.
    for (std::string group = fields[2];; group.resize(group.rfind('/'))) {
      const std::string directory = absl::StrCat(
          root, "/sys/fs/cgroup", is_version_1 ? "/memory" : "", group);
      least = std::min(least, ReadGroupLimit(directory, is_version_1));
      if (group.find('/') == std::string::npos) break;
    }
  }
  return least;
}

uint64_t MemoryLimitBytes() {
  uint64_t least = std::min(ControlGroupMemoryBytes(""),
                            static_cast<uint64_t>(sysconf(_SC_PHYS_PAGES)) *
                                static_cast<uint64_t>(sysconf(_SC_PAGESIZE)));
  for (const auto resource : {RLIMIT_DATA, RLIMIT_AS}) {
    if (rlimit limit = {}; getrlimit(resource, &limit) == 0) {
      least = std::min<uint64_t>(least, limit.rlim_cur);
    }
  }
  return least;
}

}  // namespace quorate::server
