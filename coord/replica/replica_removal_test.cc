// What is left of a member that was removed.

#include <cstdint>
#include <variant>

#include "absl/status/status.h"
#include "absl/strings/match.h"
#include "coord/base/ids.h"
#include "coord/consensus/membership/admission.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/replica/client_message.h"
#include "coord/replica/testing/harness.h"
#include "coord/replica/testing/three_members.h"
#include "gtest/gtest.h"

namespace quorate::replica {
namespace {

using Outcome = consensus::AdmissionDecision::Outcome;

void Remove(Harness& harness, int leader, int member) {
  consensus::MembershipChange change;
  change.change_id = 7;
  change.expected_version = 1;
  change.remove = {MemberId{static_cast<uint64_t>(member)}};
  change.allow_fewer = true;
  ASSERT_EQ(harness.member(leader).ChangeMembership(change).outcome,
            Outcome::kAccepted);
  harness.Advance(2'000);
}

using ReplicaRemovalOfThreeTest = ThreeMembers;

// The mark was once taken from the core and dropped, because the member had
// stopped by then.
TEST_F(ReplicaRemovalOfThreeTest, AMemberThatWasRemovedKnowsItAtItsNextStart) {
  harness.Advance(15'000);
  harness.Isolate(follower);
  harness.Advance(10'000);
  Remove(harness, leader, follower);
  harness.Heal();
  harness.Advance(5'000);
  ASSERT_FALSE(harness.member(follower).stop_reason().ok()) << "it was told";

  harness.Crash(follower);
  harness.Isolate(follower);
  harness.Restart(follower);
  const absl::Status why = harness.member(follower).stop_reason();
  EXPECT_TRUE(absl::StrContains(why.message(), "was removed")) << why;
}

// The leader that found it out would have been the only one to know.
TEST_F(ReplicaRemovalOfThreeTest,
       AMemberWhoseDiskLostWritesKnowsItAtItsNextStart) {
  const auto saved = harness.disk(follower);
  harness.Open(leader);  // which all acknowledge
  harness.Crash(follower);
  harness.disk(follower) = saved;
  harness.Restart(follower);
  harness.Advance(2'000);
  ASSERT_FALSE(harness.member(follower).stop_reason().ok()) << "it was told";

  harness.Crash(follower);
  harness.Isolate(follower);
  harness.Restart(follower);
  const absl::Status why = harness.member(follower).stop_reason();
  EXPECT_TRUE(absl::StrContains(why.message(), "had acknowledged")) << why;
}

// So that they find the ensemble when all that they were given are gone.
TEST_F(ReplicaRemovalOfThreeTest, ClientsHearWhereTheVotersAreNow) {
  const ConnectionId client = harness.Open(leader, 60'000);
  EXPECT_EQ(harness.WelcomeOf(client)->voters.addresses.size(), 3U);
  harness.Advance(15'000);
  Remove(harness, leader, follower);
  const auto* voters = std::get_if<Voters>(&harness.Messages(client).back());
  ASSERT_NE(voters, nullptr);
  EXPECT_EQ(voters->addresses.size(), 2U);
  const ConnectionId later = harness.Open(leader);
  EXPECT_EQ(harness.WelcomeOf(later)->voters.addresses, voters->addresses);
}

}  // namespace
}  // namespace quorate::replica
