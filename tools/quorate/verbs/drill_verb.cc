// `quorate drill`: parses the command line and executes quorate-drill, which is
// a separate program because it needs ZooKeeper's client library.

#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <iostream>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/time/time.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/command_line.h"
#include "tools/cluster/find_program.h"
#include "tools/common/atomic_file.h"
#include "tools/common/drill_flags.h"
#include "tools/common/exit_code.h"
#include "tools/common/failure.h"
#include "tools/common/interrupt.h"
#include "tools/quorate/context.h"
#include "tools/quorate/verbs/verbs.h"

namespace quorate::tools {
namespace {

// The drill may be installed elsewhere than quorate, so it is given the paths
// of the servers that quorate finds. It reports a missing server itself.
void ResolveServers(const std::string& caller, DrillOptions& options) {
  options.coordd =
      FindProgram(caller, "coordd", options.coordd).value_or(options.coordd);
  if (options.drill != "outage") return;
  options.brokerd =
      FindProgram(caller, "brokerd", options.brokerd).value_or(options.brokerd);
}

absl::StatusOr<std::string> FindDrill(const std::string& caller,
                                      const std::string& coordd) {
  const std::string beside_coordd =
      coordd.empty() ? "" : DirectoryOf(coordd) + "/quorate-drill";
  absl::StatusOr<std::string> path =
      FindProgram(caller, "quorate-drill", "", beside_coordd);
  if (path.ok()) return path;
  // A wrong --coordd is the likelier cause.
  if (!coordd.empty()) {
    RETURN_IF_ERROR(FindProgram(caller, "coordd", coordd).status());
  }
  return LocalError(
      "there is no executable quorate-drill beside quorate or coordd; build it "
      "with tools/build and install it in the same directory");
}

// Returns an error that only carries the drill's exit code, because the drill
// has already printed the message.
absl::Status StatusOf(int wait_status) {
  if (WIFSIGNALED(wait_status)) {
    return LocalError(absl::StrCat("quorate-drill was killed by signal ",
                                   WTERMSIG(wait_status)));
  }
  switch (static_cast<ExitCode>(WEXITSTATUS(wait_status))) {
    case ExitCode::kOk:
      return absl::OkStatus();
    case ExitCode::kAnswered:
      return AlreadyTold(absl::UnknownError(""));
    case ExitCode::kUsage:
      return AlreadyTold(UsageError(""));
    case ExitCode::kUnreachable:
      return AlreadyTold(TimeoutError(""));
    case ExitCode::kRefused:
      return AlreadyTold(PinnedError(""));
    case ExitCode::kLocal:
      return AlreadyTold(LocalError(""));
    case ExitCode::kNotObserved:
      return AlreadyTold(NotObservedError(""));
  }
  return LocalError("cannot run quorate-drill");
}

// quorate's shell has to outlive the drill, so it runs the drill as a child.
absl::Status RunAsChild(const std::vector<char*>& argv) {
  const Interrupt interrupt;
  const pid_t child = fork();
  if (child < 0) return SystemError("cannot start quorate-drill", errno);
  if (child == 0) {
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    sigset_t none;
    sigemptyset(&none);
    sigprocmask(SIG_SETMASK, &none, nullptr);
    execv(argv[0], argv.data());
    _exit(127);
  }
  int wait_status = 0;
  int flags = WNOHANG;
  while (true) {
    const pid_t ended = waitpid(child, &wait_status, flags);
    if (ended == child) return StatusOf(wait_status);
    if (ended < 0 && errno != EINTR) return SystemError("waitpid", errno);
    if (flags == WNOHANG && interrupt.Wait(absl::Milliseconds(50))) {
      kill(child, SIGTERM);
      flags = 0;
    }
  }
}

absl::Status RunDrill(Context& context, DrillOptions options) {
  const std::string& caller = context.options().program;
  options.directory = context.options().directory;
  options.json = context.console().json;
  ResolveServers(caller, options);
  ASSIGN_OR_RETURN(std::string program, FindDrill(caller, options.coordd));
  std::vector<std::string> arguments = ArgumentsOf(options);
  std::vector<char*> argv = {program.data()};
  for (std::string& argument : arguments) argv.push_back(argument.data());
  argv.push_back(nullptr);
  context.console().out.flush();
  if (context.in_shell()) return RunAsChild(argv);
  execv(argv[0], argv.data());
  return SystemError(absl::StrCat("cannot run ", program), errno);
}

}  // namespace

void AddDrillVerb(CommandLine& line, Context& context) {
  Verb group =
      line.AddVerb("drill", "reproduce a split brain on real processes");
  AddDrillCommands(group, [&context](DrillOptions options) {
    return RunDrill(context, std::move(options));
  });
}

}  // namespace quorate::tools
