#include <memory>
#include <vector>

#include "tests/simulation/core/checks/acknowledged_durable.h"
#include "tests/simulation/core/checks/acks_match_leader.h"
#include "tests/simulation/core/checks/admission_pace.h"
#include "tests/simulation/core/checks/admitted_before_service.h"
#include "tests/simulation/core/checks/check.h"
#include "tests/simulation/core/checks/commit_quorum.h"
#include "tests/simulation/core/checks/committed_for_ever.h"
#include "tests/simulation/core/checks/configuration_chain.h"
#include "tests/simulation/core/checks/disk_equals_log.h"
#include "tests/simulation/core/checks/effective_configuration.h"
#include "tests/simulation/core/checks/elected_by_quorum.h"
#include "tests/simulation/core/checks/expected_version.h"
#include "tests/simulation/core/checks/foreign_ensemble.h"
#include "tests/simulation/core/checks/leader_completeness.h"
#include "tests/simulation/core/checks/leader_holds_quorum.h"
#include "tests/simulation/core/checks/leader_stickiness.h"
#include "tests/simulation/core/checks/linearizable_reads.h"
#include "tests/simulation/core/checks/log_matching.h"
#include "tests/simulation/core/checks/nothing_goes_back.h"
#include "tests/simulation/core/checks/one_committing_leader.h"
#include "tests/simulation/core/checks/one_leader_an_epoch.h"
#include "tests/simulation/core/checks/one_serving_ensemble.h"
#include "tests/simulation/core/checks/one_vote.h"
#include "tests/simulation/core/checks/pre_vote_first.h"
#include "tests/simulation/core/checks/snapshot_whole.h"
#include "tests/simulation/core/checks/transfer_caught_up.h"
#include "tests/simulation/core/checks/unanimous_founding.h"

namespace quorate::simulation {
namespace {

template <typename... Checks>
std::vector<std::unique_ptr<Check>> Make() {
  std::vector<std::unique_ptr<Check>> checks;
  (checks.push_back(std::make_unique<Checks>()), ...);
  return checks;
}

}  // namespace

std::vector<std::unique_ptr<Check>> AllChecks() {
  return Make<
      // Elections.
      OneLeaderAnEpoch, OneCommittingLeader, OneVote, ElectedByQuorum,
      PreVoteFirst, LeaderStickiness, LeaderHoldsQuorum, TransferCaughtUp,
      // Histories.
      LogMatching, CommittedForEver, LeaderCompleteness, CommitQuorum,
      NothingGoesBack, LinearizableReads,
      // Disks.
      AcknowledgedDurable, AcksMatchLeader, DiskEqualsLog, SnapshotWhole,
      // Membership.
      ConfigurationChain, EffectiveConfiguration, AdmissionPace,
      ExpectedVersion, AdmittedBeforeService, UnanimousFounding,
      ForeignEnsemble, OneServingEnsemble>();
}

}  // namespace quorate::simulation
