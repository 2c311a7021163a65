// ObservedOutages: the outages that a run shows by itself. A trial write misses
// them if the script's next fault comes before that write would have finished.

#ifndef QUORATE_TESTS_SCENARIOS_PLAYER_OBSERVED_OUTAGES_H_
#define QUORATE_TESTS_SCENARIOS_PLAYER_OBSERVED_OUTAGES_H_

#include <optional>
#include <vector>

#include "tests/scenarios/player/harm.h"
#include "tests/simulation/common/event_queue.h"

namespace quorate::scenarios {

class ObservedOutages {
 public:
  using Micros = simulation::Micros;

  // Anything shorter than `timeout` is no outage.
  explicit ObservedOutages(Micros timeout) : timeout_(timeout) {}

  // Call this whenever a leader may have come or gone. A leader that is gone in
  // the instant in which it came does not count.
  void NoteLeader(Micros now, bool has_leader);
  // A client keeps trying if it does not pause for the timeout.
  void NoteAttempt(Micros now);
  // This ends every outage, however briefly its leader lasts.
  void NoteAcknowledgement(Micros now);

  // Merges these outages into `outages`, which are in order and stay so.
  void AddTo(std::vector<Outage>& outages) const;

 private:
  void NoteIfLong(const Outage& period);

  const Micros timeout_;
  bool has_leader_ = false;
  std::optional<Outage> leaderless_;  // none before the first leader
  std::optional<Outage> attempts_;    // since the last acknowledgement
  std::vector<Outage> found_;         // they may overlap
};

}  // namespace quorate::scenarios

#endif  // QUORATE_TESTS_SCENARIOS_PLAYER_OBSERVED_OUTAGES_H_
