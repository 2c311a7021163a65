// One ensemble serves at an address, however its machine is reprovisioned
// (rule 3). A founder creates none before it has asked and listened, after it
// has heard of one, or without an order that it is to wait for. Only a related
// ensemble that has had a quorum stops a member.

#ifndef QUORATE_TESTS_SIMULATION_CORE_CHECKS_ONE_SERVING_ENSEMBLE_H_
#define QUORATE_TESTS_SIMULATION_CORE_CHECKS_ONE_SERVING_ENSEMBLE_H_

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "coord/base/ids.h"
#include "tests/simulation/core/checks/check.h"

namespace quorate::simulation {

class OneServingEnsemble : public Check {
 public:
  OneServingEnsemble() : Check("one serving ensemble") {}

  void OnStart(const MemberView& member,
               const consensus::DurableState& recovered) override;
  void OnOrder(const MemberView& member) override;
  void OnMessage(const MemberView& member,
                 const consensus::Envelope& envelope) override;
  void OnMessageDone(const MemberView& member,
                     const consensus::Envelope& envelope) override;
  void OnOutput(const MemberView& member,
                const consensus::Output& output) override;

 private:
  // What a member has done and heard since its process started.
  struct Process {
    int64_t started_us = 0;
    std::set<std::string> asked;
    EnsembleId heard;  // from an address that is no founder's
    bool was_stopped = false;
  };

  std::string WhyNotFound(const MemberView& member) const;
  // The winner is a successor of the loser, or has the same founders.
  bool AreRelated(EnsembleId loser, EnsembleId winner);

  struct Origin {
    std::vector<consensus::Manifest::Founder> founders;  // empty if rescued
    EnsembleId parent;
    bool had_quorum = false;
  };

  std::map<int, Process> processes_;
  std::map<EnsembleId, Origin> ensembles_;
  int64_t ordered_us_ = -1;
};

}  // namespace quorate::simulation

#endif  // QUORATE_TESTS_SIMULATION_CORE_CHECKS_ONE_SERVING_ENSEMBLE_H_
