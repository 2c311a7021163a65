#include "broker/server/pin_saver.h"

#include <cstdint>
#include <optional>

#include "absl/synchronization/mutex.h"
#include "coord/client/session.h"
#include "coord/runtime/monotonic_clock.h"

namespace quorate::broker {

void PinSaver::Save(const client::Pin& pin) {
  absl::MutexLock lock(&mutex_);
  if (!unsaved_) writer_.Run([this] { WriteUnsaved(); });
  unsaved_ = pin;
}

bool PinSaver::IsStalled(int64_t now_ms) const {
  absl::MutexLock lock(&mutex_);
  return writing_since_ms_ && now_ms - *writing_since_ms_ >= kStallMs;
}

void PinSaver::AwaitSaved() const {
  absl::MutexLock lock(&mutex_, absl::Condition(this, &PinSaver::IsIdle));
}

void PinSaver::Stop() {
  // The executor drops a task that has not begun.
  writer_.Stop();
  WriteUnsaved();
}

void PinSaver::WriteUnsaved() {
  std::optional<client::Pin> pin;
  {
    absl::MutexLock lock(&mutex_);
    pin.swap(unsaved_);
    if (!pin) return;
    writing_since_ms_ = MonotonicMs();
  }
  write_(*pin);
  absl::MutexLock lock(&mutex_);
  writing_since_ms_.reset();
}

}  // namespace quorate::broker
