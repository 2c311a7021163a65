// PinSaver: writes a broker's pin on a thread of its own. The pin comes from
// the thread that does the controller's work, which must not wait for the disk.
//
// Thread-safe, except for Stop().

#ifndef QUORATE_BROKER_SERVER_PIN_SAVER_H_
#define QUORATE_BROKER_SERVER_PIN_SAVER_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <utility>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "coord/client/session.h"
#include "coord/runtime/executor.h"

namespace quorate::broker {

class PinSaver {
 public:
  static constexpr int64_t kStallMs = 1'000;

  // `write` may block, and reports its own errors. Its calls never overlap.
  explicit PinSaver(std::function<void(const client::Pin&)> write)
      : write_(std::move(write)) {}
  ~PinSaver() { Stop(); }
  PinSaver(const PinSaver&) = delete;
  PinSaver& operator=(const PinSaver&) = delete;

  // Returns at once. The pin replaces one whose write has not begun.
  void Save(const client::Pin& pin) ABSL_LOCKS_EXCLUDED(mutex_);

  // Whether a write has been running for kStallMs or longer. `now_ms` is a
  // value of MonotonicMs().
  bool IsStalled(int64_t now_ms) const ABSL_LOCKS_EXCLUDED(mutex_);

  // Waits until no write is pending or running.
  void AwaitSaved() const ABSL_LOCKS_EXCLUDED(mutex_);

  // Waits until the last pin is written. It may be called again.
  void Stop() ABSL_LOCKS_EXCLUDED(mutex_);

 private:
  bool IsIdle() const ABSL_SHARED_LOCKS_REQUIRED(mutex_) {
    return !unsaved_ && !writing_since_ms_;
  }
  void WriteUnsaved() ABSL_LOCKS_EXCLUDED(mutex_);

  const std::function<void(const client::Pin&)> write_;
  mutable absl::Mutex mutex_;
  std::optional<client::Pin> unsaved_ ABSL_GUARDED_BY(mutex_);
  std::optional<int64_t> writing_since_ms_ ABSL_GUARDED_BY(mutex_);
  Executor writer_{1};
};

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_SERVER_PIN_SAVER_H_
