// GuardedCommand: a user's command that runs under a lock, or once for each
// message, together with all processes that it starts.
//
// Those processes are killed when this object is destroyed, and also when this
// process is killed; guard_process.h says how. Use it on the main thread only.

#ifndef QUORATE_TOOLS_GUARD_GUARDED_COMMAND_H_
#define QUORATE_TOOLS_GUARD_GUARDED_COMMAND_H_

#include <sys/types.h>
#include <unistd.h>

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/time/time.h"
#include "tools/common/fd.h"
#include "tools/guard/guard_process.h"

namespace quorate::tools {

class GuardedCommand {
 public:
  // A variable without a value is removed from the environment.
  using Variables = std::map<std::string, std::optional<std::string>>;
  enum class Terminal {
    kShared,  // It runs in our process group, and can be used interactively.
    kNone,    // Each run has its own process group, in another session.
  };
  enum class Daemons { kInclude, kExclude };

  GuardedCommand() = default;
  GuardedCommand(const GuardedCommand&) = delete;
  GuardedCommand& operator=(const GuardedCommand&) = delete;
  ~GuardedCommand();

  // Forks the guard. Call it once, before this process starts a thread.
  absl::Status Prepare(std::vector<std::string> words, Terminal terminal);
  // Searches PATH for `words[0]`, and adds `variables` to its environment. The
  // previous run must have ended. With kShared there can be only one run.
  // Local: it cannot be run.
  absl::Status Start(const Variables& variables, int input_fd = STDIN_FILENO);

  // The exit code, or 128 plus the signal's number; nullopt while it runs.
  std::optional<int> Poll() { return Await(absl::ZeroDuration()); }
  // The same, after waiting for its end for at most `timeout`.
  std::optional<int> Await(absl::Duration timeout);
  // Whether it has got SIGKILL, but not yet ended. A large process dies slowly.
  bool IsBeingKilled();
  // Whether a supervisor has told all processes to end, and not only this one.
  bool WasSignalled() const;
  // Returns a living process of the latest run, even one of another user, or 0.
  // A daemon is one that has started a session of its own.
  pid_t FindProcess(Daemons daemons);
  // Whether Poll() has seen a signal end it.
  bool was_killed() const { return was_killed_; }
  // Local: Start() or Poll() has found the guard dead, and killed the command.
  absl::Status CheckGuard() const;

  // Sends SIGTERM to the processes of all runs, and SIGKILL after `grace`, or
  // once `is_overdue` returns true. Returns when they have ended, or may not be
  // signalled.
  //
  // `after_ctrl_c`: the command's process group gets SIGINT instead, unless the
  // terminal has sent it. The command, and the processes that heard it, get all
  // of `grace` to end. Then those that ignore SIGINT, and their descendants,
  // get SIGTERM, and all get `grace` again.
  void Stop(absl::Duration grace, bool after_ctrl_c,
            absl::FunctionRef<bool()> is_overdue);
  // Kills what the latest run has left, but nothing of earlier runs.
  void KillLatestRun() const;
  // Ends the guard, and lets the remaining processes go on. Call nothing else
  // afterwards.
  void Release();

 private:
  void OnGuardLost();

  std::string program_;
  Terminal terminal_ = Terminal::kShared;
  pid_t guard_ = 0;  // 0 if there is none
  Fd socket_;
  Launch launch_;
  std::optional<int> exit_code_;
  bool was_killed_ = false;
  bool was_signalled_ = false;  // as the launcher reported with the exit code
};

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_GUARD_GUARDED_COMMAND_H_
