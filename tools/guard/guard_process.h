// The two processes between quorate and a user's command:
//
//   quorate -> guard -> launcher -> command
//
// Both are subreapers, so no process of a command can leave their descendants.
// They block all signals, and keep the files that were open at the fork.
//
// The launcher starts one command for each request. If a command has left
// processes, the next request goes to a new launcher, and the guard inherits
// them. A launcher's descendants thus always belong to the latest command. A
// worker's launcher is also replaced after a signal to end, which would stay
// pending, and count against every later command.
//
// The guard has its own session, so it survives a signal for quorate's process
// group. It kills all its descendants when quorate or the launcher is killed.

#ifndef QUORATE_TOOLS_GUARD_GUARD_PROCESS_H_
#define QUORATE_TOOLS_GUARD_GUARD_PROCESS_H_

#include <sys/types.h>

#include <optional>
#include <string>
#include <vector>

namespace quorate::tools {

struct GuardPlan {
  std::vector<std::string> words;
  // Whether the launcher has its own session, and each command its own group.
  bool has_own_session = false;
  int socket = -1;  // the launcher's end
};

struct Launch {
  pid_t launcher = 0;
  pid_t command = 0;
  int error = 0;  // the errno of fork or exec
};

struct CommandEnd {
  int wait_status = 0;
  // Whether the launcher has been told to end. Under gVisor, /proc does not
  // show that.
  bool is_launcher_signalled = false;
};

// Call it in a forked child of `parent`, which must have had a single thread.
[[noreturn]] void RunGuard(pid_t parent, GuardPlan plan);

// These use quorate's end of the socket, and return nullopt if the guard has
// ended. Each entry of `environment` ends with a zero byte.
std::optional<Launch> RequestLaunch(int socket, std::string environment,
                                    int input_fd);
// Waits for the end of a launched command.
std::optional<CommandEnd> ReceiveCommandEnd(int socket);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_GUARD_GUARD_PROCESS_H_
