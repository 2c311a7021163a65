#include "tools/guard/guarded_command.h"

#include <poll.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <initializer_list>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "absl/time/clock.h"
#include "coord/runtime/monotonic_clock.h"
#include "tools/common/atomic_file.h"
#include "tools/common/failure.h"
#include "tools/guard/descendants.h"

namespace quorate::tools {
namespace {

// Each entry ends with a zero byte.
std::string EnvironmentWith(const GuardedCommand::Variables& variables) {
  constexpr absl::string_view kEnd("\0", 1);
  std::string environment;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string text = *entry;
    if (!variables.contains(text.substr(0, text.find('='))))
      absl::StrAppend(&environment, text, kEnd);
  }
  for (const auto& [name, value] : variables) {
    if (value) absl::StrAppend(&environment, name, "=", *value, kEnd);
  }
  return environment;
}

// Returns the socket's events, or 0 after `timeout` or a signal.
int AwaitEvents(const Fd& socket, absl::Duration timeout) {
  pollfd waited = {.fd = socket.get(), .events = POLLIN, .revents = 0};
  poll(&waited, 1, static_cast<int>(absl::ToInt64Milliseconds(timeout)));
  return waited.revents;
}

// Whether one of `signals` is pending for a process. Returns nullopt if /proc
// does not show the process.
std::optional<bool> IsPending(pid_t pid, std::initializer_list<int> signals) {
  const auto status = ReadFile(absl::StrCat("/proc/", pid, "/status"), 1 << 20);
  if (!status.ok() || !CanFindDescendants()) return std::nullopt;
  constexpr char kPending[] = "\nShdPnd:";
  const size_t at = status->find(kPending);
  if (at == std::string::npos) return false;
  const uint64_t pending =
      std::strtoull(status->c_str() + at + std::strlen(kPending), nullptr, 16);
  return std::ranges::any_of(signals, [&](int signal) {
    return (pending & (1U << (signal - 1))) != 0;
  });
}

}  // namespace

GuardedCommand::~GuardedCommand() {
  if (guard_ == 0) return;
  if ((AwaitEvents(socket_, absl::ZeroDuration()) & POLLHUP) != 0) {
    OnGuardLost();
  } else {
    KillDescendants(guard_, launch_.launcher);
    Release();
  }
}

absl::Status GuardedCommand::Prepare(std::vector<std::string> words,
                                     Terminal terminal) {
  program_ = words.front();
  terminal_ = terminal;
  int ends[2];
  if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0)
    return SystemError("cannot run " + program_, errno);
  socket_ = Fd(ends[0]);
  const Fd far_end(ends[1]);
  // If the guard is killed, the command's processes become our children.
  prctl(PR_SET_CHILD_SUBREAPER, 1);
  // If our parent ignored SIGCHLD, exit codes would be lost.
  std::signal(SIGCHLD, SIG_DFL);
  const pid_t parent = getpid();
  const pid_t pid = fork();
  if (pid < 0) return SystemError("cannot run " + program_, errno);
  if (pid == 0) {
    socket_.Close();
    RunGuard(parent, {.words = std::move(words),
                      .has_own_session = terminal == Terminal::kNone,
                      .socket = far_end.get()});
  }
  guard_ = pid;
  return absl::OkStatus();
}

absl::Status GuardedCommand::Start(const Variables& variables, int input_fd) {
  const std::optional<Launch> launch =
      RequestLaunch(socket_.get(), EnvironmentWith(variables), input_fd);
  if (!launch) {
    OnGuardLost();
    return CheckGuard();
  }
  launch_ = *launch;
  exit_code_.reset();
  was_signalled_ = false;
  if (launch_.error == 0) return absl::OkStatus();
  return SystemError("cannot run " + program_, launch_.error);
}

std::optional<int> GuardedCommand::Await(absl::Duration timeout) {
  ReapChildren();  // As PID 1, this process inherits a container's orphans.
  if (exit_code_ || AwaitEvents(socket_, timeout) == 0) return exit_code_;
  const std::optional<CommandEnd> end = ReceiveCommandEnd(socket_.get());
  if (!end) OnGuardLost();
  const int status = end ? end->wait_status : W_EXITCODE(0, SIGKILL);
  was_signalled_ = end && end->is_launcher_signalled;
  was_killed_ = WIFSIGNALED(status);
  exit_code_ = was_killed_ ? 128 + WTERMSIG(status) : WEXITSTATUS(status);
  return exit_code_;
}

absl::Status GuardedCommand::CheckGuard() const {
  if (guard_ != 0) return absl::OkStatus();
  return LocalError(absl::StrCat(
      "cannot keep ", program_,
      " running, because its process command-guard "
      "was killed or could not fork; check ulimit -u, and start again"));
}

bool GuardedCommand::IsBeingKilled() {
  const std::optional<bool> is_pending = IsPending(launch_.command, {SIGKILL});
  // If the process is gone, the launcher is about to report its exit code.
  if (!is_pending) Await(absl::Milliseconds(100));
  return is_pending.value_or(false);
}

// The launcher blocks all signals, so they stay pending there.
bool GuardedCommand::WasSignalled() const {
  return was_signalled_ ||
         IsPending(launch_.launcher, {SIGTERM, SIGINT, SIGHUP}).value_or(false);
}

pid_t GuardedCommand::FindProcess(Daemons daemons) {
  if (guard_ == 0 || launch_.launcher == 0 || launch_.error != 0) return 0;
  if (!Poll()) return launch_.command;
  for (const Descendant& process : DescendantsOf(launch_.launcher)) {
    if (daemons == Daemons::kInclude ||
        getsid(process.pid) == getsid(launch_.launcher))
      return process.pid;
  }
  return 0;
}

void GuardedCommand::Stop(absl::Duration grace, bool after_ctrl_c,
                          absl::FunctionRef<bool()> is_overdue) {
  int64_t start_ms = MonotonicMs();
  const auto has_time = [&] {
    return !is_overdue() &&
           absl::Milliseconds(MonotonicMs() - start_ms) < grace;
  };
  const auto send = [&](int signal, const auto& is_meant) {
    if (!CanFindDescendants()) {
      const pid_t pid = launch_.command;
      return !Poll() &&
             is_meant(Descendant{.pid = pid, .group = getpgid(pid)}) &&
             kill(pid, signal) == 0;
    }
    return guard_ != 0 &&
           SignalDescendants(guard_, signal, [&](const Descendant& process) {
             return process.pid != launch_.launcher && is_meant(process);
           });
  };
  constexpr absl::Duration kStopPoll = absl::Milliseconds(20);
  const bool is_shared = terminal_ == Terminal::kShared;
  pid_t group = getpgrp();
  if (!is_shared) group = Poll() ? -1 : getpgid(launch_.command);
  if (after_ctrl_c && !is_shared && group > 0) killpg(group, SIGINT);
  const bool was_sent = send(SIGTERM, [&](const Descendant& process) {
    return !after_ctrl_c || process.group != group;
  });
  if (after_ctrl_c) {
    const auto hears = [&](const Descendant& process) {
      return process.group == group && !process.ignores_sigint;
    };
    // A process that ignores SIGINT may have started others since Ctrl-C.
    const auto may_have_missed_it = [&](const Descendant& process) {
      return process.group == group &&
             (process.ignores_sigint || process.ancestor_ignores_sigint);
    };
    // A wrapper around the real job may end long before that job does.
    // A script in system() ignores SIGINT until a moment after its step's end.
    constexpr int kQuietPolls = 10;
    for (int quiet = 0; quiet < kQuietPolls && has_time();) {
      quiet = !Poll() || send(0, hears) ? 0 : quiet + 1;
      if (quiet > 0 && !send(0, may_have_missed_it)) break;
      absl::SleepFor(kStopPoll);
    }
    if (send(SIGTERM, may_have_missed_it)) start_ms = MonotonicMs();
  }
  for (bool waits = was_sent || after_ctrl_c; waits;) {
    absl::SleepFor(kStopPoll);
    waits = has_time() && send(0, [](const Descendant&) { return true; });
  }
  if (guard_ != 0) KillDescendants(guard_, launch_.launcher);
  // The launcher reports the exit code soon, unless it has been stopped.
  while (!Poll() && (kill(launch_.command, SIGKILL) == 0 || errno == ESRCH)) {
    kill(launch_.launcher, SIGCONT);
    Await(kStopPoll);
  }
}

void GuardedCommand::KillLatestRun() const {
  if (guard_ != 0) KillDescendants(launch_.launcher);
}

void GuardedCommand::Release() {
  if (guard_ == 0) return;
  kill(guard_, SIGKILL);
  waitpid(std::exchange(guard_, 0), nullptr, 0);
  // The launcher dies with the guard. A container's PID 1 may never reap it.
  if (launch_.launcher != 0) waitpid(launch_.launcher, nullptr, 0);
  ReapChildren();
}

void GuardedCommand::OnGuardLost() {
  guard_ = 0;
  KillDescendants(getpid());
  ReapChildren();
}

}  // namespace quorate::tools
