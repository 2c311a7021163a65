#include "tests/faults/workloads/session_order.h"

#include "gtest/gtest.h"

namespace quorate::faults {
namespace {

TEST(SessionOrderTest, AcceptsGapsAndInterleavedSessions) {
  EXPECT_TRUE(CheckSessionOrder({.names = {"a_10_0000000002", "b_0_0000000001",
                                           "a_2_0000000000"}})
                  .ok());
}

TEST(SessionOrderTest, RejectsACreateThatWasOvertaken) {
  EXPECT_EQ(CheckSessionOrder(
                {.parent = "/p", .names = {"a_1_0000000001", "a_2_0000000000"}})
                .why,
            "in /p, create 1 of session a took effect after its create 2");
}

TEST(SessionOrderTest, RejectsACreateThatTookEffectTwice) {
  EXPECT_FALSE(
      CheckSessionOrder({.names = {"a_1_0000000000", "a_1_0000000001"}}).ok());
}

TEST(SessionOrderTest, RejectsOtherNames) {
  EXPECT_FALSE(CheckSessionOrder({.names = {"job-0000000000"}}).ok());
}

}  // namespace
}  // namespace quorate::faults
