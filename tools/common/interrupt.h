// Interrupt: waiting for Ctrl-C (SIGINT), SIGTERM, the end of the terminal
// (SIGHUP), or a write that nobody reads any more (SIGPIPE, as with `| head`)
// in place of dying from it. The last two not if the process was started so
// that it ignores them, as by nohup.
//
// As long as one lives, the signals only make its file descriptor readable;
// afterwards they are what they were before. At most one at a time; made on the
// main thread.

#ifndef QUORATE_TOOLS_COMMON_INTERRUPT_H_
#define QUORATE_TOOLS_COMMON_INTERRUPT_H_

#include <csignal>

#include "absl/time/time.h"

namespace quorate::tools {

class Interrupt {
 public:
  Interrupt();
  Interrupt(const Interrupt&) = delete;
  Interrupt& operator=(const Interrupt&) = delete;
  ~Interrupt();

  // Readable once a signal has come.
  int fd() const { return read_end_; }
  // On any thread, and without a call to the system.
  bool HasCome() const;
  // Whether a second signal other than SIGPIPE has come. One that follows the
  // first at once does not count, because `timeout` signals both its child and
  // its process group.
  bool HasComeAgain() const;
  // Whether Ctrl-C was typed. The terminal signals the whole process group
  // then.
  bool CameFromKeyboard() const;
  // True as soon as a signal has come, false after `timeout`.
  bool Wait(absl::Duration timeout) const;

  // Returns the last signal that any Interrupt has caught since the previous
  // call, or 0. A command may succeed although a signal was meant to end it.
  static int TakeCaughtSignal();

 private:
  int read_end_ = -1;
  struct sigaction before_int_ = {};
  struct sigaction before_term_ = {};
  struct sigaction before_hup_ = {};
  struct sigaction before_pipe_ = {};
};

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_COMMON_INTERRUPT_H_
