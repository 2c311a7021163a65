#include "tools/guard/descendants.h"

#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <system_error>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/time/clock.h"
#include "coord/runtime/posix_file_system.h"
#include "tools/common/proc_stat.h"

namespace quorate::tools {
namespace {

// Maps the pid of each process to its living children.
std::map<pid_t, std::vector<Descendant>> ReadProcessTree() {
  std::map<pid_t, std::vector<Descendant>> children;
  if (!CanFindDescendants()) return children;
  for (const auto& entry : storage::EntriesOf("/proc")) {
    pid_t pid = 0;
    if (!absl::SimpleAtoi(entry.filename().string(), &pid)) continue;
    const std::optional<ProcStat> stat = ReadProcStat(pid);
    if (!stat || stat->HasEnded()) continue;
    children[stat->parent].push_back(
        {.pid = pid,
         .group = stat->group,
         .ignores_sigint =
             (stat->ignored_signals & (1U << (SIGINT - 1))) != 0});
  }
  return children;
}

}  // namespace

bool CanFindDescendants() {
  // The /proc of another PID namespace would name the wrong processes.
  std::error_code error;
  return std::filesystem::read_symlink("/proc/self", error) ==
         std::to_string(getpid());
}

std::vector<Descendant> DescendantsOf(pid_t root) {
  std::map<pid_t, std::vector<Descendant>> children = ReadProcessTree();
  std::vector<Descendant> pending = children[root];
  std::vector<Descendant> found;
  while (!pending.empty()) {
    const Descendant process = pending.back();
    pending.pop_back();
    for (Descendant child : children[process.pid]) {
      child.ancestor_ignores_sigint =
          process.ignores_sigint || process.ancestor_ignores_sigint;
      pending.push_back(child);
    }
    found.push_back(process);
  }
  return found;
}

bool SignalDescendants(pid_t root, int signal,
                       absl::FunctionRef<bool(const Descendant&)> is_meant) {
  bool any = false;
  for (const Descendant& process : DescendantsOf(root)) {
    if (is_meant(process)) any |= kill(process.pid, signal) == 0;
  }
  return any;
}

void KillDescendants(pid_t root, pid_t spared) {
  // One scan can miss a process whose parent ends during that scan.
  for (int empty_scans = 0; empty_scans < 2;) {
    const bool any = SignalDescendants(
        root, SIGKILL,
        [spared](const Descendant& process) { return process.pid != spared; });
    if (any) absl::SleepFor(absl::Milliseconds(5));
    empty_scans = any ? 0 : empty_scans + 1;
  }
}

bool ReapChildren() {
  pid_t ended = 0;
  while ((ended = waitpid(-1, nullptr, WNOHANG)) > 0) {
  }
  return ended == 0;
}

}  // namespace quorate::tools
