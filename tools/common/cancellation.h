// Cancellation: lets Ctrl-C end one command of the interactive shell. Outside
// the shell, the signal ends the process. A command that has an Interrupt of
// its own handles the signal itself, and is not cancelled.

#ifndef QUORATE_TOOLS_COMMON_CANCELLATION_H_
#define QUORATE_TOOLS_COMMON_CANCELLATION_H_

#include <csignal>
#include <stop_token>
#include <thread>

#include "absl/status/status.h"
#include "absl/time/time.h"

namespace quorate::tools {

// While it lives, SIGINT only affects the functions below. Create at most
// one at a time, on the main thread.
class CancellableCommand {
 public:
  CancellableCommand();
  CancellableCommand(const CancellableCommand&) = delete;
  CancellableCommand& operator=(const CancellableCommand&) = delete;
  ~CancellableCommand();

  static bool IsRunning();

 private:
  struct sigaction before_ = {};
  std::thread stopper_;  // A signal handler may not run stop callbacks.
};

// Both return Interrupted once the command is cancelled. Thread-safe.
absl::Status CheckNotCancelled();
absl::Status SleepUnlessCancelled(absl::Duration time);

// For the options of clients. It is stopped when this or a later command is
// cancelled; the commands after that get a new one.
std::stop_token CancellationToken();

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_COMMON_CANCELLATION_H_
