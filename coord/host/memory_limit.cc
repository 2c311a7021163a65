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
      std::ifstream limit(absl::StrCat(
          root, "/sys/fs/cgroup", is_version_1 ? "/memory" : "", group,
          is_version_1 ? "/memory.limit_in_bytes" : "/memory.max"));
      if (uint64_t bytes = 0; limit >> bytes) least = std::min(least, bytes);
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
