#include <cstdint>
#include <string>

#include "coord/consensus/membership/admission.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/consensus/membership/rule.h"
#include "coord/consensus/testing/test_facts.h"
#include "coord/consensus/testing/test_members.h"
#include "gtest/gtest.h"

namespace quorate::consensus {
namespace {

using Outcome = AdmissionDecision::Outcome;

MembershipChange Update(const AdmissionFacts& facts, uint64_t id,
                        const std::string& address = "new:1") {
  MembershipChange change = ChangeOf(*facts.configuration);
  change.update = {MemberId{id}, address};
  return change;
}

AdmissionDecision Decide(const AdmissionFacts& facts, uint64_t id,
                         const std::string& address = "new:1") {
  return DecideAdmission(Update(facts, id, address), facts);
}

TEST(AddressUpdateTest, ChangesNothingButTheAddress) {
  AdmissionFacts facts = Healthy(Founded({1, 2, 3}));
  Silence(facts, 3, 60'000);  // it has moved already
  const AdmissionDecision decision = Decide(facts, 3);
  ASSERT_EQ(decision.outcome, Outcome::kAccepted);
  auto expected = facts.configuration->members();
  expected[2].address = "new:1";
  EXPECT_EQ(decision.next.members(), expected);
}

TEST(AddressUpdateTest, RejectsWhatMakesNoSense) {
  const AdmissionFacts facts = Healthy(Founded({1, 2, 3}));
  const auto& members = facts.configuration->members();
  EXPECT_EQ(Decide(facts, 9).outcome, Outcome::kInvalid);
  EXPECT_EQ(Decide(facts, 3, "").outcome, Outcome::kInvalid);
  EXPECT_EQ(Decide(facts, 3, members[2].address).outcome, Outcome::kInvalid);
  EXPECT_EQ(Decide(facts, 3, members[1].address).refusal.rule,
            Rule::kNoResurrection);
  MembershipChange combined = Update(facts, 3);
  combined.remove = Ids({2});
  EXPECT_EQ(DecideAdmission(combined, facts).outcome, Outcome::kInvalid);
}

TEST(AddressUpdateTest, TheOtherVotersMustBeAQuorum) {
  AdmissionFacts three = Healthy(Founded({1, 2, 3}));
  EXPECT_TRUE(CheckAnswers(Update(three, 3), three, [](MemberId id) {
                return id.value != 2;
              }).has_value());
  Silence(three, 2, 60'000);
  EXPECT_EQ(Decide(three, 3).refusal.rule, Rule::kLiveQuorum);
  EXPECT_EQ(Decide(Healthy(Founded({1, 2})), 2).refusal.rule,
            Rule::kLiveQuorum);
  EXPECT_EQ(Decide(Healthy(Founded({1})), 1).outcome, Outcome::kAccepted);
}

TEST(AddressUpdateTest, ALeaderCountsAtTheAddressWhereItRuns) {
  AdmissionFacts facts = Healthy(Founded({1, 2}));
  facts.leader = {1};
  facts.leader_address = "new:1";
  EXPECT_EQ(Decide(facts, 1).outcome, Outcome::kAccepted);
  EXPECT_EQ(Decide(facts, 1, "other:1").refusal.rule, Rule::kLiveQuorum);
}

TEST(AddressUpdateTest, TheOnlyVoterNeedsItsUpdateBeforeAPromotion) {
  Configuration::Parts parts = Founded({1, 2}).parts();
  parts.members.back().voter = false;
  parts.limits.min_voters = 1;
  AdmissionFacts facts = Healthy(Configuration::FromParts(parts).value());
  const MembershipChange promote = Promote(*facts.configuration, {2});
  facts.leader = {1};
  facts.leader_address = parts.members.front().address;
  EXPECT_EQ(DecideAdmission(promote, facts).outcome, Outcome::kAccepted);

  facts.leader_address = "new:1";
  const Refusal refusal = DecideAdmission(promote, facts).refusal;
  EXPECT_EQ(refusal.rule, Rule::kLiveQuorum);
  EXPECT_NE(refusal.reason.find("member update 1 new:1"), std::string::npos);
  EXPECT_EQ(Decide(facts, 1).outcome, Outcome::kAccepted);
}

}  // namespace
}  // namespace quorate::consensus
