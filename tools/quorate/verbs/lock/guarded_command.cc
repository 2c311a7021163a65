#include "tools/quorate/verbs/lock/guarded_command.h"

#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstddef>
#include <filesystem>
#include <map>
#include <optional>
#include <sstream>
#include <string>
#include <system_error>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "tools/common/atomic_file.h"
#include "tools/common/failure.h"

namespace quorate::tools {
namespace {

std::vector<char*> PointersTo(std::vector<std::string>& strings) {
  std::vector<char*> pointers;
  pointers.reserve(strings.size() + 1);
  for (std::string& string : strings) pointers.push_back(string.data());
  pointers.push_back(nullptr);
  return pointers;
}

std::vector<std::string> EnvironmentWith(
    const std::map<std::string, std::string>& variables) {
  std::vector<std::string> environment;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string text = *entry;
    if (!variables.contains(text.substr(0, text.find('=')))) {
      environment.push_back(text);
    }
  }
  for (const auto& [name, value] : variables) {
    environment.push_back(absl::StrCat(name, "=", value));
  }
  return environment;
}

// Maps the pid of each process to those of its children.
std::map<pid_t, std::vector<pid_t>> ReadProcessTree() {
  constexpr size_t kMaxStatBytes = 4096;
  std::map<pid_t, std::vector<pid_t>> children;
  std::error_code error;
  for (std::filesystem::directory_iterator entry("/proc", error), end;
       entry != end; entry.increment(error)) {
    pid_t pid = 0;
    if (!absl::SimpleAtoi(entry->path().filename().string(), &pid)) continue;
    // "PID (NAME) STATE PARENT ..."
    const std::string stat =
        ReadFile(entry->path() / "stat", kMaxStatBytes).value_or("");
    std::istringstream fields(stat.substr(stat.rfind(')') + 1));
    char state = 0;
    pid_t parent = 0;
    if (fields >> state >> parent) children[parent].push_back(pid);
  }
  return children;
}

// Returns whether any descendant of this process got the signal.
bool SignalDescendants(int signal, bool spare_our_group = false) {
  std::map<pid_t, std::vector<pid_t>> children = ReadProcessTree();
  std::vector<pid_t> pending = children[getpid()];
  bool any = false;
  while (!pending.empty()) {
    const pid_t pid = pending.back();
    pending.pop_back();
    pending.insert(pending.end(), children[pid].begin(), children[pid].end());
    if (spare_our_group && getpgid(pid) == getpgrp()) continue;
    any |= kill(pid, signal) == 0;
  }
  return any;
}

}  // namespace

absl::StatusOr<GuardedCommand> GuardedCommand::Start(
    std::vector<std::string> words,
    const std::map<std::string, std::string>& variables) {
  const std::string what = "cannot run " + words.front();
  std::vector<std::string> environment = EnvironmentWith(variables);
  const std::vector<char*> argv = PointersTo(words);
  const std::vector<char*> envp = PointersTo(environment);
  // Orphans of the command become our children, so that Stop() finds them.
  prctl(PR_SET_CHILD_SUBREAPER, 1);
  // If the parent ignored SIGCHLD, the exit code would be lost.
  std::signal(SIGCHLD, SIG_DFL);
  int report[2];  // carries errno if the exec fails
  if (pipe2(report, O_CLOEXEC) != 0) return SystemError(what, errno);
  const pid_t parent = getpid();
  const pid_t pid = fork();
  int error = pid < 0 ? errno : 0;
  if (pid == 0) {
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (getppid() == parent) execvpe(argv[0], argv.data(), envp.data());
    error = errno;
    _exit(write(report[1], &error, sizeof(error)) < 0 ? 126 : 127);
  }
  close(report[1]);
  while (read(report[0], &error, sizeof(error)) < 0 && errno == EINTR) {
  }
  close(report[0]);
  if (error != 0) return SystemError(what, error);
  return GuardedCommand(pid);
}

std::optional<int> GuardedCommand::Poll() {
  int status = 0;
  for (pid_t ended = 0; (ended = waitpid(-1, &status, WNOHANG)) > 0;) {
    if (ended != pid_) continue;
    exit_code_ =
        WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status);
  }
  return exit_code_;
}

void GuardedCommand::Stop(absl::Duration grace, bool after_ctrl_c) {
  const absl::Time deadline = absl::Now() + grace;
  SignalDescendants(SIGTERM, after_ctrl_c);
  do {
    absl::SleepFor(absl::Milliseconds(20));
    Poll();
  } while (SignalDescendants(absl::Now() < deadline ? 0 : SIGKILL));
}

}  // namespace quorate::tools
