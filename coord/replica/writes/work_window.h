// WorkWindow: limits the work (tree/txn/work.h) of the txns that a leader has
// proposed and not applied.
//
// A write waits for all txns ahead of it. So when the window is full, costly
// writes are put off and cheap ones pass them. Their members send them again,
// and they are admitted in the order of their first refusal. Not thread-safe.

#ifndef QUORATE_COORD_REPLICA_WRITES_WORK_WINDOW_H_
#define QUORATE_COORD_REPLICA_WRITES_WORK_WINDOW_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <list>
#include <map>
#include <utility>

#include "coord/base/zxid.h"
#include "coord/tree/txn/work.h"

namespace quorate::replica {

class WorkWindow {
 public:
  using Key = std::pair<int64_t, int64_t>;  // session and request id

  // A write loses its place if it is not sent again within `timeout_ms`.
  explicit WorkWindow(int64_t timeout_ms) : timeout_ms_(timeout_ms) {}

  // Returns whether any write would be admitted now, whatever its work.
  bool IsOpen() const { return outstanding_ < kWindow && line_.empty(); }
  // Returns whether the write may be proposed now. If not, it gets or keeps a
  // place in the line.
  bool Admit(Key key, size_t work);
  void Advance(int64_t elapsed_ms);

  void Add(consensus::Zxid zxid, size_t work);
  void OnApplied(consensus::Zxid zxid);

  // The work of all txns that were ever added.
  uint64_t total() const { return total_; }

 private:
  static constexpr size_t kWindow = 2 * tree::kStepWork;
  // Such writes neither wait nor count, so they cannot keep others out.
  static constexpr size_t kCheapWork = 16;

  struct Entry {
    consensus::Zxid zxid;
    size_t work = 0;
  };
  struct Waiter {
    Key key;
    size_t work = 0;
    int64_t asked_ms = 0;
  };

  bool Fits(Key key, size_t work) const;

  const int64_t timeout_ms_;
  int64_t now_ms_ = 0;
  std::deque<Entry> txns_;
  size_t outstanding_ = 0;
  uint64_t total_ = 0;
  std::list<Waiter> line_;  // at most one for each session or call
  std::map<Key, std::list<Waiter>::iterator> places_;
};

}  // namespace quorate::replica

#endif  // QUORATE_COORD_REPLICA_WRITES_WORK_WINDOW_H_
