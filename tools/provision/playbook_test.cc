// Playbooks that trust the provisioner, on simulated machines that die, lose
// their disks and rejoin. The checks read the machines' real state.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <numeric>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "coord/base/seeded_random.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/support/rounds.h"
#include "tests/support/test_seed.h"
#include "tools/common/failure.h"
#include "tools/provision/apply.h"
#include "tools/provision/declaration.h"
#include "tools/provision/outcome.h"
#include "tools/provision/provisioner.h"
#include "tools/provision/replacer.h"
#include "tools/provision/roll_call.h"
#include "tools/provision/testing/sim_contact.h"
#include "tools/provision/testing/sim_ensemble.h"

namespace quorate::tools {
namespace {

std::vector<uint64_t> Sequence(uint64_t first, size_t count) {
  std::vector<uint64_t> numbers(count);
  std::iota(numbers.begin(), numbers.end(), first);
  return numbers;
}

// The changes that the leader makes by itself.
struct Automation {
  bool promotes = false;
  bool removes_dead = false;
};

consensus::Limits DrawLimits(SeededRandom& random, Automation automation) {
  consensus::Limits limits;
  limits.stabilisation_ms = random.Between(1'000, 4'000);
  limits.promotion_distance_ms = random.Between(1'000, 4'000);
  limits.contact_ms = random.Between(250, 3'000);
  limits.max_learners = 10;
  limits.auto_promote = automation.promotes;
  limits.auto_remove_dead = automation.removes_dead;
  if (automation.removes_dead) limits.dead_ms = 4'000;
  return limits;
}

// Three or five voters, and an operator who applies declarations to them.
struct Site final : ProvisionListener {
  explicit Site(uint64_t seed, Automation automation = {})
      : random(seed),
        voters(Sequence(1, 3 + 2 * random.Below(2))),
        sim(voters, DrawLimits(random, automation), seed) {
    sim.Advance(5'000);
  }

  void OnChange(const std::string&, std::optional<int64_t>) override {}
  void OnDone(const std::string&, const JointStep&,
              const coord::v1::MembersResponse&) override {}
  void OnWait(const Standstill&) override {}
  void OnWarning(const std::string& text) override { warnings += text; }

  // Names each machine by its address alone, its first id or its present id.
  Declaration Declare(const std::vector<uint64_t>& machines) {
    Declaration declaration;
    for (const uint64_t machine : machines) {
      const uint64_t ids[] = {0, machine, sim.MemberOn(machine)};
      declaration.members.push_back(
          {.id = ids[random.Below(3)], .address = SimAddress(machine)});
    }
    return declaration;
  }

  absl::Status Apply(const Declaration& declaration) {
    const size_t least =
        std::min(sim.configuration().voters().size(), declaration.VoterCount());
    size_t fewest = least;
    SimContact contact(sim, random.Next(), [&] {
      fewest = std::min(fewest, sim.configuration().voters().size());
      if (random.Chance(5'000)) sim.ChangeLeader();
      if (compacts) sim.Compact();
    });
    absl::Status status =
        Provision(contact, declaration,
                  {.wait = absl::Minutes(5), .patience = absl::Seconds(15)},
                  *this)
            .status();
    EXPECT_EQ(fewest, least) << "too few voters were left";
    return status;
  }

  // Runs `member replace`, and calls `meanwhile` whenever time has passed.
  absl::Status Replace(
      uint64_t old_id, const std::string& by,
      const std::function<void()>& meanwhile = [] {}) {
    SimContact contact(sim, random.Next(), [&] {
      if (random.Chance(5'000)) sim.ChangeLeader();
      meanwhile();
    });
    return ReplaceMember(contact,
                         {.old_id = old_id,
                          .by = by,
                          .change_id = random.Next() | 1,
                          .wait = absl::Seconds(30),
                          .retry_for = absl::Minutes(1),
                          .awaits_start = awaits_start},
                         [](const std::string&) {})
        .status();
  }

  // Whether exactly these machines vote, and store writes on their present
  // disks.
  bool AreTheVoters(const std::vector<uint64_t>& machines) const {
    const std::vector<MemberId>& ids = sim.configuration().voters();
    return sim.is_committed() && ids.size() == machines.size() &&
           std::ranges::all_of(machines, [&](uint64_t machine) {
             const uint64_t id = sim.MemberOn(machine);
             return sim.Stores(id) &&
                    std::ranges::count(ids, MemberId{id}) == 1;
           });
  }

  void ExpectApplies(const Declaration& declaration) {
    ASSERT_EQ(Apply(declaration), absl::OkStatus());
    EXPECT_TRUE(AreTheVoters(voters))
        << "success was reported at " << sim.configuration().Describe();
  }

  uint64_t AnyVoter() { return voters[random.Below(voters.size())]; }

  SeededRandom random;
  std::vector<uint64_t> voters;  // the machines that are meant to vote
  SimEnsemble sim;
  bool compacts = false;
  bool awaits_start = false;
  std::string warnings;
};

void OnManySites(void (*play)(Site&), Automation automation = {}) {
  const uint64_t first = TestSeed();
  for (int i = 0; i < Rounds(100) && !testing::Test::HasFailure(); ++i) {
    SCOPED_TRACE(absl::StrCat("QUORATE_SEED=", first + i));
    Site site(first + i, automation);
    play(site);
  }
}

TEST(Playbook, WipesTheNextMachineWheneverARunSucceeds) {
  OnManySites([](Site& site) {
    for (size_t i = 0; i <= site.voters.size() && !HasFailure(); ++i) {
      Declaration declaration = site.Declare(site.voters);
      declaration.voters_only = site.random.Chance(300'000);
      site.sim.Wipe(site.voters[i % site.voters.size()]);
      site.ExpectApplies(declaration);
    }
  });
}

TEST(Playbook, StopsAtADeadVoterAndCanReplaceOrRemoveIt) {
  OnManySites([](Site& site) {
    const uint64_t dead = 1 + site.random.Below(3);
    site.sim.Stop(dead);
    EXPECT_THAT(site.Apply(site.Declare({1, 2, 3})).ToString(),
                testing::HasSubstr(SimAddress(dead) + " does not answer"));
    ASSERT_THAT(site.sim.configuration().removed(), testing::IsEmpty());
    std::erase(site.voters, dead);
    if (site.random.Chance(500'000)) {
      site.sim.StartNewcomer(9);
      site.voters.push_back(9);
    }
    site.ExpectApplies(site.Declare(site.voters));
  });
}

TEST(Playbook, AShortenedFileChangesNothingUnlessItIsAllowed) {
  OnManySites([](Site& site) {
    site.voters.resize(1 + site.random.Below(2));
    Declaration declaration = site.Declare(site.voters);
    EXPECT_THAT(site.Apply(declaration).ToString(),
                testing::HasSubstr("--allow-fewer"));
    ASSERT_THAT(site.sim.configuration().removed(), testing::IsEmpty());
    declaration.allow_fewer = true;
    site.ExpectApplies(declaration);
  });
}

// `cluster shrink` sets allow_fewer too.
TEST(Playbook, ShrinkingTakesNoSpareVoterBesideOneThatIsDown) {
  OnManySites([](Site& site) {
    if (site.voters.size() != 5) return;
    const uint64_t down = site.sim.leader() % 5 + 1;
    if (site.random.Chance(500'000)) {
      site.sim.Stop(down);
    } else {
      site.sim.SetDiskFull(down, true);
    }
    site.sim.Advance(site.random.Between(0, 10'000));
    Declaration declaration =
        site.Declare({site.sim.leader(), down, down % 5 + 1});
    declaration.allow_fewer = true;
    EXPECT_FALSE(site.Apply(declaration).ok());
    ASSERT_THAT(site.sim.configuration().removed(), testing::IsEmpty());

    std::erase(site.voters, down);
    site.voters.erase(site.voters.begin() + site.random.Between(0, 3));
    site.ExpectApplies(site.Declare(site.voters));
    EXPECT_THAT(site.warnings, testing::Not(testing::HasSubstr("no spare")));
  });
}

TEST(Playbook, AnElectionMakesNoRunningMachineLookSilent) {
  OnManySites([](Site& site) {
    bool elect = false;
    SimContact contact(site.sim, site.random.Next(), [&] {
      if (std::exchange(elect, false)) site.sim.ChangeLeader();
    });
    RollCall roll_call(contact);
    ASSERT_TRUE(roll_call.View().ok());
    site.sim.Advance(5'000);
    elect = true;
    EXPECT_TRUE(
        std::ranges::all_of(roll_call.View()->machines, &Machine::heard));
  });
}

TEST(Playbook, EveryExportAppliesWhileAndAfterMachinesHeal) {
  OnManySites([](Site& site) {
    std::vector<Declaration> exports;
    for (int i = 0; i < 3 && !HasFailure(); ++i) {
      site.sim.Wipe(site.AnyVoter());
      site.sim.Advance(site.random.Between(3'000, 8'000));
      const auto file = ParseDeclaration(
          FormatDeclaration(DeclarationOf(*site.sim.Members())), "export");
      ASSERT_EQ(file.status(), absl::OkStatus());
      exports.push_back(*file);
      for (const Declaration& each : exports) site.ExpectApplies(each);
    }
  });
}

TEST(Playbook, ReplacesAMachineByItsFirstIdWhileAnyMachineHeals) {
  OnManySites([](Site& site) {
    site.sim.Wipe(site.AnyVoter());
    site.sim.Advance(site.random.Between(4'000, 10'000));
    site.sim.StartNewcomer(9);
    Declaration declaration = site.Declare({9});
    declaration.leaving = {2};
    site.voters[1] = 9;
    site.ExpectApplies(declaration);
    EXPECT_EQ(site.sim.configuration().LearnerCount(), 0u);
  });
}

TEST(Playbook, AMisspelledAddressRemovesNoMember) {
  OnManySites([](Site& site) {
    site.sim.StartNewcomer(9);
    site.voters.push_back(9);
    Declaration declaration = site.Declare(site.voters);
    declaration.members.back().voter = false;
    ASSERT_EQ(site.Apply(declaration), absl::OkStatus());
    declaration.members.back().voter = true;
    declaration.members.erase(declaration.members.begin());
    declaration.members[site.random.Below(declaration.members.size())] = {
        .address = "hots:1"};
    declaration.voters_only = site.random.Chance(500'000);
    EXPECT_FALSE(site.Apply(declaration).ok());
    EXPECT_TRUE(site.sim.configuration().removed().empty())
        << site.sim.configuration().Describe();
  });
}

TEST(Playbook, VotersOnlyReportsTheVoterThatItSkips) {
  Site site(TestSeed());
  Declaration declaration = site.Declare(Sequence(1, 6));
  declaration.voters_only = true;
  site.ExpectApplies(declaration);
  EXPECT_THAT(site.warnings, testing::HasSubstr("voter at host:6"));
}

TEST(Playbook, RemovesARejoiningMachineOnce) {
  OnManySites([](Site& site) {
    site.sim.EnableRejoin();
    site.compacts = site.random.Chance(500'000);
    const std::vector<uint64_t> old = site.voters;
    site.voters = Sequence(11, 3);
    for (const uint64_t machine : site.voters) site.sim.StartNewcomer(machine);
    const Declaration declaration = site.Declare(site.voters);
    site.ExpectApplies(declaration);
    // A later run learns of the removals only from the leader's history.
    if (!site.compacts) site.ExpectApplies(declaration);
    for (const uint64_t machine : old) {
      EXPECT_EQ(site.sim.RemovalsOf(machine), 1);
      EXPECT_THAT(site.warnings, testing::HasSubstr(SimAddress(machine)));
      site.sim.Stop(site.sim.MemberOn(machine));
    }
    site.ExpectApplies(declaration);
    EXPECT_EQ(site.sim.configuration().LearnerCount(), 0u);
  });
}

TEST(Playbook, StopsAtAFullDiskUntilItHasRoomOrIsReplaced) {
  OnManySites([](Site& site) {
    const uint64_t full = site.AnyVoter();
    site.sim.SetDiskFull(full, true);
    EXPECT_THAT(site.Apply(site.Declare(site.voters)).ToString(),
                testing::HasSubstr(SimAddress(full) + " stores no writes"));
    if (site.random.Chance(500'000)) {
      site.sim.SetDiskFull(full, false);
    } else {
      site.sim.StartNewcomer(9);
      site.voters[full - 1] = 9;
    }
    site.ExpectApplies(site.Declare(site.voters));
  });
}

TEST(Playbook, ReplacesAVoterBeforeItReportsADeadObserver) {
  OnManySites([](Site& site) {
    const auto apply = [&] {
      Declaration declaration = site.Declare(site.voters);
      declaration.members.push_back({.address = SimAddress(8), .voter = false});
      return site.Apply(declaration);
    };
    site.sim.StartNewcomer(8);
    ASSERT_EQ(apply(), absl::OkStatus());
    site.sim.Stop(8);
    site.sim.StartNewcomer(9);
    site.voters[site.AnyVoter() - 1] = 9;
    EXPECT_THAT(apply().ToString(), testing::HasSubstr("learner 8 at host:8"));
    EXPECT_TRUE(site.AreTheVoters(site.voters));
  });
}

TEST(Playbook, MemberReplaceLeavesAsManyVotersAsItFound) {
  const auto play = [](Site& site) {
    const uint64_t old = site.AnyVoter();
    if (site.random.Chance(300'000)) site.sim.Stop(old);
    if (site.random.Chance(300'000)) site.sim.SetDiskFull(old, true);
    site.sim.StartNewcomer(9);
    site.voters[old - 1] = 9;
    // The second run finds nothing to do.
    for (const std::string& by : {SimAddress(9), std::string("9")}) {
      ASSERT_EQ(site.Replace(old, by), absl::OkStatus());
      EXPECT_TRUE(site.AreTheVoters(site.voters))
          << site.sim.configuration().Describe();
    }
  };
  for (const bool auto_promote : {false, true})
    OnManySites(play, {auto_promote});
}

// The second command runs to its end between two calls of the first. Both name
// any old member, also the learner 7, and may name the same successor.
void ReplaceTwiceAtOnce(Site& site) {
  for (const uint64_t learner : {7, 8, 9}) {
    site.sim.StartNewcomer(learner);
    coord::v1::ChangeMembershipRequest join;
    join.set_change_id(learner);
    join.add_add_learners()->set_id(learner);
    ASSERT_FALSE(site.sim.Change(join).value().has_refusal());
    site.sim.Advance(100);
  }
  if (site.random.Chance(500'000)) site.sim.Stop(site.AnyVoter());
  const auto count = [&] { return site.sim.configuration().voters().size(); };
  const bool may_grow = site.sim.configuration().limits().auto_promote;
  const auto replace = [&](const std::function<void()>& meanwhile) {
    const uint64_t old = site.random.Chance(200'000) ? 7 : site.AnyVoter();
    const uint64_t successor = 8 + site.random.Below(2);
    const absl::Status status = site.Replace(old, absl::StrCat(successor), [&] {
      meanwhile();
      EXPECT_TRUE(count() == site.voters.size() ||
                  (may_grow && count() > site.voters.size()))
          << site.sim.configuration().Describe();
    });
    EXPECT_TRUE(!status.ok() || site.sim.configuration().WasRemoved({old}));
    return status.ok();
  };
  uint64_t calls_left = 1 + site.random.Below(40);
  bool any_succeeded = false;
  const bool succeeded = replace([&] {
    if (--calls_left == 0) any_succeeded = replace([] {});
  });
  // Without automation and deaths, only the other command is a reason to fail.
  const bool all_run = std::ranges::all_of(site.voters, [&](uint64_t id) {
    return site.sim.Runs(id) || site.sim.RemovalsOf(id) > 0;
  });
  EXPECT_TRUE(succeeded || any_succeeded || may_grow || !all_run ||
              site.sim.configuration().limits().auto_remove_dead);
}

TEST(Playbook, MemberReplaceByItselfNeverChangesTheNumberOfVoters) {
  for (const bool promotes : {false, true}) {
    for (const bool removes_dead : {false, true}) {
      SCOPED_TRACE(absl::StrCat("auto_promote=", promotes,
                                " auto_remove_dead=", removes_dead));
      OnManySites(ReplaceTwiceAtOnce, {promotes, removes_dead});
    }
  }
}

TEST(Playbook, MemberReplaceKeepsTheOldVoterIfItsSuccessorsDiskFills) {
  const auto play = [](Site& site) {
    site.sim.StartNewcomer(9);
    const bool auto_promote = site.sim.configuration().limits().auto_promote;
    const absl::Status status = site.Replace(1, SimAddress(9), [&] {
      // It fills at the start, or just after the leader's own promotion.
      if (!auto_promote ||
          site.sim.configuration().voters().size() > site.voters.size()) {
        site.sim.SetDiskFull(9, true);
      }
    });
    EXPECT_EQ(status.ok(), site.sim.Stores(9)) << status;
    EXPECT_EQ(site.sim.configuration().WasRemoved({1}), site.sim.Stores(9));
  };
  for (const bool auto_promote : {false, true})
    OnManySites(play, {auto_promote});
}

TEST(Playbook, MemberReplaceWaitsForAWipedMachineButTakesNoOldVoter) {
  OnManySites([](Site& site) {
    const uint64_t wiped = site.AnyVoter();
    site.sim.Wipe(wiped);
    ASSERT_EQ(site.Replace(wiped, ""), absl::OkStatus());
    EXPECT_TRUE(site.AreTheVoters(site.voters));
    EXPECT_THAT(site.Replace(1, "2").ToString(),
                testing::HasSubstr("already a voter"));
    EXPECT_TRUE(site.AreTheVoters(site.voters));
  });
}

TEST(Playbook, MemberReplaceWaitsForANewcomersStartOnlyIfAsked) {
  OnManySites([](Site& site) {
    const int64_t starts_ms = site.sim.now_ms() + 30'000;
    bool has_started = false;
    const auto start_late = [&] {
      if (site.sim.now_ms() >= starts_ms && !std::exchange(has_started, true))
        site.sim.StartNewcomer(9);
    };
    EXPECT_THAT(HintFor(site.Replace(1, SimAddress(9), start_late)),
                testing::HasSubstr("--by " + SimAddress(9)));
    site.awaits_start = true;
    EXPECT_EQ(KindOf(site.Replace(77, SimAddress(9), start_late)), "Usage");
    ASSERT_FALSE(has_started);
    ASSERT_EQ(site.Replace(1, SimAddress(9), start_late), absl::OkStatus());
    site.voters[0] = 9;
    EXPECT_TRUE(site.AreTheVoters(site.voters));
  });
}

TEST(Playbook, OneSlowPollDoesNotHideAFinishedChange) {
  Site site(TestSeed());
  coord::v1::ChangeMembershipRequest removal;
  removal.set_change_id(7);
  removal.add_remove(site.sim.leader());
  removal.set_allow_fewer(true);
  ASSERT_FALSE(site.sim.Change(removal).value().has_refusal());
  // The first poll takes a minute, and ends between two leaders.
  int calls = 0;
  SimContact contact(site.sim, 1, [&] {
    if (++calls > 2) return;
    site.sim.Advance(60'000);
    for (const uint64_t id : site.voters) site.sim.SetDiskFull(id, calls == 1);
    site.sim.Advance(1'000);
  });
  EXPECT_EQ(AwaitOutcome(contact, 7, absl::Seconds(30),
                         [](absl::Duration) { return absl::OkStatus(); })
                .status(),
            absl::OkStatus());
}

}  // namespace
}  // namespace quorate::tools
