// WorkWindow: limits the work (tree/txn/work.h) of the txns that a leader has
// proposed and not applied.
//
// A write waits for all txns ahead of it. So when the window is full, costly
// writes are put off and cheap ones pass them. Not thread-safe.

#ifndef QUORATE_COORD_REPLICA_WRITES_WORK_WINDOW_H_
#define QUORATE_COORD_REPLICA_WRITES_WORK_WINDOW_H_

#include <cstddef>
#include <cstdint>
#include <deque>

#include "coord/base/zxid.h"
#include "coord/tree/txn/work.h"

namespace quorate::replica {

class WorkWindow {
 public:
  bool IsFull() const { return outstanding_ >= kWindow; }
  // Returns whether a write of this much work may be proposed now.
  bool Admits(size_t work) const {
    if (work <= 1) return true;
    if (work <= kCheapWork) return outstanding_ < 8 * kWindow;
    return outstanding_ < (work <= kModerateWork ? 2 * kWindow : kWindow);
  }

  void Add(consensus::Zxid zxid, size_t work) {
    total_ += work;
    if (work <= 1) return;
    outstanding_ += work;
    txns_.push_back({zxid, work});
  }
  void OnApplied(consensus::Zxid zxid) {
    for (; !txns_.empty() && txns_.front().zxid <= zxid; txns_.pop_front()) {
      outstanding_ -= txns_.front().work;
    }
  }

  // The work of all txns that were ever added.
  uint64_t total() const { return total_; }

 private:
  static constexpr size_t kWindow = 2 * tree::kStepWork;
  static constexpr size_t kCheapWork = 16;
  static constexpr size_t kModerateWork = 256;

  struct Entry {
    consensus::Zxid zxid;
    size_t work = 0;
  };

  std::deque<Entry> txns_;
  size_t outstanding_ = 0;
  uint64_t total_ = 0;
};

}  // namespace quorate::replica

#endif  // QUORATE_COORD_REPLICA_WRITES_WORK_WINDOW_H_
