#include "tests/simulation/core/checks/leader_completeness.h"

#include <initializer_list>

#include "coord/base/zxid.h"
#include "coord/consensus/log/durable_state.h"
#include "coord/consensus/state/output.h"
#include "gtest/gtest.h"
#include "tests/simulation/core/checks/check_test_support.h"
#include "tests/simulation/core/checks/history.h"

namespace quorate::simulation {
namespace {

using consensus::Zxid;

History Holding(std::initializer_list<Zxid> zxids) {
  History history;
  for (Zxid zxid : zxids) history.Append(zxid);
  return history;
}

class LeaderCompletenessTest : public testing::Test {
 protected:
  LeaderCompletenessTest() {
    for (Zxid zxid : {Zxid(1, 0), Zxid(1, 1), Zxid(1, 2)}) {
      check_.Committed(kOurs, 1, zxid);
    }
  }
  size_t Violations() const { return check_.violations().size(); }

  LeaderCompleteness check_;
};

TEST_F(LeaderCompletenessTest, AcceptsALeaderWithAllThatWasCommitted) {
  check_.LeaderAppears(
      kOurs, Key(2), 2,
      Holding({Zxid(1, 0), Zxid(1, 1), Zxid(1, 2), Zxid(1, 3), Zxid(2, 0)}));
  EXPECT_EQ(Violations(), 0u);
}

TEST_F(LeaderCompletenessTest, AcceptsALeaderWithASnapshotOfIt) {
  History history;
  history.Reset(Zxid(1, 2));
  check_.LeaderAppears(kOurs, Key(2), 2, history);
  EXPECT_EQ(Violations(), 0u);
}

TEST_F(LeaderCompletenessTest, RejectsALeaderThatLacksTheLastRecord) {
  check_.LeaderAppears(kOurs, Key(2), 2,
                       Holding({Zxid(1, 0), Zxid(1, 1), Zxid(2, 0)}));
  EXPECT_EQ(Violations(), 1u);
}

// It was elected, paused, and followed by the leader of epoch 3, who committed
// an old record.
TEST_F(LeaderCompletenessTest,
       AcceptsALateLeaderThatLacksWhatWasCommittedAfter) {
  check_.Committed(kOurs, 3, Zxid(1, 3));
  const History log = Holding({Zxid(1, 0), Zxid(1, 1), Zxid(1, 2), Zxid(2, 0)});
  check_.LeaderAppears(kOurs, Key(2), 2, log);
  EXPECT_EQ(Violations(), 0u);
  check_.LeaderAppears(kOurs, Key(4), 4, log);
  EXPECT_EQ(Violations(), 1u);
}

TEST_F(LeaderCompletenessTest, RejectsAnEmptyLeader) {
  check_.LeaderAppears(kOurs, Key(4), 2, Holding({Zxid(2, 0)}));
  EXPECT_EQ(Violations(), 1u);
}

TEST_F(LeaderCompletenessTest, RejectsALateCommitThatALaterLeaderLacks) {
  check_.LeaderAppears(kOurs, Key(2), 2,
                       Holding({Zxid(1, 0), Zxid(1, 1), Zxid(1, 2)}));
  check_.MemberCommits(kOurs, 1, Zxid(1, 2));
  EXPECT_EQ(Violations(), 0u);
  check_.MemberCommits(kOurs, 1, Zxid(1, 3));
  EXPECT_EQ(Violations(), 1u);
}

TEST_F(LeaderCompletenessTest, RejectsACommitThatTheMembersOwnLeaderLacks) {
  check_.LeaderAppears(
      kOurs, Key(2), 2,
      Holding({Zxid(1, 0), Zxid(1, 1), Zxid(1, 2), Zxid(2, 0)}));
  check_.MemberCommits(kOurs, 2, Zxid(2, 1));
  EXPECT_EQ(Violations(), 0u);
  check_.MemberCommits(kOurs, 2, Zxid(1, 3));
  EXPECT_EQ(Violations(), 1u);
}

TEST_F(LeaderCompletenessTest, RejectsALeaderThatLacksWhatItsVoterCommitted) {
  check_.Committed(kOurs, 2, Zxid(1, 3));
  check_.LeaderAppears(
      kOurs, Key(2), 2,
      Holding({Zxid(1, 0), Zxid(1, 1), Zxid(1, 2), Zxid(2, 0)}));
  EXPECT_EQ(Violations(), 1u);
}

TEST_F(LeaderCompletenessTest, WatchesCores) {
  consensus::DurableState disk = DiskOf(1, Founding({1}));
  disk.hard_state.accepted_epoch = 5;
  const auto leader = StartLeader(disk);
  check_.OnStart(View(0, *leader), disk);
  consensus::Output output;
  output.append = {NewLeader(leader->state().epoch())};
  check_.OnOutput(View(0, *leader), output);
  EXPECT_EQ(Violations(), 1u);
}

}  // namespace
}  // namespace quorate::simulation
