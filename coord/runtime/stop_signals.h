// StopSignals: how coordd and brokerd react to SIGTERM, SIGINT and SIGHUP.
//
// While the server starts, a signal ends the process at once. While it runs,
// the first signal asks for an orderly shutdown, and another one that comes a
// second or more later ends the process.

#ifndef QUORATE_COORD_RUNTIME_STOP_SIGNALS_H_
#define QUORATE_COORD_RUNTIME_STOP_SIGNALS_H_

#include <atomic>
#include <cstdint>

#include "coord/runtime/signal_thread.h"
#include "coord/runtime/stop_latch.h"

namespace quorate::server {

// Thread-safe.
class StopSignals {
 public:
  // Create it before any other thread. `latch` must outlive it.
  explicit StopSignals(StopLatch& latch) : latch_(latch) {}

  void SetRunning() { is_running_.store(true); }
  // Ends the process if a signal has come already.
  void SetRestarting();

 private:
  void OnSignal(int number);

  StopLatch& latch_;
  std::atomic<bool> is_running_ = false;
  int64_t first_us_ = 0;  // used only by the thread
  const SignalThread thread_{[this](int number) { OnSignal(number); }};
};

}  // namespace quorate::server

#endif  // QUORATE_COORD_RUNTIME_STOP_SIGNALS_H_
