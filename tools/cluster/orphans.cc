#include "tools/cluster/orphans.h"

#include <filesystem>
#include <fstream>
#include <string>
#include <system_error>

#include "absl/status/statusor.h"
#include "absl/strings/numbers.h"
#include "absl/strings/strip.h"
#include "coord/base/status_macros.h"
#include "tools/cluster/process.h"
#include "tools/cluster/process_control.h"

namespace quorate::tools {
namespace {

// `entry` is a process's folder in /proc.
bool IsOrphanOf(const std::filesystem::path& cluster,
                const std::filesystem::path& entry) {
  std::error_code error;
  const std::string link = std::filesystem::read_symlink(entry / "cwd", error);
  const std::string home(absl::StripSuffix(link, " (deleted)"));
  if (error || home == link) return false;
  if (!home.starts_with((cluster / "member-").string()) &&
      !home.starts_with((cluster / "broker-").string())) {
    return false;
  }
  // A user's shell may be in that folder too.
  std::ifstream command_line(entry / "cmdline");
  const std::string data = home + "/data";
  std::string previous;
  for (std::string argument; std::getline(command_line, argument, '\0');
       previous = argument) {
    if (previous == "--dir" && argument == data) return true;
  }
  return false;
}

}  // namespace

std::vector<Process> FindOrphans(const std::string& directory) {
  std::error_code error;
  const std::filesystem::path cluster = std::filesystem::weakly_canonical(
      std::filesystem::absolute(directory, error), error);
  std::vector<Process> orphans;
  if (error) return orphans;
  for (std::filesystem::directory_iterator entry("/proc", error), end;
       !error && entry != end; entry.increment(error)) {
    int pid = 0;
    if (!absl::SimpleAtoi(entry->path().filename().string(), &pid)) continue;
    // Identify it first, so that a process that reuses the pid is never hit.
    Process process = ProcessWithPid(pid);
    if (!IsOrphanOf(cluster, entry->path()) ||
        StateOf(process) == ProcessState::kGone) {
      continue;
    }
    orphans.push_back(process);
  }
  return orphans;
}

absl::StatusOr<int> KillOrphans(const std::string& directory) {
  std::vector<Process> orphans = FindOrphans(directory);
  for (Process& process : orphans) {
    RETURN_IF_ERROR(
        KillProcess({"process " + std::to_string(process.pid), &process}));
  }
  return static_cast<int>(orphans.size());
}

}  // namespace quorate::tools
