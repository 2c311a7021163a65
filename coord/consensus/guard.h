// Guards: the membership rules and protocol steps that a mutation run can
// switch off, one at a time, to prove that the checks would notice.
//
// In every normal build On() is the constant true and costs nothing. Only test
// targets compiled with QUORATE_MUTATIONS (see consensus_mutable in
// coord/consensus/BUILD) can switch a guard off, through SwitchOff().

#ifndef QUORATE_COORD_CONSENSUS_GUARD_H_
#define QUORATE_COORD_CONSENSUS_GUARD_H_

namespace quorate::consensus {

enum class Guard {
  kNone,
  // Membership rules, by number.
  kRule1EnsembleId,
  kRule2NoSelfStart,
  kRule3UnanimousBootstrap,
  kRule4Incarnation,
  kRule5NoResurrection,
  kRule6OneTruth,
  kRule7OneAtATime,
  kRule8SettledLeader,
  kRule9BothMajorities,
  kRule10EffectiveOnAppend,
  kRule11ExpectedVersion,
  kRule12ProvenLearner,
  kRule13ObservedStability,
  kRule14SeasonedMajority,
  kRule15LiveQuorum,
  kRule16BoundedJoining,
  kRule17CarefulRemoval,
  kRule18OrderlyExit,
  kRule19NoDisturbance,
  kRule20WhoVotes,
  kRule21BadStorage,
  kRule22ClientsRemember,
  kRule23RescueMints,
  // Protocol steps.
  kSyncBeforeAck,
  kSyncBeforeVote,
  kSyncBeforeOwnCount,
  kVoteOncePerEpoch,
  kHistoryRankInVote,
  kPrecedingZxid,
  kConflictTruncation,
  kOwnEpochCommit,
  kQuorumOfBothInCommit,
  kQuorumOfBothInElection,
  kQuorumOfBothInReads,
  kPreVote,
  kStickiness,
  kQuorumCheck,
  kEpochCheck,
  kSnapshotConfiguration,
  kConfigurationTruncation,
  kReadConfirmation,
  kReadAfterOwnCommit,
  kCommitWithinMatch,
  kSnapshotChunkOrder,
  kAckWithinMatch,
  kTransferCaughtUp,
  kAskBeforeFounding,
  kListenBeforeFounding,
  kAwaitOrder,
  kGiveWay,
  kOnlyRelatedStop,
  kOnlyQuorumStops,
  kSuccessorWins,
  kReferToWinner,
  kStoreCommit,
  kStampEpochs,
  kCompareHistories,
  kHistoryInVote,
  kIgnoreRemoved,
  kListedAddress,
  kRemoveDeadLearners,
  kOnlyProofStops,
  kSuccessorAsks,
  kReplaceLostDisk,
  kReturnedDisk,
  kLongerServiceStays,
  kOwnEnsembleOnly,
  kListedVoterWaits,
  kOfferWithinOwnSync,
  kOfferCountsSynced,
  kOfferAfterNewLeader,
  kOfferAfterConfiguration,
  kTakeOfferWhenSynced,
  kForgetOffer,
  kReadAfterOffers,
  kReadIgnoresUnsynced,
  kOwnReadsOnly,
  kLearnersWait,
  kStuckLinks,
  kCount,
};

#ifdef QUORATE_MUTATIONS
// The namespace keeps the two On() apart in tests/faults/broken, which compiles
// only a few files in this way.
inline namespace switchable {
inline bool is_guard_off[static_cast<int>(Guard::kCount)] = {};
inline bool On(Guard guard) { return !is_guard_off[static_cast<int>(guard)]; }
// Call these two before threads start. This one leaves the other guards alone.
inline void AlsoSwitchOff(Guard guard) {
  is_guard_off[static_cast<int>(guard)] = true;
}
// Switches every other guard on, so Guard::kNone restores them all.
inline void SwitchOff(Guard guard) {
  for (bool& is_off : is_guard_off) is_off = false;
  AlsoSwitchOff(guard);
}
}  // namespace switchable
#else
constexpr bool On(Guard) { return true; }
#endif

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_GUARD_H_
