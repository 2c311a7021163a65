#include "tools/common/interrupt.h"

#include <fcntl.h>
#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <csignal>
#include <cstdint>
#include <limits>

#include "absl/time/time.h"
#include "coord/base/check.h"
#include "coord/runtime/monotonic_clock.h"

namespace quorate::tools {
namespace {

constexpr int64_t kSameSignalMs = 50;

// Where the handler writes to; -1: nobody waits.
std::atomic<int> write_end = -1;
std::atomic<bool> has_come = false;
std::atomic<int64_t> first_signal_ms = 0;
std::atomic<bool> has_come_again = false;
std::atomic<bool> came_from_keyboard = false;
std::atomic<int> caught_signal = 0;

void HandleSignal(int signal, siginfo_t* info, void* /*context*/) {
  if (signal == SIGINT && info->si_code == SI_KERNEL) came_from_keyboard = true;
  caught_signal = signal;
  if (!has_come) first_signal_ms = MonotonicMs();
  if (signal != SIGPIPE && MonotonicMs() - first_signal_ms >= kSameSignalMs)
    has_come_again = true;
  has_come = true;
  const int error = errno;
  const int fd = write_end.load();
  // If the pipe is full, it is readable already.
  if (fd >= 0 && write(fd, "!", 1) < 0) {
  }
  errno = error;
}

void HandleUnlessIgnored(int signal, const struct sigaction& action,
                         struct sigaction& before) {
  sigaction(signal, nullptr, &before);
  if (before.sa_handler != SIG_IGN) sigaction(signal, &action, nullptr);
}

}  // namespace

Interrupt::Interrupt() {
  int ends[2];
  QUORATE_CHECK(write_end.load() < 0);
  QUORATE_CHECK(pipe2(ends, O_CLOEXEC | O_NONBLOCK) == 0);
  read_end_ = ends[0];
  write_end = ends[1];
  has_come = false;
  has_come_again = false;
  came_from_keyboard = false;
  struct sigaction action = {};
  action.sa_sigaction = HandleSignal;
  action.sa_flags = SA_SIGINFO;
  sigaction(SIGINT, &action, &before_int_);
  sigaction(SIGTERM, &action, &before_term_);
  HandleUnlessIgnored(SIGHUP, action, before_hup_);
  HandleUnlessIgnored(SIGPIPE, action, before_pipe_);
}

Interrupt::~Interrupt() {
  sigaction(SIGINT, &before_int_, nullptr);
  sigaction(SIGTERM, &before_term_, nullptr);
  sigaction(SIGHUP, &before_hup_, nullptr);
  sigaction(SIGPIPE, &before_pipe_, nullptr);
  close(write_end.exchange(-1));
  close(read_end_);
}

bool Interrupt::HasCome() const { return has_come; }

bool Interrupt::HasComeAgain() const { return has_come_again; }

bool Interrupt::CameFromKeyboard() const { return came_from_keyboard; }

int Interrupt::TakeCaughtSignal() { return caught_signal.exchange(0); }

bool Interrupt::Wait(absl::Duration timeout) const {
  const int64_t ms = std::clamp<int64_t>(absl::ToInt64Milliseconds(timeout), 0,
                                         std::numeric_limits<int>::max());
  pollfd waited = {.fd = read_end_, .events = POLLIN, .revents = 0};
  return poll(&waited, 1, static_cast<int>(ms)) != 0;
}

}  // namespace quorate::tools
