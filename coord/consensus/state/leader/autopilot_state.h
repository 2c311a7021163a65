// AutopilotState: what a leader remembers about its automatic changes.

#ifndef QUORATE_COORD_CONSENSUS_STATE_LEADER_AUTOPILOT_STATE_H_
#define QUORATE_COORD_CONSENSUS_STATE_LEADER_AUTOPILOT_STATE_H_

#include <cstdint>
#include <optional>

#include "absl/functional/function_ref.h"
#include "coord/consensus/membership/configuration.h"

namespace quorate::consensus {

class AutopilotState {
 public:
  explicit AutopilotState(int64_t now_ms)
      : ticked_ms_(now_ms), watching_since_ms_(now_ms) {}

  // A leader that was paused has not observed the members' silence.
  void Tick(int64_t now_ms, int64_t max_pause_ms) {
    if (now_ms - ticked_ms_ > max_pause_ms) watching_since_ms_ = now_ms;
    ticked_ms_ = now_ms;
  }

  // The id stays the same until a change is appended.
  uint64_t NextChangeId(absl::FunctionRef<uint64_t()> draw) {
    if (change_id_ == 0) change_id_ = draw();
    return change_id_;
  }

  void OnAppended(const MembershipChange& change, int64_t now_ms) {
    change_id_ = 0;
    if (!change.remove.empty()) last_removal_ms_ = now_ms;
  }

  // Returns true at most once in `interval_ms`.
  bool ShouldReportWait(int64_t now_ms, int64_t interval_ms) {
    if (now_ms < report_at_ms_) return false;
    report_at_ms_ = now_ms + interval_ms;
    return true;
  }

  int64_t watching_since_ms() const { return watching_since_ms_; }
  std::optional<int64_t> last_removal_ms() const { return last_removal_ms_; }

 private:
  int64_t ticked_ms_;
  int64_t watching_since_ms_;
  int64_t report_at_ms_ = 0;
  uint64_t change_id_ = 0;
  std::optional<int64_t> last_removal_ms_;
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_STATE_LEADER_AUTOPILOT_STATE_H_
