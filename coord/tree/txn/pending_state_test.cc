#include "coord/tree/txn/pending_state.h"

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "coord/tree/testing/test_member.h"
#include "coord/tree/txn/work.h"
#include "gtest/gtest.h"

namespace quorate::tree {
namespace {

// With so many outstanding changes, only the older half is indexed.
constexpr int64_t kMany = 2 * kStepWork;

class PendingStateTest : public testing::Test {
 protected:
  PendingStateTest() { member_.Create("/p"); }

  // Creates children of one byte each, without ending the txn.
  void BeginCreates(Zxid zxid, int64_t first, int64_t count) {
    pending_.Begin(zxid);
    PendingNode node;
    node.data_bytes = 1;
    for (int64_t i = first; i < first + count; ++i) {
      pending_.Put(absl::StrCat("/p/", i), node);
    }
  }

  void ExpectChildren(int64_t count) {
    size_t work = 0;
    EXPECT_EQ(
        std::ssize(
            pending_.Subtree("/p", work).value_or(std::vector<std::string>())),
        1 + count);
    EXPECT_EQ(pending_.UsageOf("/p").count, 1 + count);
    EXPECT_EQ(pending_.UsageOf("/p").bytes, count);
  }

  TestMember member_;
  PendingState pending_{member_.state()};
};

TEST_F(PendingStateTest, ALargeTxnThatFailsLeavesNothingInItsSubtree) {
  BeginCreates({2, 1}, 0, 3);
  pending_.Keep();
  BeginCreates({2, 2}, 3, kMany);
  pending_.RollBack();
  BeginCreates({2, 2}, 3, 2);
  pending_.Keep();
  ExpectChildren(5);
}

TEST_F(PendingStateTest, ALargeTxnCountsOnceAfterItIsApplied) {
  BeginCreates({2, 1}, 0, kMany);
  pending_.Keep();
  BeginCreates({2, 2}, kMany, 3);
  pending_.Keep();
  for (int64_t i = 0; i < kMany; ++i)
    member_.Create(absl::StrCat("/p/", i), "x");
  pending_.DropUpTo({2, 1});
  ExpectChildren(kMany + 3);
}

}  // namespace
}  // namespace quorate::tree
