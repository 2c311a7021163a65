// Which scenario is known to catch a guard that is switched off. `mutations`
// plays that one first, so a missing or outdated entry only costs time.

#ifndef QUORATE_TESTS_SIMULATION_CORE_KNOWN_SCENARIOS_H_
#define QUORATE_TESTS_SIMULATION_CORE_KNOWN_SCENARIOS_H_

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "coord/consensus/guard.h"

namespace quorate::simulation {

inline constexpr char kAnyStory[] = "a story of life_cycle.h";

// Returns the name of a scenario file, kAnyStory, or an empty string.
inline std::string KnownScenario(consensus::Guard guard) {
  using enum consensus::Guard;
  const std::map<std::string, std::vector<consensus::Guard>> catches = {
      {kAnyStory,
       {kReferToWinner, kStampEpochs, kCompareHistories, kHistoryInVote,
        kIgnoreRemoved, kListedAddress, kRemoveDeadLearners, kOnlyProofStops,
        kListedVoterWaits}},
      {"auto_remove_dead.txt", {kRule5NoResurrection, kRule17CarefulRemoval}},
      {"copied_back_disk.txt", {kRule4Incarnation}},
      {"disk_full.txt",
       {kSyncBeforeOwnCount, kReadConfirmation, kOwnReadsOnly}},
      {"failed_fsync.txt", {kRule21BadStorage}},
      {"founding_by_order.txt", {kAskBeforeFounding, kAwaitOrder}},
      {"full_disks.txt", {kOfferAfterNewLeader}},
      {"github_partition.txt",
       {kConflictTruncation, kQuorumCheck, kConfigurationTruncation,
        kAckWithinMatch, kStoreCommit}},
      {"github_restarts.txt",
       {kRule1EnsembleId, kRule23RescueMints, kOnlyQuorumStops}},
      {"github_static_lists.txt", {kOwnEnsembleOnly}},
      {"github_ten_newcomers.txt", {kRule16BoundedJoining}},
      {"leader_removes_itself.txt",
       {kRule18OrderlyExit, kQuorumOfBothInElection}},
      {"leadership_transfer.txt", {kEpochCheck, kTransferCaughtUp}},
      {"learner_blocks_election.txt",
       {kRule20WhoVotes, kHistoryRankInVote, kCommitWithinMatch,
        kLearnersWait}},
      {"longer_history_wins.txt", {kVoteOncePerEpoch}},
      {"lost_disk_heals.txt", {kReplaceLostDisk}},
      {"offers_and_full_disks.txt",
       {kForgetOffer, kReadAfterOffers, kReadIgnoresUnsynced}},
      {"ongaro_add_and_remove.txt", {kRule8SettledLeader}},
      {"own_epoch_commit.txt", {kOwnEpochCommit}},
      {"preceding_record.txt", {kPrecedingZxid}},
      {"read_before_own_commit.txt", {kReadAfterOwnCommit}},
      {"reprovisioned_founder.txt", {kListenBeforeFounding}},
      {"rescue_old_history.txt", {kSnapshotConfiguration, kSuccessorAsks}},
      {"rescued_ensemble_stays.txt", {kGiveWay, kSuccessorWins}},
      {"returned_disk_heals.txt", {kReturnedDisk}},
      {"rule_01_ensemble_id.txt", {kStickiness}},
      {"rule_06_one_truth.txt", {kRule6OneTruth}},
      {"rule_09_both_majorities.txt",
       {kRule9BothMajorities, kQuorumOfBothInCommit, kQuorumOfBothInReads}},
      {"rule_11_expected_version.txt", {kRule11ExpectedVersion}},
      {"rule_12_proven_learner.txt", {kRule12ProvenLearner}},
      {"rule_22_clients_remember.txt", {kRule22ClientsRemember}},
      {"rule_23_rescue_mints.txt", {kLongerServiceStays}},
      {"stuck_link.txt", {kStuckLinks}},
      {"sync_snap.txt", {kSnapshotChunkOrder}},
      {"two_ensembles_overlapping_addresses.txt", {kOnlyRelatedStop}},
  };
  for (const auto& [scenario, guards] : catches) {
    if (std::ranges::count(guards, guard) > 0) return scenario;
  }
  return "";
}

}  // namespace quorate::simulation

#endif  // QUORATE_TESTS_SIMULATION_CORE_KNOWN_SCENARIOS_H_
