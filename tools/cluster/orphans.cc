#include "tools/cluster/orphans.h"

#include <filesystem>
#include <fstream>
#include <string>
#include <system_error>

#include "absl/status/statusor.h"
#include "absl/strings/numbers.h"
#include "absl/strings/strip.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/posix_file_system.h"
#include "tools/cluster/process.h"
#include "tools/cluster/process_control.h"
#include "tools/common/atomic_file.h"
#include "tools/common/failure.h"

namespace quorate::tools {
namespace {

namespace fs = std::filesystem;

absl::Status CheckVisible(const Process& process, const std::string& home) {
  std::error_code error;
  const fs::path lock = fs::canonical(home + "/data/lock", error);
  if (StateOf(process) != ProcessState::kGone || !LockFile::IsHeld(lock))
    return absl::OkStatus();
  // A host sees the processes of its containers, but under other ids.
  const fs::path own_ids = fs::read_symlink("/proc/self/ns/pid", error);
  for (const fs::path& entry : storage::EntriesOf("/proc")) {
    if (fs::read_symlink(entry / "ns/pid", error) != own_ids) continue;
    for (const fs::path& file : storage::EntriesOf(entry / "fd")) {
      if (fs::read_symlink(file, error) == lock) return absl::OkStatus();
    }
  }
  if (!LockFile::IsHeld(lock)) return absl::OkStatus();  // It has just exited.
  return LocalError(home +
                    "/data is locked by a process that this shell cannot see, "
                    "probably in another container; run this command in the "
                    "shell that started the cluster");
}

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
  for (const fs::path& entry : storage::EntriesOf("/proc")) {
    int pid = 0;
    if (!absl::SimpleAtoi(entry.filename().string(), &pid)) continue;
    // Identify it first, so that a process that reuses the pid is never hit.
    Process process = ProcessWithPid(pid);
    if (!IsOrphanOf(cluster, entry) ||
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

absl::Status CheckServersVisible(const std::string& directory,
                                 const ClusterFile& cluster) {
  absl::Status status;
  for (const ClusterMember& one : cluster.members)
    status.Update(
        CheckVisible(one.process, MemberDirectory(directory, one.id)));
  for (const ClusterBroker& one : cluster.brokers)
    status.Update(
        CheckVisible(one.process, BrokerDirectory(directory, one.id)));
  return status;
}

}  // namespace quorate::tools
