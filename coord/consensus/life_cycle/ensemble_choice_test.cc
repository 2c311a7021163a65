// Which ensemble an empty machine joins, and when it counts as ready.

#include "coord/consensus/life_cycle/ensemble_choice.h"

#include <cstdint>
#include <memory>
#include <utility>
#include <variant>
#include <vector>

#include "coord/consensus/core.h"
#include "coord/consensus/life_cycle/lost_disk.h"
#include "coord/consensus/life_cycle/readiness.h"
#include "coord/consensus/testing/test_core.h"
#include "gtest/gtest.h"

namespace quorate::consensus {
namespace {

constexpr EnsembleId kDrill = {9, 9};
constexpr int64_t kListenMs = 1'000;

struct Peer {
  uint64_t id = 0;
  Configuration members;
};

// Machine 2 of three, with an empty disk.
Core EmptyMachine(Manifest list, uint64_t id = 2, EnsembleId to_join = {}) {
  Options options = OptionsOf(2);
  options.manifest = std::move(list);
  options.listen_ms = kListenMs;
  options.ensemble_to_join = to_join;
  DurableState disk = EmptyDisk(id);
  disk.hard_state.incarnation = {77};
  return {options, disk, 1};
}

// The only voter of `ensemble` is member `id`.
Peer CopyAt(uint64_t id, EnsembleId ensemble,
            std::vector<EnsembleId> replaced = {}) {
  Configuration::Parts parts = Founders(3).parts();
  parts.ensemble = ensemble;
  parts.parent = kEnsemble;
  parts.replaced = std::move(replaced);
  parts.members = {parts.members[id - 1]};
  parts.limits.min_voters = 1;
  return {id, Configuration::FromParts(parts).value()};
}

// The peers answer for so long that the machine needs a new id. Returns where
// it has asked to be admitted.
std::vector<std::string> Answer(Core& core, const std::vector<Peer>& peers,
                                int64_t ms = 2 * kListenMs) {
  std::vector<std::string> asked;
  for (; ms > 0; ms -= 100) {
    for (const Peer& peer : peers) {
      core.Step(From(
          peer.id, core.state().key().id.value, peer.members.ensemble(),
          FoundingVeto{
              core.state().hard_state().manifest_hash,
              RefuseFounderOfSuccessor(peer.members, core.state().key().id), "",
              std::make_shared<const Configuration>(peer.members)}));
    }
    core.Tick(100);
    for (const Envelope& envelope : Settle(core)) {
      if (std::holds_alternative<JoinRequest>(envelope.message))
        asked.push_back(envelope.to_address);
    }
  }
  return asked;
}

TEST(EnsembleChoiceTest, AStagingFounderTakesNoIdFromProduction) {
  Manifest staging;
  staging.founders = {{{2}, AddressOf(2)}, {{8}, AddressOf(8)}};
  Core core = EmptyMachine(staging);
  Answer(core, {{1, Founders(3)}, {3, Founders(3)}});
  EXPECT_EQ(core.state().RoleName(), "founding");

  // A learner may still replay a configuration whose only voter was here.
  Core second = EmptyMachine(staging);
  Answer(second, {{1, CopyAt(2, kDrill).members}});
  EXPECT_EQ(second.state().RoleName(), "founding");
}

TEST(EnsembleChoiceTest, TheSameFoundersSufficeWhenTheyWereOutgrown) {
  Manifest list;
  list.founders = {{{2}, AddressOf(2)}};
  Configuration::Parts grown = Founders(5).parts();
  grown.founders_hash = list.FoundersHash();
  Core core = EmptyMachine(list);
  Answer(core, {{4, Configuration::FromParts(grown).value()}});
  ASSERT_TRUE(core.state().IsStopped());
  EXPECT_EQ(EnsembleToJoin(core.state()), kEnsemble);
}

TEST(EnsembleChoiceTest, WithAnOutdatedListItJoinsTheMembersThatJoinNames) {
  Options options = OptionsOf(2);
  options.manifest.emplace().founders = {{{2}, AddressOf(2)},
                                         {{8}, AddressOf(8)}};
  options.seeds = {AddressOf(3)};
  options.listen_ms = kListenMs;
  DurableState disk = EmptyDisk(2);
  disk.hard_state.incarnation = {77};
  Core core(options, disk, 1);
  Answer(core, {{1, Founders(3)}});
  EXPECT_EQ(core.state().RoleName(), "founding");
  Answer(core, {{1, Founders(3)}, {3, Founders(3)}});
  ASSERT_TRUE(core.state().IsStopped());
  EXPECT_EQ(EnsembleToJoin(core.state()), kEnsemble);
}

TEST(EnsembleChoiceTest, ADrillThatAnswersFirstDoesNotGetTheMachine) {
  Core core = EmptyMachine(ManifestOf(3));
  Answer(core, {CopyAt(3, kDrill)}, kListenMs / 2);
  Answer(core, {CopyAt(3, kDrill), {1, Founders(3)}});
  ASSERT_TRUE(core.state().IsStopped());
  EXPECT_EQ(EnsembleToJoin(core.state()), kEnsemble);
}

TEST(EnsembleChoiceTest, UnderItsNewIdItWaitsForThatEnsembleOrItsSuccessor) {
  Core core = EmptyMachine(ManifestOf(3), 10'000'002, kEnsemble);
  EXPECT_TRUE(Answer(core, {CopyAt(3, kDrill)}, 20'000).empty());
  const std::vector<std::string> asked =
      Answer(core, {CopyAt(1, {5, 5}, {kEnsemble})}, 20'000);
  ASSERT_FALSE(asked.empty());
  EXPECT_EQ(asked.front(), AddressOf(1));
}

TEST(EnsembleChoiceTest, BetweenTwoEqualClaimsAPersonDecides) {
  Core core = EmptyMachine(ManifestOf(3));
  Answer(core,
         {CopyAt(1, {5, 5}, {kEnsemble}), CopyAt(3, {6, 6}, {kEnsemble})});
  EXPECT_EQ(core.state().RoleName(), "founding");
  EXPECT_NE(WaitsFor(core.state()).find("joins neither"), std::string::npos);
}

// Returns what an empty founder says once member 4 has vetoed for a moment.
std::string WaitsForAfterVetoOf(const Configuration& members) {
  Core core = EmptyMachine(ManifestOf(3));
  core.Step(From(4, 2, kEnsemble,
                 FoundingVeto{core.state().hard_state().manifest_hash,
                              {Rule::kUnanimousBootstrap, "exists", {}, {}},
                              "",
                              std::make_shared<const Configuration>(members)}));
  core.Tick(100);
  return WaitsFor(core.state());
}

TEST(EnsembleChoiceTest, ItAnnouncesAJoinOnlyIfOneCanFollow) {
  Configuration::Parts parts = Founders(5).parts();
  parts.founders_hash = ManifestOf(3).FoundersHash();
  const std::string listed =
      WaitsForAfterVetoOf(Configuration::FromParts(parts).value());
  EXPECT_NE(listed.find("about to join"), std::string::npos) << listed;

  // The list names only one of the remaining voters.
  parts.members = {parts.members[0], parts.members[3], parts.members[4]};
  const std::string outdated =
      WaitsForAfterVetoOf(Configuration::FromParts(parts).value());
  EXPECT_EQ(outdated.find("about to join"), std::string::npos) << outdated;
  EXPECT_NE(outdated.find("--join " + AddressOf(4)), std::string::npos);
}

// It must wait for Founded, which needs no leader.
TEST(EnsembleChoiceTest, AVoterThatMissedTheFoundingDoesNotJoin) {
  Options options = OptionsOf(2);
  options.manifest = ManifestOf(3);
  Core core(options, EmptyDisk(2), 1);
  core.Step(From(1, 2, kEnsemble,
                 FoundingVeto{options.manifest->Hash(),
                              {Rule::kUnanimousBootstrap, "exists", {}, {}},
                              "",
                              std::make_shared<Configuration>(Founders(3))}));
  EXPECT_EQ(core.state().RoleName(), "founding");
}

Core Learner(const Options& options) {
  Configuration::Parts parts = Founders(4).parts();
  parts.members.back().voter = false;
  DurableState disk = MemberDisk(4, 4);
  disk.log.front().configuration =
      std::make_shared<Configuration>(Configuration::FromParts(parts).value());
  return {options, disk, 1};
}

TEST(ReadinessTest, OnlyALearnerThatItsOwnListNamesAwaitsAVote) {
  Options options = OptionsOf(4);
  options.seeds = {AddressOf(1)};
  EXPECT_FALSE(AwaitsVote(Learner(options).state()));
  options.manifest = ManifestOf(3);
  EXPECT_FALSE(AwaitsVote(Learner(options).state()));
  options.manifest = ManifestOf(4);
  EXPECT_TRUE(AwaitsVote(Learner(options).state()));
  options.is_observer = true;
  EXPECT_FALSE(AwaitsVote(Learner(options).state()));
}

TEST(ReadinessTest, SilenceAloneNeverPassesRuok) {
  Core core = EmptyMachine(ManifestOf(3));
  Answer(core, {}, 60'000);
  EXPECT_TRUE(WithholdsRuok(core.state()));
  core.ReportOthersLackQuorum(true);
  EXPECT_FALSE(WithholdsRuok(core.state()));
}

}  // namespace
}  // namespace quorate::consensus
