// Cancellation: lets Ctrl-C end one command of the interactive shell. Outside
// the shell, the signal ends the process. A command that has an Interrupt of
// its own handles the signal itself, and is not cancelled.

#ifndef QUORATE_TOOLS_COMMON_CANCELLATION_H_
#define QUORATE_TOOLS_COMMON_CANCELLATION_H_

#include <csignal>

#include "absl/status/status.h"
#include "absl/time/time.h"

namespace quorate::tools {

// While it lives, SIGINT only makes the functions below fail. Create at most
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
};

// Both return Interrupted once the command is cancelled. Thread-safe.
absl::Status CheckNotCancelled();
absl::Status SleepUnlessCancelled(absl::Duration time);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_COMMON_CANCELLATION_H_
