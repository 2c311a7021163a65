// Recorder: fills the Recording of one run, and notes if a run without some
// rules cannot be compared with the run that has them. Not thread-safe.

#ifndef QUORATE_TESTS_SCENARIOS_PLAYER_RECORDER_H_
#define QUORATE_TESTS_SCENARIOS_PLAYER_RECORDER_H_

#include <cstdint>
#include <string>

#include "absl/strings/string_view.h"
#include "coord/consensus/membership/rule.h"
#include "tests/scenarios/player/harm_judge.h"
#include "tests/scenarios/player/recording.h"
#include "tests/simulation/common/event_queue.h"
#include "tests/simulation/common/trace.h"
#include "tests/simulation/core/cluster.h"

namespace quorate::scenarios {

class Recorder {
 public:
  // `run` and `cluster` must outlive the recorder.
  Recorder(Recording& run, simulation::Cluster& cluster,
           const simulation::ClusterOptions& options);
  Recorder(const Recorder&) = delete;
  Recorder& operator=(const Recorder&) = delete;

  void OnMemberAdded(const std::string& name);
  void OnApply(int member, const simulation::AppliedState& before,
               const consensus::Record& record);
  // A request of the script was refused.
  void OnRefusal(const consensus::Refusal& refusal);
  // The member did not start, because its disk is damaged.
  void OnDamagedDisk(int member);
  // Throws RunAborted if elections never pause.
  void OnTrace(const simulation::TraceLine& line);
  // Shows the present state to the judge and the timeline.
  void Sample();

  HarmJudge& judge() { return judge_; }

 private:
  void AbortEndlessElections();
  void CheckRulesAreOff(int member);
  void NoteRuleActed(consensus::Rule rule, absl::string_view action);
  void NoteUnfairness(absl::string_view why);

  Recording& run_;
  simulation::Cluster& cluster_;
  const simulation::Micros election_timeout_;
  HarmJudge judge_;
  simulation::Micros next_sample_ = 0;
  simulation::Micros campaigns_counted_at_ = 0;
  uint64_t campaigns_before_ = 0;
};

}  // namespace quorate::scenarios

#endif  // QUORATE_TESTS_SCENARIOS_PLAYER_RECORDER_H_
