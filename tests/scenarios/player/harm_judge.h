// HarmJudge: watches a run, and notes what its clients suffer.
//
// It judges by what members apply and acknowledge, never by a refusal, by the
// faults of the script or by the simulator's checks. An outage begins when a
// trial write fails, and lasts until one is acknowledged. The outages that the
// run shows by itself count too. The judge does not change the run.

#ifndef QUORATE_TESTS_SCENARIOS_PLAYER_HARM_JUDGE_H_
#define QUORATE_TESTS_SCENARIOS_PLAYER_HARM_JUDGE_H_

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "coord/base/zxid.h"
#include "coord/consensus/log/record.h"
#include "coord/consensus/membership/configuration.h"
#include "tests/scenarios/player/harm.h"
#include "tests/scenarios/player/history_tree.h"
#include "tests/scenarios/player/observed_outages.h"
#include "tests/simulation/common/event_queue.h"
#include "tests/simulation/core/applied_state.h"
#include "tests/simulation/core/cluster.h"

namespace quorate::scenarios {

class HarmJudge {
 public:
  using AppliedState = simulation::AppliedState;

  // `cluster` must outlive the judge.
  HarmJudge(simulation::Cluster& cluster,
            const simulation::ClusterOptions& options);

  // `zxid` is none if the member did not take the write.
  void OnWrite(int member, const std::string& text, consensus::Zxid zxid);
  void OnApply(int member, const AppliedState& before,
               const consensus::Record& record);
  // The member has just answered a linearizable read.
  void OnRead(int member, simulation::Micros began);
  // A local read may lag, but not behind what its client has seen.
  void OnLocalRead(const std::string& client, int member);
  // Call this whenever the cluster may have changed.
  void Sample();

  // Call these only between two events of the simulation: the first before time
  // passes under new faults, and the second while it passes.
  void TryWrite();
  void TryWriteIfDue();
  // Every fault is about to end.
  void BeforeRepair();

  // The harm so far that nothing after this moment has caused.
  ClientExperience SoFar() const;
  // `is_healed`: every fault was ended, and the members had time to recover.
  ClientExperience Finish(bool is_healed);

 private:
  struct Acknowledgement {
    size_t write;  // index in clients_.writes
    simulation::Micros at;
    AppliedState state;
    consensus::ConfigurationPtr configuration;
  };

  const AppliedState& AppliedBy(int member) const {
    return cluster_.member(member).applied();
  }
  bool IsOfService(int member) const;
  void JudgeAvailability();
  void JudgeSplit(const std::vector<int>& leaders);
  void JudgeLosses(const std::vector<int>& leaders);

  simulation::Cluster& cluster_;
  const simulation::Micros write_timeout_;
  ClientExperience clients_;
  ObservedOutages observed_{write_timeout_};
  HistoryTree histories_;
  std::map<int, std::map<consensus::Zxid, size_t>> pending_;  // by member
  std::vector<Acknowledgement> acknowledgements_;
  std::map<std::string, AppliedState> seen_by_client_;
  // Of the service that had the first leader; only its outages count.
  consensus::ConfigurationPtr served_;
  simulation::Micros next_trial_ = 0;
  bool is_unavailable_ = false;  // the latest trial write failed
  bool repair_cut_outage_short_ = false;
  bool is_split_ = false;
};

}  // namespace quorate::scenarios

#endif  // QUORATE_TESTS_SCENARIOS_PLAYER_HARM_JUDGE_H_
