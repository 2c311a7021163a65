#include "tests/faults/checkers/in_sync.h"

#include "gtest/gtest.h"
#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/verdict.h"

namespace quorate::faults {
namespace {

constexpr Call kWaitForReplicas = {1, 100, 900, Outcome::kOk};

TEST(InSyncTest, AcceptsCompleteSets) {
  EXPECT_TRUE(CheckInSync(kWaitForReplicas, {{1, "t", 0, {2, 3, 1}, {1, 2, 3}},
                                             {1, "t", 1, {2}, {2}}})
                  .ok());
}

TEST(InSyncTest, RejectsAReplicaThatStaysOutAsAMissedDeadline) {
  const Verdict verdict = CheckInSync(
      kWaitForReplicas,
      {{1, "t", 0, {1, 2, 3}, {1, 2, 3}}, {1, "t", 1, {2, 3, 1}, {2, 1}}});
  EXPECT_EQ(verdict.answer, Answer::kIllegal);
  EXPECT_EQ(verdict.why,
            "broker 3 did not return to the in-sync set of t/1 after the "
            "faults had ended");
  // The timing rule needs both to excuse a starved machine.
  EXPECT_EQ(verdict.basis, Basis::kTiming);
  ASSERT_EQ(verdict.calls.size(), 1);
  EXPECT_EQ(verdict.calls[0].call, kWaitForReplicas);
}

TEST(InSyncTest, RejectsABrokerThatDoesNotDescribeThePartition) {
  EXPECT_EQ(CheckInSync(kWaitForReplicas, {{2, "t", 0}}).why,
            "broker 2 did not describe t/0 after the faults had ended");
}

}  // namespace
}  // namespace quorate::faults
