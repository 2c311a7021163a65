// ElectionTimeout: how long a leader and its followers may be silent before
// they give each other up.
//
// It starts at Options::election_ms. It doubles when a member that was
// suspected of having failed turns out to be alive, as happens on overloaded
// hosts, and it halves after each minute in which it was not needed.

#ifndef QUORATE_COORD_CONSENSUS_STATE_ELECTION_TIMEOUT_H_
#define QUORATE_COORD_CONSENSUS_STATE_ELECTION_TIMEOUT_H_

#include <cstdint>
#include <map>

#include "coord/base/ids.h"

namespace quorate::consensus {

class ElectionTimeout {
 public:
  static constexpr int64_t kShrinkAfterMs = 60'000;

  explicit ElectionTimeout(int64_t base_ms);

  int64_t ms() const { return ms_; }

  // `member` has been silent for the whole timeout, since `heard_ms`.
  void Suspect(MemberId member, int64_t heard_ms) {
    suspects_[member] = heard_ms;
  }
  // A message from `member` has arrived. Returns whether the timeout grew.
  bool Heard(MemberId member, int64_t now_ms);
  // `silent_ms` is the current silence of the leader or, on the leader, of its
  // quorum. Returns whether the timeout shrank.
  bool Tick(int64_t silent_ms, int64_t now_ms);

 private:
  int64_t base_ms_;
  int64_t max_ms_;
  int64_t ms_;
  int64_t calm_since_ms_ = 0;
  std::map<MemberId, int64_t> suspects_;  // when each was last heard
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_STATE_ELECTION_TIMEOUT_H_
