#include "tools/provision/target.h"

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "coord/base/ids.h"
#include "coord/base/lineage.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "proto/coord/v1/admin.pb.h"
#include "tools/common/exit_code.h"
#include "tools/common/failure.h"
#include "tools/provision/declaration.h"
#include "tools/provision/view.h"

namespace quorate::tools {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

// 16 bytes each.
constexpr char kOurs[] = "ensemble--number";
constexpr char kOther[] = "other---ensemble";

void AddMember(coord::v1::MembersResponse& members, uint64_t id, bool voter) {
  coord::v1::MemberInfo& info = *members.add_members();
  info.set_id(id);
  info.set_incarnation(100 + id);
  info.set_address(absl::StrCat("h:", id));
  info.set_voter(voter);
  info.set_first_id(id % kLineages);
  info.set_known(true);
  info.set_fitness(coord::v1::MemberInfo::FITNESS_FIT);
  info.set_last_heard_ms(0);
}

// Voters 1, 2 and 3, learner 4; 9 was removed; a floor of 2, two learners.
coord::v1::MembersResponse Members() {
  coord::v1::MembersResponse members;
  members.set_ensemble_id(kOurs);
  members.set_configuration_version(8);
  members.set_leader_id(1);
  members.set_from_leader(true);
  for (const uint64_t id : {1, 2, 3}) AddMember(members, id, true);
  AddMember(members, 4, false);
  members.add_removed(9);
  coord::v1::MembershipLimits& limits = *members.mutable_limits();
  limits.set_stabilisation_ms(10'000);
  limits.set_promotion_distance_ms(10'000);
  limits.set_contact_ms(250);
  limits.set_dead_ms(3'000);
  limits.set_max_lag_records(256);
  limits.set_max_lag_bytes(1 << 20);
  limits.set_max_fsync_ms(200);
  limits.set_max_learners(2);
  limits.set_max_snapshot_transfers(1);
  limits.set_min_voters(2);
  return members;
}

class TargetTest : public testing::Test {
 protected:
  // The three voters, wanted as they are.
  TargetTest() {
    for (const uint64_t id : {1, 2, 3}) Declare(id, absl::StrCat("h:", id));
  }
  void Declare(uint64_t id, const std::string& address, bool voter = true) {
    declaration_.members.push_back(
        {.id = id, .address = address, .voter = voter});
  }
  // Who answers at "h:5", unless a test says otherwise.
  coord::v1::StatusResponse Newcomer(uint64_t id = 5) {
    coord::v1::StatusResponse status;
    status.set_member_id(id);
    status.set_incarnation(100 + id);
    status.set_address("h:5");
    status.set_role("joining");
    return status;
  }
  absl::StatusOr<TargetMembers> Resolved() {
    return Resolve(declaration_, *ViewOf(Members()), answers_);
  }
  void ExpectError(ExitCode code, const std::string& text) {
    const absl::StatusOr<TargetMembers> target = Resolved();
    ASSERT_FALSE(target.ok());
    EXPECT_EQ(ExitCodeOf(target.status()), code) << target.status();
    EXPECT_THAT(std::string(target.status().message()), HasSubstr(text));
  }
  void ExpectTrouble(const std::string& text) {
    const absl::StatusOr<TargetMembers> target = Resolved();
    ASSERT_TRUE(target.ok()) << target.status();
    EXPECT_THAT(target->back().trouble, HasSubstr(text));
    EXPECT_TRUE(target->back().incarnation.IsNone());
  }

  Declaration declaration_;
  Answers answers_;
};

TEST_F(TargetTest, KeepsOthersIfItSaysWhoLeaves) {
  declaration_.members.clear();
  declaration_.leaving = {2};
  Declare(4, "h:4");  // a learner, which is to vote
  const absl::StatusOr<TargetMembers> target = Resolved();
  ASSERT_TRUE(target.ok()) << target.status();
  std::vector<uint64_t> ids;
  for (const TargetMember& member : *target) {
    ids.push_back(member.id.value);
    EXPECT_TRUE(member.voter) << member.id.value;
  }
  EXPECT_THAT(ids, ElementsAre(4, 1, 3));
}

TEST_F(TargetTest, VotersOnlyKeepsLearnersAndSkipsNewcomers) {
  declaration_.members.pop_back();
  declaration_.voters_only = true;
  Declare(0, "h:5");
  const absl::StatusOr<TargetMembers> target = Resolved();
  ASSERT_TRUE(target.ok()) << target.status();
  std::vector<std::string> members;
  for (const TargetMember& member : *target) {
    EXPECT_EQ(member.skipped, member.address == "h:5");
    members.push_back(member.address + (member.voter ? " votes" : " learns"));
  }
  EXPECT_THAT(members,
              ElementsAre("h:1 votes", "h:2 votes", "h:5 votes", "h:4 learns"));
}

TEST_F(TargetTest, KnowsMembersByIdOrAddress) {
  declaration_.members.clear();
  Declare(1, "h:1");
  Declare(0, "h:2");
  Declare(0, "h:4", false);
  EXPECT_TRUE(NewcomersOf(declaration_, *ViewOf(Members())).empty());
  const absl::StatusOr<TargetMembers> target = Resolved();
  ASSERT_TRUE(target.ok()) << target.status();
  ASSERT_EQ(target->size(), 3u);
  EXPECT_EQ((*target)[1].id, MemberId{2});
  EXPECT_EQ((*target)[2].id, MemberId{4});
  EXPECT_FALSE((*target)[2].voter);
}

TEST_F(TargetTest, NewcomersTellWhoTheyAre) {
  Declare(0, "h:5");
  EXPECT_THAT(NewcomersOf(declaration_, *ViewOf(Members())),
              testing::ElementsAre("h:5"));
  answers_.emplace("h:5", Newcomer());
  const absl::StatusOr<TargetMembers> target = Resolved();
  ASSERT_TRUE(target.ok()) << target.status();
  EXPECT_EQ(target->back().id, MemberId{5});
  EXPECT_EQ(target->back().incarnation, Incarnation{105});
  EXPECT_EQ(target->back().trouble, "");
}

TEST_F(TargetTest, WhatNewcomersMayRecoverFromIsTrouble) {
  Declare(5, "h:5");
  ExpectTrouble("the new member at h:5 does not answer");
  answers_.insert_or_assign("h:5", absl::UnavailableError("refused"));
  ExpectTrouble("does not answer (refused); start it");
  coord::v1::StatusResponse status = Newcomer();
  status.set_role("founding");
  answers_.insert_or_assign("h:5", status);
  ExpectTrouble("is founding its own ensemble");
  status = Newcomer();
  status.mutable_stopped()->set_message("disk on fire");
  answers_.insert_or_assign("h:5", status);
  ExpectTrouble("has stopped: disk on fire");
  status = Newcomer();
  status.set_incarnation(0);
  answers_.insert_or_assign("h:5", status);
  ExpectTrouble("has not reported its id");
  status = Newcomer();
  status.set_ensemble_id(kOurs);
  answers_.insert_or_assign("h:5", status);
  ExpectTrouble("has just joined or left");
}

TEST_F(TargetTest, RefusesMembersOfAnotherEnsemble) {
  Declare(5, "h:5");
  coord::v1::StatusResponse status = Newcomer();
  status.set_ensemble_id(kOther);
  answers_.insert_or_assign("h:5", status);
  ExpectError(ExitCode::kRefused, "belongs to ensemble");
  status = Newcomer();
  status.set_unsafe(true);
  answers_.insert_or_assign("h:5", status);
  ExpectError(ExitCode::kRefused, "--unsafe-static-membership");
}

TEST_F(TargetTest, RefusesAnotherEnsembleThanDeclared) {
  declaration_.ensemble_id = kOther;
  ExpectError(ExitCode::kRefused, "but the members belong to");
  declaration_.ensemble_id = kOurs;
  EXPECT_TRUE(Resolved().ok());
}

TEST_F(TargetTest, RefusesWhoWasRemoved) {
  Declare(9, "h:5");
  ExpectError(ExitCode::kRefused, "member 9, declared at h:5, was removed");
  declaration_.members.pop_back();
  Declare(0, "h:5");
  answers_.emplace("h:5", Newcomer(9));
  ExpectError(ExitCode::kRefused, "member 9, declared at h:5, was removed");
}

TEST_F(TargetTest, RefusesIdsAndAddressesOfOthers) {
  declaration_.members.pop_back();
  Declare(3, "h:5");
  ExpectError(ExitCode::kUsage,
              "has the address h:3; run `quorate member update");
  declaration_.members.pop_back();
  Declare(5, "h:3");
  ExpectError(ExitCode::kUsage, "the address of member 3");
  declaration_.members.pop_back();
  Declare(0, "h:5");
  answers_.insert_or_assign("h:5", Newcomer(3));
  ExpectError(ExitCode::kRefused, "has the id 3, which the member at h:3 has");
  ExpectError(ExitCode::kRefused, "run `quorate member update 3 h:5`");
  answers_.at("h:5")->set_incarnation(7);
  ExpectError(ExitCode::kRefused, "an id that was never used");
  declaration_.members.back().id = 6;
  answers_.insert_or_assign("h:5", Newcomer());
  ExpectError(ExitCode::kUsage, "is member 5, but the declaration says 6");
  declaration_.members.back() = {.id = 0, .address = "h:5"};
  Declare(5, "h:6");
  ExpectError(ExitCode::kUsage, "member 5 is declared at");
}

TEST_F(TargetTest, RefusesAnAddressThatOthersDoNotKnow) {
  Declare(5, "h:5");
  coord::v1::StatusResponse status = Newcomer();
  status.set_address("elsewhere:5");
  answers_.emplace("h:5", status);
  ExpectError(ExitCode::kUsage, "advertises the address elsewhere:5");
}

TEST_F(TargetTest, AMemberUnderAnotherNameNeedsNoNewId) {
  declaration_.members.back() = {.address = "10.0.0.3:3"};
  coord::v1::StatusResponse status = Newcomer(3);
  status.set_address("h:3");
  answers_.emplace("10.0.0.3:3", status);
  ExpectError(ExitCode::kUsage, "h:3; declare it under that address");
}

TEST_F(TargetTest, AnExportAppliesAfterTheLostDiskHasReturned) {
  coord::v1::MembersResponse members = Members();
  members.add_removed(170'000'003);
  declaration_.members.back().id = 170'000'003;
  const auto target = Resolve(declaration_, *ViewOf(members), {});
  ASSERT_TRUE(target.ok()) << target.status();
  EXPECT_EQ(target->back().id, MemberId{3});
}

TEST_F(TargetTest, AVoterCannotBecomeALearner) {
  declaration_.members.back().voter = false;
  ExpectError(ExitCode::kUsage,
              "member 3 is a voter but is declared a learner");
}

TEST(Target, KeepsThreeVotersUnlessOnlyVotersThatAreDownMakeThemFewer) {
  const struct {
    std::vector<uint64_t> voters, down, declared;
    bool is_allowed;
  } cases[] = {
      {{1, 2, 3}, {}, {1}, false},
      {{1, 2, 3}, {}, {1, 2}, false},
      {{1, 2, 3}, {}, {1, 7}, false},
      {{1, 2, 3}, {3}, {1}, false},
      {{1, 2, 3}, {3}, {1, 3}, false},
      {{1, 2, 3, 4, 5}, {4, 5}, {1, 2}, false},
      {{1, 2, 3}, {3}, {1, 2}, true},
      {{1, 2, 3}, {3}, {1, 7}, true},
      {{1, 2, 3}, {}, {6, 7, 8}, true},
      {{1, 2, 3, 4, 5}, {}, {1, 2, 3}, true},
      {{1, 2}, {}, {1, 7}, true},
      {{1, 2}, {}, {1}, true},
  };
  for (const auto& each : cases) {
    coord::v1::MembersResponse members = Members();
    members.clear_members();
    for (const uint64_t id : each.voters) AddMember(members, id, true);
    // They were stopped so recently that the leader still counts them as up.
    for (const uint64_t id : each.down)
      members.mutable_members(id - 1)->set_last_heard_ms(200);
    TargetMembers target;
    for (const uint64_t id : each.declared)
      target.push_back({.id = MemberId{id}, .address = absl::StrCat("h:", id)});
    const absl::Status status = CheckEnoughVotersStay(
        target, *ViewOf(members, /*heard_within_ms=*/100));
    EXPECT_EQ(status.ok(), each.is_allowed) << &each - cases << ": " << status;
  }
}

TEST_F(TargetTest, KeepsToTheLimits) {
  declaration_.members.resize(1);
  ExpectError(ExitCode::kRefused, "requires at least 2 (min_voters)");
  Declare(2, "h:2");
  EXPECT_TRUE(Resolved().ok());
  Declare(4, "h:4", false);
  Declare(5, "h:5", false);
  EXPECT_TRUE(Resolved().ok());
  Declare(6, "h:6", false);
  ExpectError(ExitCode::kRefused, "at most 2 (max_learners)");
}

TEST_F(TargetTest, ARemovedIdMeansTheMachineAtItsAddress) {
  declaration_.members.back().id = 9;
  EXPECT_EQ(Resolved().value().back().id, MemberId{3});
}

TEST_F(TargetTest, FollowsTheLeadersVerdict) {
  using coord::v1::MemberInfo;
  const auto trouble = [&](uint64_t lag, MemberInfo::Fitness fitness) {
    coord::v1::MembersResponse members = Members();
    members.mutable_members(2)->set_lag_records(lag);
    members.mutable_members(2)->set_fitness(fitness);
    return Resolve(declaration_, *ViewOf(members), {}).value().back().trouble;
  };
  EXPECT_EQ(trouble(5'000, MemberInfo::FITNESS_FIT), "");
  EXPECT_THAT(trouble(0, MemberInfo::FITNESS_DISK_HUNG), HasSubstr("disk"));
  EXPECT_THAT(trouble(0, MemberInfo::FITNESS_LAGGING), HasSubstr("lag"));
}

}  // namespace
}  // namespace quorate::tools
