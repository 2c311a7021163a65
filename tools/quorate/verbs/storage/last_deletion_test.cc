#include "tools/quorate/verbs/storage/last_deletion.h"

#include "coord/tree/acl.h"
#include "coord/tree/state_machine.h"
#include "gtest/gtest.h"
#include "tools/quorate/verbs/tree/saved_tree.h"

namespace quorate::tools {
namespace {

using consensus::Zxid;

class LastDeletionTest : public testing::Test {
 protected:
  LastDeletionTest() {
    for (const char* path : {"/a", "/a/q", "/a/q/1", "/a/q/2", "/a/q/3"})
      Create(path);
  }

  Zxid Log(int64_t session, int64_t time_ms, tree::TxnBody body) {
    zxid_ = zxid_.Next();
    tree::Txn txn{
        .session = {session}, .time_ms = time_ms, .body = std::move(body)};
    finder_.Observe(zxid_, txn, state_.tree());
    if (later_) later_->Observe(txn, state_.tree());
    txn.session = {};
    EXPECT_TRUE(state_.Apply(zxid_, txn).ok());
    return zxid_;
  }
  void Create(const char* path, const char* data = "",
              std::optional<tree::Counters> restored = std::nullopt) {
    Log(0, 0, tree::CreateTxn{path, data, tree::OpenAcl(), 0, false, restored});
  }
  void Save() {
    size_t ephemerals = 0;
    saved_ = SavedSubtree(state_.tree(), "/a/q", ephemerals);
    later_.emplace(saved_);
  }

  Zxid zxid_{1, 0};
  tree::StateMachine state_;
  DeletionFinder finder_{"/a/q"};
  Subtree saved_;
  std::optional<LaterChanges> later_;
};

TEST_F(LastDeletionTest, FindsOneThroughAnAncestorOnlyIfTheZnodeWasThere) {
  EXPECT_EQ(finder_.last(), nullptr);
  const Zxid zxid = Log(0, 3, tree::DeleteRecursiveTxn{"/a"});
  Create("/a");
  Log(0, 4, tree::DeleteRecursiveTxn{"/a"});
  EXPECT_EQ(finder_.last()->first, zxid);
  EXPECT_EQ(finder_.last()->znodes, 4u);
  EXPECT_FALSE(finder_.IsAmbiguous());
}

TEST_F(LastDeletionTest, BeginsWithTheFirstDeleteOfTheSessionsRun) {
  Log(8, 9'000, tree::DeleteTxn{"/a/q/3"});
  const Zxid first = Log(7, 9'001, tree::DeleteTxn{"/a/q/1"});
  Log(8, 9'002, tree::SetDataTxn{"/a/q/2", "x", 1});
  Log(7, 10'500, tree::MultiTxn{{tree::DeleteTxn{"/a/q/2"}}});
  Log(7, 12'000, tree::DeleteTxn{"/a/q"});
  EXPECT_EQ(finder_.last()->first, first);
  EXPECT_EQ(finder_.last()->txns, 3u);
  EXPECT_EQ(finder_.last()->other_txns, 1u);
  EXPECT_FALSE(finder_.MayHaveBegunEarlier());
  EXPECT_FALSE(finder_.IsAmbiguous());
}

TEST_F(LastDeletionTest, ARunAtTheStartOfTheLogMayBeIncomplete) {
  Log(7, 1, tree::DeleteTxn{"/a/q/1"});
  Log(7, 2, tree::DeleteRecursiveTxn{"/a/q"});
  EXPECT_TRUE(finder_.MayHaveBegunEarlier());
}

TEST_F(LastDeletionTest, AGapMattersOnlyIfTheSubtreeChangedInIt) {
  zxid_ = Zxid(1, 100);
  Create("/b");
  EXPECT_TRUE(finder_.HasSeenAllUpTo(zxid_));
  zxid_ = zxid_.Next();
  ASSERT_TRUE(
      state_.Apply(zxid_, {.session = {}, .body = tree::DeleteTxn{"/a/q/1"}})
          .ok());
  Create("/c");
  EXPECT_FALSE(finder_.HasSeenAllUpTo(zxid_));
}

TEST_F(LastDeletionTest, AnotherWriteOfTheSessionEndsTheRun) {
  Log(7, 1, tree::DeleteTxn{"/a/q/1"});
  Log(7, 2, tree::SetDataTxn{"/a/q", "x", 1});
  const Zxid last = Log(7, 3, tree::DeleteRecursiveTxn{"/a/q"});
  EXPECT_EQ(finder_.last()->first, last);
  EXPECT_TRUE(finder_.IsAmbiguous());
}

TEST_F(LastDeletionTest, AFirstAttemptCountsUnlessItsZnodesReturnedUnchanged) {
  const Zxid first = Log(7, 1, tree::DeleteTxn{"/a/q/1"});
  Log(7, 2, tree::DeleteTxn{"/a/q/2"});
  Log(7, 2, tree::DeleteTxn{"/a/q/3"});
  Create("/a/q/1");
  Create("/a/q/2", "other data");
  Log(8, 60'000, tree::DeleteRecursiveTxn{"/a/q"});
  EXPECT_TRUE(finder_.IsAmbiguous());
  ASSERT_EQ(finder_.Earlier().size(), 1u);
  EXPECT_EQ(finder_.Earlier()[0].first, first);
  EXPECT_EQ(finder_.Earlier()[0].znodes, 2u);
}

TEST_F(LastDeletionTest, KnowsWhatWasRestoredSince) {
  Save();
  Log(0, 1, tree::DeleteRecursiveTxn{"/a/q"});
  for (const char* path : {"/a/q", "/a/q/1", "/a/q/2"})
    Create(path, "", tree::Counters());
  Create("/a/q/3");
  Log(8, 3, tree::DeleteTxn{"/a/q/1"});
  Log(0, 3, tree::DeleteContainerTxn{"/a/q/2"});
  EXPECT_EQ(later_->restored(), (std::set<std::string>{"/a/q", "/a/q/1"}));
}

TEST_F(LastDeletionTest, CountersPassThoseThatClientsSawAfterTheChosenMoment) {
  Save();
  Create("/a/q/4");
  Log(0, 1, tree::SetDataTxn{"/a/q", "x", 1});
  Log(0, 1, tree::DeleteRecursiveTxn{"/a"});
  EXPECT_EQ(saved_[0].restoration, (client::Restoration{2, 0, 4}));
  EXPECT_EQ(saved_[1].restoration, client::Restoration());
}

}  // namespace
}  // namespace quorate::tools
