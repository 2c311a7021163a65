#include "coord/replica/writes/work_window.h"

namespace quorate::replica {

// The first in line may have any size. A later write passes only if it leaves
// room for all that are ahead of it.
bool WorkWindow::Fits(Key key, size_t work) const {
  size_t needed = outstanding_ + work;
  for (const Waiter& waiter : line_) {
    if (waiter.key == key) break;
    needed += waiter.work;
    if (needed > kWindow) return false;
  }
  return outstanding_ < kWindow;
}

bool WorkWindow::Admit(Key key, size_t work) {
  const bool is_admitted = work <= kCheapWork || Fits(key, work);
  const Waiter waiter = {key, work, now_ms_};
  const auto place = places_.find(key);
  if (place == places_.end()) {
    if (!is_admitted) places_[key] = line_.insert(line_.end(), waiter);
  } else if (is_admitted) {
    line_.erase(place->second);
    places_.erase(place);
  } else {
    *place->second = waiter;
  }
  return is_admitted;
}

void WorkWindow::Advance(int64_t elapsed_ms) {
  now_ms_ += elapsed_ms;
  line_.remove_if([this](const Waiter& waiter) {
    if (now_ms_ - waiter.asked_ms <= timeout_ms_) return false;
    places_.erase(waiter.key);
    return true;
  });
}

void WorkWindow::Add(consensus::Zxid zxid, size_t work) {
  total_ += work;
  if (work <= kCheapWork) return;
  outstanding_ += work;
  txns_.push_back({zxid, work});
}

void WorkWindow::OnApplied(consensus::Zxid zxid) {
  for (; !txns_.empty() && txns_.front().zxid <= zxid; txns_.pop_front()) {
    outstanding_ -= txns_.front().work;
  }
}

}  // namespace quorate::replica
