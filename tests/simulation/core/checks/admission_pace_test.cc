#include "tests/simulation/core/checks/admission_pace.h"

#include <cstdint>
#include <string>
#include <vector>

#include "coord/base/zxid.h"
#include "coord/consensus/log/durable_state.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/consensus/membership/limits.h"
#include "coord/consensus/state/output.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/simulation/common/spare_voter_check.h"
#include "tests/simulation/core/checks/check_test_support.h"

namespace quorate::simulation {
namespace {

using consensus::Configuration;
using testing::HasSubstr;
using testing::IsEmpty;

class WhyTooQuickTest : public testing::Test {
 protected:
  WhyTooQuickTest() {
    for (uint64_t id : {1, 2, 3}) {
      facts_.members[{id}] = {0, true, true, false, 0, false};
    }
    facts_.members[{4}] = {0, true, false, true, 10'000, false};
    facts_.since_promotion_ms = 10'000;
  }

  std::string Promote() const {
    return WhyTooQuick(before_, Joint(before_, {4}, {}), facts_);
  }
  std::string Remove(uint64_t id) const {
    return WhyTooQuick(before_, Joint(before_, {}, {id}), facts_);
  }

  const Configuration before_ = WithLearners(Founding({1, 2, 3}), {4});
  PaceFacts facts_;
};

TEST_F(WhyTooQuickTest, AcceptsAProvenLearner) {
  EXPECT_THAT(Promote(), IsEmpty());
}

TEST_F(WhyTooQuickTest, RejectsAnUnprovenLearner) {
  facts_.members[{4}].proven = false;
  EXPECT_THAT(Promote(), HasSubstr("rule 12"));
}

TEST_F(WhyTooQuickTest, RejectsALearnerThatIsNotStableYet) {
  facts_.members[{4}].proven_ms = 9'000;
  EXPECT_THAT(Promote(), HasSubstr("rule 13"));
}

TEST_F(WhyTooQuickTest, RejectsPromotionsThatFollowTooQuickly) {
  facts_.since_promotion_ms = 9'000;
  EXPECT_THAT(Promote(), HasSubstr("rule 14"));
}

TEST_F(WhyTooQuickTest, RejectsAnUnseasonedMajority) {
  // Three seasoned voters of four; with two, newcomers could be the majority.
  facts_.members[{3}].seasoned = false;
  EXPECT_THAT(Promote(), HasSubstr("rule 14"));
  facts_.members[{3}].seasoned = true;
  facts_.members[{2}].seasoned = false;
  EXPECT_THAT(Promote(), HasSubstr("rule 14"));
}

TEST_F(WhyTooQuickTest, RejectsAQuorumThatHangsOnTheNewcomer) {
  facts_.members[{3}].in_contact = false;
  EXPECT_THAT(Promote(), HasSubstr("rule 15"));
}

TEST_F(WhyTooQuickTest, AcceptsTheRemovalOfADeadVoterBySeasonedOnesOrNot) {
  facts_.members[{3}] = {3'000, false, false, false, 0, false};
  facts_.members[{2}].seasoned = false;
  EXPECT_THAT(Remove(3), IsEmpty());
}

TEST_F(WhyTooQuickTest, RejectsTheRemovalOfALiveVoterByUnseasonedOnes) {
  facts_.members[{2}].seasoned = false;
  facts_.members[{1}].seasoned = false;
  EXPECT_THAT(Remove(3), HasSubstr("rule 14"));
}

TEST_F(WhyTooQuickTest, AcceptsOneToTwo) {
  const Configuration one = WithLearners(Founding({1}), {4});
  EXPECT_THAT(WhyTooQuick(one, Joint(one, {4}, {}), facts_), IsEmpty());
}

class WhyTooBoldTest : public testing::Test {
 protected:
  WhyTooBoldTest() {
    limits_.auto_remove_dead = true;
    limits_.dead_ms = limits_.stabilisation_ms;
    for (uint64_t id : {1, 2, 3, 4, 5}) {
      facts_.members[{id}] = {0, true, true, false, 0, false};
    }
    facts_.members[{5}] = {10'000, false, false, false, 0, false};
    facts_.since_auto_removal_ms = 10'000;
  }

  std::string Remove(const std::vector<uint64_t>& voters,
                     const std::vector<uint64_t>& gone,
                     const std::vector<uint64_t>& promoted = {9}) const {
    Configuration::Parts parts = Founding(voters).parts();
    parts.limits = limits_;
    const Configuration before =
        WithLearners(*Configuration::FromParts(parts), {8, 9});
    return WhyTooBold(before, Joint(before, promoted, gone), facts_);
  }

  consensus::Limits limits_;
  PaceFacts facts_;
};

TEST_F(WhyTooBoldTest, AcceptsTheReplacementOfADeadVoter) {
  EXPECT_THAT(Remove({1, 2, 3, 4, 5}, {5}), IsEmpty());
}

TEST_F(WhyTooBoldTest, RejectsWhatRule17Forbids) {
  EXPECT_THAT(Remove({1, 2, 3, 4, 5}, {4}), HasSubstr("is not dead"));
  EXPECT_THAT(Remove({1, 2, 3, 4, 5}, {5}, {}), HasSubstr("fewer voters"));
  facts_.members[{4}] = facts_.members[{5}];
  EXPECT_THAT(Remove({1, 2, 3, 4, 5, 6, 7}, {4, 5}, {8, 9}),
              HasSubstr("several"));
  facts_.since_auto_removal_ms = 9'000;
  EXPECT_THAT(Remove({1, 2, 3, 4, 5}, {5}), HasSubstr("too quickly"));
  facts_.since_auto_removal_ms = 10'000;
  limits_.auto_remove_dead = false;
  EXPECT_THAT(Remove({1, 2, 3, 4, 5}, {5}), HasSubstr("nobody asked"));
}

TEST(AdmissionPace, RejectsFewerThanThreeVotersUnlessTheRequestAllowsThem) {
  const auto leader = StartLeader(DiskOf(1, Founding({1})));
  consensus::AdmissionDecision decision;
  decision.outcome = consensus::AdmissionDecision::Outcome::kAccepted;
  decision.next = Joint(Founding({1, 2, 3}), {}, {1});
  consensus::MembershipChange change;
  AdmissionPace check;
  change.allow_fewer = true;
  check.OnChange(View(0, *leader), change, decision);
  EXPECT_TRUE(check.violations().empty());
  change.allow_fewer = false;
  check.OnChange(View(0, *leader), change, decision);
  EXPECT_EQ(check.violations().size(), 1u);
}

TEST(AdmissionPace, RejectsARemovalThatTakesTheLastSpareVoter) {
  consensus::AdmissionFacts known;
  for (const uint64_t id : {1, 3, 4, 5}) {
    known.members.emplace_back().key.id = {id};
    known.members.back().last_heard_ms = 0;
  }
  const auto judge = [&](uint64_t id, bool allow_fewer) {
    consensus::MembershipChange change;
    change.remove = {{id}};
    change.allow_fewer = allow_fewer;
    consensus::AdmissionDecision decision;
    decision.next = Joint(Founding({1, 2, 3, 4, 5}), {}, {id});
    return WhyLastSpareIsSpent(change, decision, known);
  };
  EXPECT_THAT(judge(5, false), HasSubstr("last spare voter"));
  EXPECT_THAT(judge(5, true), IsEmpty());
  EXPECT_THAT(judge(2, false), IsEmpty());
}

TEST(AdmissionPace, RejectsALearnerThatTheLeaderNeverHeard) {
  const auto leader = StartLeader(DiskOf(1, Founding({1})));
  AdmissionPace check;
  check.OnStart(View(0, *leader), DiskOf(1, Founding({1})));
  const Configuration learner = WithLearners(Founding({1}), {2});
  consensus::MembershipChange change;
  change.change_id = 1;
  change.expected_version = 1;
  change.add_learners = {MakeMember(2)};
  ASSERT_EQ(leader->ChangeMembership(change).outcome,
            consensus::AdmissionDecision::Outcome::kAccepted);
  consensus::Output output = leader->TakeOutput();
  check.OnOutput(View(0, *leader), output);
  EXPECT_TRUE(check.violations().empty());
  // The core would refuse; an output that promotes at once is made by hand.
  const consensus::Zxid next = leader->state().log().last();
  output = {};
  output.append = {ConfigurationRecord(next, Joint(learner, {2}, {}))};
  check.OnOutput(View(0, *leader), output);
  EXPECT_EQ(check.violations().size(), 1u);
}

}  // namespace
}  // namespace quorate::simulation
