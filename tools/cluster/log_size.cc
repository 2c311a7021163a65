#include "tools/cluster/log_size.h"

#include <algorithm>
#include <cstddef>
#include <cstdlib>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "coord/runtime/config_file.h"
#include "coord/runtime/text_file.h"

namespace quorate::tools {
namespace {

// The default is saved as the first two words. That distinguishes it from a
// user's --segment-bytes=8388608.
constexpr char kLogSizeFlag[] = "--segment-bytes";
constexpr char kDefaultLogSize[] = "8388608";
constexpr char kLogSizeVariable[] = "COORDD_SEGMENT_BYTES";
constexpr size_t kMaxConfigFileBytes = 1 << 20;

// Finds both "NAME=VALUE" and "NAME", "VALUE".
std::optional<std::string> FindFlagValue(const std::vector<std::string>& flags,
                                         const std::string& name) {
  for (size_t i = 0; i < flags.size(); ++i) {
    if (flags[i] == name) return i + 1 < flags.size() ? flags[i + 1] : "";
    if (flags[i].starts_with(name + "="))
      return flags[i].substr(name.size() + 1);
  }
  return std::nullopt;
}

// False for a file that cannot be read; coordd reports that when it starts.
bool ConfigFileSetsLogSize(const std::vector<std::string>& flags,
                           const std::string& home) {
  std::optional<std::string> path = FindFlagValue(flags, "--config");
  const char* variable = std::getenv("COORDD_CONFIG");
  if (!path && variable != nullptr) path = variable;
  if (!path) return false;
  const absl::StatusOr<std::string> text =
      ReadTextFile(std::filesystem::path(home) / *path, kMaxConfigFileBytes);
  if (!text.ok()) return false;
  const absl::StatusOr<std::vector<ConfigEntry>> entries =
      ParseConfigFile(*text);
  return entries.ok() &&
         std::ranges::any_of(*entries, [](const ConfigEntry& entry) {
           return "--" + entry.name == kLogSizeFlag;
         });
}

}  // namespace

std::vector<std::string> WithDefaultLogSize(std::vector<std::string> given) {
  if (!FindFlagValue(given, kLogSizeFlag)) {
    given.insert(given.begin(), {kLogSizeFlag, kDefaultLogSize});
  }
  return given;
}

std::vector<std::string> WithoutDefaultLogSize(std::vector<std::string> saved) {
  if (saved.size() >= 2 && saved[0] == kLogSizeFlag &&
      saved[1] == kDefaultLogSize) {
    saved.erase(saved.begin(), saved.begin() + 2);
  }
  return saved;
}

std::optional<std::string> LogSizeVariable(
    const std::vector<std::string>& saved, const std::string& home) {
  if (WithoutDefaultLogSize(saved) == saved ||
      std::getenv(kLogSizeVariable) != nullptr ||
      ConfigFileSetsLogSize(saved, home)) {
    return std::nullopt;
  }
  return absl::StrCat(kLogSizeVariable, "=", kDefaultLogSize);
}

}  // namespace quorate::tools
