// FanOut: events of which so many sessions are to be told that it takes several
// outputs: else the answer to the change, and the leader's heartbeats, would
// wait until all are told.
//
//   fan_out.Add(firing);
//   fan_out.TakeSome(tell);          with each output
//   fan_out.TakeOf(session, tell);   before it is told anything else
//
// Each session is told of the events in their order. Not thread-safe.

#ifndef QUORATE_COORD_REPLICA_WATCHES_FAN_OUT_H_
#define QUORATE_COORD_REPLICA_WATCHES_FAN_OUT_H_

#include <cstddef>
#include <cstdint>
#include <deque>

#include "absl/container/flat_hash_set.h"
#include "absl/functional/function_ref.h"
#include "coord/tree/session_id.h"
#include "coord/tree/watches.h"

namespace quorate::replica {

class FanOut {
 public:
  using Tell =
      absl::FunctionRef<void(tree::SessionId, const tree::WatchFiring& firing)>;

  // Most sessions of one TakeSome(): a millisecond's work.
  static constexpr size_t kAtOnce = 1'000;

  // What waits is looked through for each message to a client.
  static constexpr size_t kMostFirings = 4;

  // REQUIRES: !IsFull().
  void Add(tree::WatchFiring firing);
  bool IsEmpty() const { return firings_.empty(); }
  bool IsFull() const { return firings_.size() >= kMostFirings; }

  void TakeSome(Tell tell);
  // What `session` is still to be told.
  void TakeOf(tree::SessionId session, Tell tell);

 private:
  struct Firing {
    tree::WatchFiring fired;
    size_t next = 0;                    // those before it were told
    absl::flat_hash_set<int64_t> told;  // SessionId::value; out of turn
  };

  std::deque<Firing> firings_;
};

}  // namespace quorate::replica

#endif  // QUORATE_COORD_REPLICA_WATCHES_FAN_OUT_H_
