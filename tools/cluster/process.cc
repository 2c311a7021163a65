#include "tools/cluster/process.h"

#include <fcntl.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "absl/cleanup/cleanup.h"
#include "absl/memory/memory.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/string_view.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/posix_file_system.h"
#include "tools/common/atomic_file.h"
#include "tools/common/failure.h"
#include "tools/common/fd.h"
#include "tools/common/proc_stat.h"

namespace quorate::tools {
namespace {

constexpr size_t kMaxProcBytes = 64 << 10;

std::string BootId() {
  const absl::StatusOr<std::string> text =
      ReadFile("/proc/sys/kernel/random/boot_id", kMaxProcBytes);
  return text.ok() ? std::string(absl::StripAsciiWhitespace(*text)) : "";
}

// What happens in the child. Only what is safe after a fork of a program with
// threads: no allocation, no locks.
struct ChildPlan {
  const char* executable;
  char* const* arguments;
  char* const* environment;
  const char* working_directory;
  int output_fd;
  int log_fd;
  int null_fd;
  int go_fd;      // a byte: run; the end: do not
  int result_fd;  // gets errno if it could not run
  bool ends_with_us;
};

[[noreturn]] void RunChild(const ChildPlan& plan) {
  // Before the wait: if the parent is gone already, that finds out.
  if (plan.ends_with_us) prctl(PR_SET_PDEATHSIG, SIGKILL);
  // That it is there shows whose it is, should the parent die early.
  const int chdir_error = chdir(plan.working_directory) == 0 ? 0 : errno;
  char go = 0;
  ssize_t got;
  do {
    got = read(plan.go_fd, &go, 1);
  } while (got < 0 && errno == EINTR);
  if (got != 1) _exit(127);
  sigset_t none;
  sigemptyset(&none);
  sigprocmask(SIG_SETMASK, &none, nullptr);
  struct sigaction standard = {};
  standard.sa_handler = SIG_DFL;
  for (const int number : {SIGINT, SIGTERM, SIGPIPE, SIGHUP, SIGQUIT}) {
    sigaction(number, &standard, nullptr);
  }
  setsid();
  errno = chdir_error;
  if (chdir_error == 0 && dup2(plan.null_fd, STDIN_FILENO) >= 0 &&
      dup2(plan.output_fd, STDOUT_FILENO) >= 0 &&
      dup2(plan.log_fd, STDERR_FILENO) >= 0) {
    // Everything else is ours; close_range() marks what was not marked.
    constexpr unsigned kCloseOnExec = 1u << 2;
    syscall(SYS_close_range, 3u, ~0u, kCloseOnExec);
    execve(plan.executable, plan.arguments, plan.environment);
  }
  const int error = errno;
  if (write(plan.result_fd, &error, sizeof(error)) < 0) _exit(126);
  _exit(127);
}

// Our environment with `changes`, which must outlive it.
std::vector<char*> EnvironmentWith(const std::vector<std::string>& changes) {
  std::vector<char*> all;
  for (char** own = environ; *own != nullptr; ++own) {
    const absl::string_view variable = *own;
    const absl::string_view name = variable.substr(0, variable.find('=') + 1);
    const bool changed = std::any_of(changes.begin(), changes.end(),
                                     [&](const std::string& change) {
                                       return absl::StartsWith(change, name);
                                     });
    if (!changed) all.push_back(*own);
  }
  for (const std::string& change : changes) {
    all.push_back(const_cast<char*>(change.c_str()));
  }
  all.push_back(nullptr);
  return all;
}

// Reads errno from the child, or finds that it runs.
int AwaitStart(int result_fd) {
  int error = 0;
  ssize_t got;
  do {
    got = read(result_fd, &error, sizeof(error));
  } while (got < 0 && errno == EINTR);
  return got == sizeof(error) ? error : 0;
}

absl::StatusOr<Process> Release(const StartOptions& options, pid_t child,
                                Fd& go, Fd& result) {
  const auto give_up = [&](const absl::Status& status) {
    go.Close();  // The child ends without having run.
    waitpid(child, nullptr, 0);
    return status;
  };
  const std::optional<ProcStat> stat = ReadProcStat(child);
  if (!stat) return give_up(LocalError("/proc does not show our child"));
  Process process{
      .pid = child, .start_ticks = stat->start_ticks, .boot_id = BootId()};
  const absl::Status recorded =
      options.record ? options.record(process) : absl::OkStatus();
  if (!recorded.ok()) return give_up(recorded);
  if (write(go.get(), "!", 1) != 1) {
    return give_up(SystemError("cannot start the process", errno));
  }
  const int error = AwaitStart(result.get());
  if (error != 0) {
    return give_up(
        SystemError(absl::StrCat("cannot run ", options.executable), error));
  }
  return process;
}

}  // namespace

ProcessState StateOf(const Process& process) {
  if (process.pid <= 0) return ProcessState::kGone;
  const std::optional<ProcStat> stat = ReadProcStat(process.pid);
  if (!stat || stat->HasEnded() || stat->start_ticks != process.start_ticks ||
      process.boot_id != BootId()) {
    return ProcessState::kGone;
  }
  return stat->state == 'T' ? ProcessState::kPaused : ProcessState::kRunning;
}

Process ProcessWithPid(int pid) {
  const std::optional<ProcStat> stat = ReadProcStat(pid);
  if (!stat) return {};
  return {.pid = pid, .start_ticks = stat->start_ticks, .boot_id = BootId()};
}

bool RunsElsewhere(const Process& process, const std::string& directory) {
  if (StateOf(process) == ProcessState::kGone) return false;
  const std::string link = absl::StrCat("/proc/", process.pid, "/cwd");
  // It may have been deleted under the process, and another one put in its
  // place: the process is ours all the same.
  std::error_code error;
  const std::filesystem::path path =
      std::filesystem::weakly_canonical(directory, error);
  if (error) return false;
  const std::filesystem::path name = std::filesystem::read_symlink(link, error);
  if (error || name == absl::StrCat(path.string(), " (deleted)")) return false;
  // Else not by name: the directory may have been renamed meanwhile.
  struct stat its = {};
  struct stat ours = {};
  if (stat(link.c_str(), &its) != 0) return false;
  return stat(directory.c_str(), &ours) != 0 || its.st_dev != ours.st_dev ||
         its.st_ino != ours.st_ino;
}

absl::StatusOr<Process> StartDetached(const StartOptions& options) {
  constexpr int kAppend = O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC;
  const Fd log(open(options.log_path.c_str(), kAppend, 0600));
  if (log.get() < 0) {
    return SystemError(absl::StrCat("cannot open ", options.log_path), errno);
  }
  const std::string& output_path =
      options.output_path.empty() ? options.log_path : options.output_path;
  const Fd output(open(output_path.c_str(), kAppend, 0600));
  if (output.get() < 0) {
    return SystemError(absl::StrCat("cannot open ", output_path), errno);
  }
  const Fd null(open("/dev/null", O_RDONLY | O_CLOEXEC));
  int go[2];
  int result[2];
  if (pipe2(go, O_CLOEXEC) != 0) return SystemError("pipe", errno);
  Fd go_read(go[0]);
  Fd go_write(go[1]);
  if (pipe2(result, O_CLOEXEC) != 0) return SystemError("pipe", errno);
  Fd result_read(result[0]);
  Fd result_write(result[1]);

  std::vector<char*> arguments = {
      const_cast<char*>(options.executable.c_str())};
  for (const std::string& argument : options.arguments) {
    arguments.push_back(const_cast<char*>(argument.c_str()));
  }
  arguments.push_back(nullptr);
  const std::vector<char*> environment = EnvironmentWith(options.environment);
  const ChildPlan plan{.executable = options.executable.c_str(),
                       .arguments = arguments.data(),
                       .environment = environment.data(),
                       .working_directory = options.working_directory.c_str(),
                       .output_fd = output.get(),
                       .log_fd = log.get(),
                       .null_fd = null.get(),
                       .go_fd = go_read.get(),
                       .result_fd = result_write.get(),
                       .ends_with_us = options.ends_with_us};
  const pid_t child = fork();
  if (child < 0) return SystemError("cannot start a process", errno);
  if (child == 0) {
    // Else the end of the pipe would never come.
    close(go_write.get());
    RunChild(plan);
  }
  result_write.Close();
  go_read.Close();
  return Release(options, child, go_write, result_read);
}

namespace {

bool StandsStill(int pid) {
  for (const auto& thread :
       storage::EntriesOf(absl::StrCat("/proc/", pid, "/task"))) {
    const absl::StatusOr<std::string> text =
        ReadFile(thread / "stat", kMaxProcBytes);
    const std::optional<ProcStat> stat =
        text.ok() ? ParseProcStat(*text) : std::nullopt;
    if (stat.has_value() && !absl::StrContains("TtZX", stat->state)) {
      return false;
    }
  }
  return true;
}

// Each thread stops when it gets to run, so on a busy machine some go on for a
// while. Somebody else may resume them meanwhile.
void AwaitStandstill(int pid) {
  const absl::Time deadline = absl::Now() + absl::Seconds(5);
  while (!StandsStill(pid) && absl::Now() < deadline) {
    absl::SleepFor(absl::Milliseconds(1));
  }
}

}  // namespace

absl::Status SendSignal(const Process& process, int signal) {
  if (process.pid <= 0) return absl::OkStatus();
  // The descriptor stays with the process that it was opened for, so nobody
  // can take over the pid between the look and the signal.
  const Fd fd(static_cast<int>(syscall(SYS_pidfd_open, process.pid, 0)));
  const bool by_pid = fd.get() < 0 && errno == ENOSYS;
  if (fd.get() < 0 && !by_pid) return absl::OkStatus();
  if (StateOf(process) == ProcessState::kGone) return absl::OkStatus();
  const long result =
      by_pid ? kill(process.pid, signal)
             : syscall(SYS_pidfd_send_signal, fd.get(), signal, nullptr, 0);
  if (result != 0 && errno != ESRCH) {
    return SystemError(absl::StrCat("cannot signal process ", process.pid),
                       errno);
  }
  if (signal == SIGSTOP) AwaitStandstill(process.pid);
  return absl::OkStatus();
}

bool WaitUntilGone(const Process& process, absl::Duration timeout) {
  const absl::Time deadline = absl::Now() + timeout;
  while (StateOf(process) != ProcessState::kGone) {
    if (absl::Now() >= deadline) return false;
    absl::SleepFor(absl::Milliseconds(10));
  }
  return true;
}

std::optional<int> TakeExitCode(const Process& process) {
  int status = 0;
  if (process.pid <= 0 ||
      waitpid(process.pid, &status, WNOHANG) != process.pid) {
    return std::nullopt;
  }
  return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

std::string LastLine(const std::string& path) {
  std::ifstream file(path, std::ios::binary);
  constexpr std::streamoff kMaxBytes = 4096;
  file.seekg(0, std::ios::end);
  const std::streamoff size = file.tellg();
  if (size <= 0) return "";
  file.seekg(std::max<std::streamoff>(0, size - kMaxBytes));
  std::string last;
  std::string line;
  while (std::getline(file, line)) {
    if (!absl::StripAsciiWhitespace(line).empty()) last = line;
  }
  return last;
}

absl::StatusOr<std::unique_ptr<ChildProcess>> ChildProcess::Start(
    StartOptions options) {
  options.ends_with_us = true;
  ASSIGN_OR_RETURN(Process process, StartDetached(options));
  return absl::WrapUnique(
      new ChildProcess(std::move(process), std::move(options.log_path)));
}

absl::Status ChildProcess::Run(StartOptions options, absl::Duration timeout) {
  const std::string command = absl::StrCat(
      options.executable, " ", absl::StrJoin(options.arguments, " "));
  ASSIGN_OR_RETURN(const std::unique_ptr<ChildProcess> child,
                   Start(std::move(options)));
  const std::optional<int> code = child->Wait(timeout);
  if (code == 0) return absl::OkStatus();
  return LocalError(
      absl::StrCat(command,
                   code ? absl::StrCat(" exited with code ", *code)
                        : absl::StrCat(" did not exit within ",
                                       absl::FormatDuration(timeout)),
                   ": ", child->LastLogLine()));
}

std::optional<int> ChildProcess::Wait(absl::Duration timeout) {
  if (!WaitUntilGone(process_, timeout)) return std::nullopt;
  const std::lock_guard<std::mutex> lock(mutex_);
  // There is no exit code if we inherited an ignored SIGCHLD.
  if (!exit_code_) exit_code_ = TakeExitCode(process_).value_or(-1);
  return exit_code_;
}

absl::StatusOr<int> ChildProcess::Kill() {
  constexpr absl::Duration kTimeout = absl::Seconds(20);
  RETURN_IF_ERROR(Signal(SIGKILL));
  if (const std::optional<int> code = Wait(kTimeout)) return *code;
  return LocalError(absl::StrCat("process ", pid(), " survived SIGKILL"));
}

absl::StatusOr<int> ChildProcess::Stop(absl::Duration timeout) {
  RETURN_IF_ERROR(Signal(SIGTERM));
  if (const std::optional<int> code = Wait(timeout)) return *code;
  return Kill();
}

}  // namespace quorate::tools
