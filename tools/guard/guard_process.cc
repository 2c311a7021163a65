#include "tools/guard/guard_process.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstring>

#include "tools/common/atomic_file.h"
#include "tools/common/fd.h"
#include "tools/guard/descendants.h"

namespace quorate::tools {
namespace {

enum class Transfer { kSend, kReceive };

// Sends or receives all of `data`, and with it the descriptor `*fd` if given.
bool TransferAll(Transfer direction, int socket, iovec data,
                 int* fd = nullptr) {
  while (data.iov_len > 0) {
    alignas(cmsghdr) char control[CMSG_SPACE(sizeof(int))] = {};
    msghdr message = {};
    message.msg_iov = &data;
    message.msg_iovlen = 1;
    if (fd != nullptr) {
      message.msg_control = control;
      message.msg_controllen = sizeof(control);
      cmsghdr* const header = CMSG_FIRSTHDR(&message);
      header->cmsg_len = CMSG_LEN(sizeof(int));
      header->cmsg_level = SOL_SOCKET;
      header->cmsg_type = SCM_RIGHTS;
      std::memcpy(control + CMSG_LEN(0), fd, sizeof(int));
    }
    const ssize_t count = direction == Transfer::kSend
                              ? sendmsg(socket, &message, MSG_NOSIGNAL)
                              : recvmsg(socket, &message, MSG_CMSG_CLOEXEC);
    if (count < 0 && errno == EINTR) continue;
    if (count <= 0) return false;
    if (fd != nullptr) std::memcpy(fd, control + CMSG_LEN(0), sizeof(int));
    fd = nullptr;
    data = {static_cast<char*>(data.iov_base) + count, data.iov_len - count};
  }
  return true;
}

template <typename T>
bool TransferValue(Transfer direction, int socket, T& value,
                   int* fd = nullptr) {
  return TransferAll(direction, socket, {&value, sizeof(value)}, fd);
}

bool TransferRequest(Transfer direction, int socket, std::string& environment,
                     int& input_fd) {
  size_t size = environment.size();
  if (!TransferValue(direction, socket, size, &input_fd)) return false;
  environment.resize(size);
  return TransferAll(direction, socket, {environment.data(), size});
}

// Returns a new process group, whose leader has exited and is not yet reaped,
// or -1. A command must not lead its group: `setsid JOB` would then fork, and
// report success at once.
[[gnu::noinline]] pid_t NewProcessGroup() {
  const pid_t pid = vfork();
  if (pid == 0) _exit(setpgid(0, 0));
  // Under QEMU, vfork() does not wait for the child.
  if (pid > 0) setpgid(pid, pid);
  return pid;
}

// Returns the child's pid, or -1. If the exec fails, the child writes errno to
// `report_fd`. With fork(), copying our memory map would cost more than a short
// command does.
[[gnu::noinline]] pid_t SpawnCommand(char* const* argv, char* const* envp,
                                     pid_t group, int input_fd, int report_fd) {
  const pid_t parent = getpid();
  sigset_t none;
  sigemptyset(&none);
  const pid_t pid = vfork();
  if (pid != 0) return pid;
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  sigprocmask(SIG_SETMASK, &none, nullptr);
  if ((group == 0 || setpgid(0, group) == 0) &&
      dup2(input_fd, STDIN_FILENO) >= 0 && getppid() == parent)
    execvpe(argv[0], argv, envp);
  _exit(write(report_fd, &errno, sizeof(errno)) < 0 ? 126 : 127);
}

Launch LaunchCommand(GuardPlan& plan, std::string& environment, Fd input) {
  std::vector<char*> argv;
  argv.reserve(plan.words.size() + 1);
  for (std::string& word : plan.words) argv.push_back(word.data());
  argv.push_back(nullptr);
  std::vector<char*> envp;
  for (size_t i = 0; i < environment.size(); i = environment.find('\0', i) + 1)
    envp.push_back(&environment[i]);
  envp.push_back(nullptr);
  const pid_t group = plan.has_own_session ? NewProcessGroup() : 0;
  if (group < 0) return {getpid(), -1, errno};
  int report[2];  // carries errno if the exec fails
  if (pipe2(report, O_CLOEXEC) != 0) return {getpid(), -1, errno};
  const pid_t pid =
      SpawnCommand(argv.data(), envp.data(), group, input.get(), report[1]);
  int error = pid < 0 ? errno : 0;
  close(report[1]);
  if (read(report[0], &error, sizeof(error)) < 0) error = errno;
  close(report[0]);
  if (error != 0 && pid > 0) waitpid(pid, nullptr, 0);
  return {getpid(), pid, error};
}

bool HasSignalToEnd() {
  sigset_t pending;
  sigpending(&pending);
  return sigismember(&pending, SIGTERM) == 1 ||
         sigismember(&pending, SIGINT) == 1 ||
         sigismember(&pending, SIGHUP) == 1;
}

// Runs one command to its end. Returns false if quorate has ended.
bool ServeRequest(GuardPlan& plan) {
  std::signal(SIGCHLD, SIG_IGN);  // The kernel reaps orphans while we wait.
  ReapChildren();
  pollfd request = {.fd = plan.socket, .events = POLLIN, .revents = 0};
  poll(&request, 1, -1);
  if ((request.revents & POLLHUP) != 0) return false;
  std::signal(SIGCHLD, SIG_DFL);
  // A new launcher takes the request. Only the first one can have a terminal.
  if (ReapChildren() || (plan.has_own_session && HasSignalToEnd())) _exit(0);
  std::string environment;
  int input_fd = -1;
  if (!TransferRequest(Transfer::kReceive, plan.socket, environment, input_fd))
    return false;
  Launch launch = LaunchCommand(plan, environment, Fd(input_fd));
  if (!TransferValue(Transfer::kSend, plan.socket, launch)) return false;
  if (launch.error != 0) return true;
  CommandEnd end;
  for (pid_t ended = 0; ended != launch.command;) {
    ended = wait(&end.wait_status);
    if (ended < 0) return false;
  }
  end.is_launcher_signalled = HasSignalToEnd();
  return TransferValue(Transfer::kSend, plan.socket, end);
}

// Returns the launcher's pid, or -1.
pid_t StartLauncher(GuardPlan& plan) {
  const pid_t guard = getpid();
  if (const pid_t pid = fork(); pid != 0) return pid;
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  prctl(PR_SET_CHILD_SUBREAPER, 1);
  if (plan.has_own_session) setsid();
  while (getppid() == guard && ServeRequest(plan)) {
  }
  KillDescendants(getpid());
  // A job's lock stays held while another user's process works on that job.
  while (wait(nullptr) > 0) {
  }
  _exit(1);
}

// Otherwise `pkill -9 quorate`, with or without -f, would kill the guard too.
void RenameGuard() {
  constexpr char kName[] = "command-guard";
  constexpr size_t kMaxArgumentBytes = 8 << 20;
  prctl(PR_SET_NAME, kName);
  const std::string arguments =
      ReadFile("/proc/self/cmdline", kMaxArgumentBytes).value_or("");
  if (std::strcmp(arguments.c_str(), program_invocation_name) == 0 &&
      arguments.size() >= sizeof(kName)) {
    std::memset(program_invocation_name, 0, arguments.size());
    std::memcpy(program_invocation_name, kName, sizeof(kName));
  }
}

}  // namespace

void RunGuard(pid_t parent, GuardPlan plan) {
  sigset_t signals;
  sigfillset(&signals);
  sigprocmask(SIG_SETMASK, &signals, nullptr);
  // A command must hear these, even if quorate was started to ignore them.
  std::signal(SIGINT, SIG_DFL);
  std::signal(SIGTERM, SIG_DFL);
  prctl(PR_SET_PDEATHSIG, SIGCHLD);
  prctl(PR_SET_CHILD_SUBREAPER, 1);
  RenameGuard();
  // The first launcher stays in quorate's process group, with its terminal.
  pid_t launcher = StartLauncher(plan);
  setsid();
  sigemptyset(&signals);
  sigaddset(&signals, SIGCHLD);
  while (launcher > 0 && getppid() == parent) {
    int status = 0;
    const pid_t ended = waitpid(-1, &status, WNOHANG);
    if (ended == launcher) launcher = status == 0 ? StartLauncher(plan) : -1;
    if (ended <= 0) sigwaitinfo(&signals, nullptr);
  }
  KillDescendants(getpid(), launcher);
  if (launcher > 0) {
    // The launcher's death kills at least the command itself.
    kill(launcher, CanFindDescendants() ? SIGCONT : SIGKILL);
    waitpid(launcher, nullptr, 0);
  }
  ReapChildren();
  _exit(0);
}

std::optional<Launch> RequestLaunch(int socket, std::string environment,
                                    int input_fd) {
  Launch launch;
  if (!TransferRequest(Transfer::kSend, socket, environment, input_fd) ||
      !TransferValue(Transfer::kReceive, socket, launch)) {
    return std::nullopt;
  }
  return launch;
}

std::optional<CommandEnd> ReceiveCommandEnd(int socket) {
  CommandEnd end;
  if (!TransferValue(Transfer::kReceive, socket, end)) return std::nullopt;
  return end;
}

}  // namespace quorate::tools
