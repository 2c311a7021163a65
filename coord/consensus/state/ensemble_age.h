// EnsembleAge: two durations that can prove that one ensemble began while
// another one was serving (rules 3 and 23).
//
// Both come from the monotonic clock and are never stored. A machine that is
// switched on therefore claims nothing for the time in which it was off.

#ifndef QUORATE_COORD_CONSENSUS_STATE_ENSEMBLE_AGE_H_
#define QUORATE_COORD_CONSENSUS_STATE_ENSEMBLE_AGE_H_

#include <algorithm>
#include <cstdint>
#include <optional>

namespace quorate::consensus {

class EnsembleAge {
 public:
  // This member's ensemble has acknowledged nothing before `now_ms`.
  void Begin(int64_t now_ms) { began_ms_ = now_ms; }
  void ForgetBeginning() { began_ms_.reset(); }

  // This member is a founder. Another founder can use its confirmation at any
  // later time, also one from before a restart. The founder that mints the id
  // stops founding at that very moment, so it always knows the beginning.
  void ObserveFounding(bool has_confirmed, bool mints, int64_t now_ms) {
    has_confirmed_ |= has_confirmed;
    if (mints || !has_confirmed_) Begin(now_ms);
  }

  // Returns an upper bound on the ensemble's age. Only a process that has seen
  // the beginning knows one.
  std::optional<int64_t> AgeMs(int64_t now_ms) const {
    if (!began_ms_.has_value()) return std::nullopt;
    return now_ms - *began_ms_;
  }

  // Compares durations from two clocks, which may differ in pace.
  static bool IsClearlyLonger(int64_t a_ms, int64_t b_ms) {
    return a_ms > b_ms + b_ms / 8;
  }

  // Whether an ensemble that has served for `serving_ms` was serving when this
  // one began.
  bool BeganDuring(int64_t serving_ms, int64_t now_ms) const {
    const std::optional<int64_t> age_ms = AgeMs(now_ms);
    return age_ms.has_value() && IsClearlyLonger(serving_ms, *age_ms);
  }

  // This member has a leader, whose own ServingMs() was recently `leader_ms`.
  // Taking that over lets the duration survive a rolling restart.
  void ObserveLeader(int64_t leader_ms, int64_t now_ms) {
    constexpr int64_t kLongestMs = int64_t{1} << 60;
    leaderless_ms_ = 0;
    serving_since_ms_ =
        std::min(serving_since_ms_.value_or(now_ms),
                 now_ms - std::clamp<int64_t>(leader_ms, 0, kLongestMs));
  }

  // This member has listened for a leader in vain for another `elapsed_ms`.
  void ObserveNoLeader(int64_t elapsed_ms, int64_t max_gap_ms) {
    leaderless_ms_ += elapsed_ms;
    if (leaderless_ms_ > max_gap_ms) serving_since_ms_.reset();
  }

  // Returns for how long the ensemble has at least had a leader, apart from the
  // gaps of ordinary elections.
  int64_t ServingMs(int64_t now_ms) const {
    return now_ms - serving_since_ms_.value_or(now_ms);
  }

 private:
  std::optional<int64_t> began_ms_;
  bool has_confirmed_ = false;
  std::optional<int64_t> serving_since_ms_;
  int64_t leaderless_ms_ = 0;
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_STATE_ENSEMBLE_AGE_H_
