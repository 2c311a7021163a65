#include "tools/subtree/last_deletion.h"

#include <deque>
#include <map>

#include "absl/strings/str_cat.h"
#include "coord/base/seeded_random.h"
#include "coord/tree/acl.h"
#include "coord/tree/path.h"
#include "coord/tree/state_machine.h"
#include "gtest/gtest.h"
#include "tools/subtree/saved_tree.h"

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
    later_.emplace("/a/q");
  }
  client::Restoration Raised(size_t index) const {
    client::Restoration counters =
        saved_[index].restoration.value_or(client::Restoration());
    if (later_) later_->RaiseCounters(saved_[index].path, counters);
    return counters;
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
  for (const int i : {0, 1}) EXPECT_TRUE(later_->WasRestored(saved_[i])) << i;
  for (const int i : {2, 3}) EXPECT_FALSE(later_->WasRestored(saved_[i])) << i;
}

TEST_F(LastDeletionTest, AnImportOfOtherContentHasRestoredNothing) {
  Save();
  Log(0, 1, tree::DeleteRecursiveTxn{"/a/q"});
  const auto also_for = [&](const char* path, const char* id) {
    tree::Acl acl = tree::OpenAcl();
    acl.push_back({tree::kAllPermissions, {"digest", id}});
    Log(0, 2, tree::CreateTxn{path, "", acl, 0, false, tree::Counters()});
  };
  also_for("/a/q", "import:hash");
  EXPECT_TRUE(later_->WasRestored(saved_[0]));
  also_for("/a/q/1", "former:hash");
  Create("/a/q/2", "older", tree::Counters());
  Create("/a/q/3", "", tree::Counters());
  Log(0, 3, tree::DeleteTxn{"/a/q/3"});
  Create("/a/q/3", "older", tree::Counters());
  for (const int i : {1, 2, 3})
    EXPECT_FALSE(later_->WasRestored(saved_[i])) << i;
}

TEST_F(LastDeletionTest, CountersPassThoseThatClientsSawAfterTheChosenMoment) {
  Save();
  Create("/a/q/4");
  Log(0, 1, tree::SetDataTxn{"/a/q", "x", 1});
  Log(0, 1, tree::DeleteRecursiveTxn{"/a"});
  EXPECT_EQ(Raised(0), (client::Restoration{2, 0, 4}));
  EXPECT_EQ(Raised(1), client::Restoration());
}

TEST_F(LastDeletionTest, ALaterDeletionCountsUnlessAnUndoBroughtItsZnodes) {
  Log(0, 1, tree::DeleteRecursiveTxn{"/a/q"});
  for (const char* path : {"/a/q", "/a/q/1"})
    Create(path, "", tree::Counters());
  Log(7, 2, tree::DeleteTxn{"/a/q/1"});
  EXPECT_FALSE(finder_.IsAmbiguous());
  // An import of other data is no undo.
  Create("/a/q/2", "other data", tree::Counters());
  const Zxid loss = Log(8, 3, tree::DeleteTxn{"/a/q/2"});
  EXPECT_TRUE(finder_.IsAmbiguous());
  EXPECT_EQ(finder_.Later().back().first, loss);
}

// Draws the life of an application below /app. The test knows by itself what
// was lost last, and undoes as the command does.
class RandomLosses {
 public:
  explicit RandomLosses(uint64_t seed) : random_(seed) {}

  void Step() {
    ++session_;
    time_ms_ += static_cast<int64_t>(random_.Below(5'000));
    const uint64_t choice = random_.Below(6);
    if (choice < 2) return Install();
    if (choice < 4) return Lose(/*is_whole=*/choice == 2);
    Undo();
  }

  int restorations() const { return restorations_; }

 private:
  using Znodes = std::map<std::string, std::string>;

  static Znodes ZnodesOf(const tree::StateMachine& state) {
    size_t ephemerals = 0;
    Znodes znodes;
    for (const auto& znode : SavedSubtree(state.tree(), "/app", ephemerals))
      znodes[znode.path] = znode.data;
    return znodes;
  }

  static void Apply(Zxid zxid, tree::Txn txn, tree::StateMachine& state) {
    txn.session = {};
    EXPECT_TRUE(state.Apply(zxid, txn).ok());
  }

  void Log(tree::TxnBody body) {
    const Zxid zxid(1, static_cast<uint32_t>(log_.size() + 1));
    const tree::Txn& txn = log_[zxid] = tree::Txn{
        .session = {session_}, .time_ms = time_ms_, .body = std::move(body)};
    finder_.Observe(zxid, txn, state_.tree());
    Apply(zxid, txn, state_);
  }

  void Create(const std::string& path, const std::string& data,
              std::optional<tree::Counters> restored = std::nullopt) {
    if (state_.tree().Find(path) != nullptr) return;
    Log(tree::CreateTxn{path, texts_.emplace_back(data), tree::OpenAcl(), 0,
                        false, restored});
  }

  // Names and data often repeat those of an earlier installation.
  void Install() {
    Create("/app", "");
    for (uint64_t left = random_.Below(4); left > 0; --left) {
      const std::string parent = absl::StrCat("/app/", random_.Below(3));
      Create(parent, "");
      const std::string data = absl::StrCat(random_.Below(2));
      Create(absl::StrCat(parent, "/", random_.Below(20)), data);
    }
  }

  void Lose(bool is_whole) {
    const Znodes znodes = ZnodesOf(state_);
    if (znodes.size() < (is_whole ? 1 : 2)) return;
    before_loss_ = znodes;
    if (is_whole && random_.Below(2) == 0)
      return Log(tree::DeleteRecursiveTxn{"/app"});
    size_t left =
        is_whole ? znodes.size() : 1 + random_.Below(znodes.size() - 1);
    for (auto znode = znodes.rbegin(); left > 0; ++znode, --left)
      Log(tree::DeleteTxn{znode->first});
  }

  void Undo() {
    const Deletion* deletion = finder_.last();
    if (deletion == nullptr || finder_.IsAmbiguous()) return;
    tree::StateMachine replayed;
    LaterChanges later("/app");
    Znodes saved;
    for (const auto& [zxid, txn] : log_) {
      if (zxid == deletion->first) saved = ZnodesOf(replayed);
      if (zxid >= deletion->first) later.Observe(txn, replayed.tree());
      Apply(zxid, txn, replayed);
    }
    const size_t txns = log_.size();
    for (const auto& [path, data] : saved) {
      const client::AclEntry open = {tree::kAllPermissions, "world", "anyone"};
      if (!later.WasRestored({.path = path, .data = data, .acl = {open}}) &&
          state_.tree().Find(tree::ParentPath(path)) != nullptr)
        Create(path, data, tree::Counters());
    }
    if (log_.size() == txns) return;
    ++restorations_;
    EXPECT_EQ(saved, before_loss_);
    for (const auto& znode : before_loss_)
      EXPECT_NE(state_.tree().Find(znode.first), nullptr) << znode.first;
  }

  SeededRandom random_;
  int64_t session_ = 0;
  int64_t time_ms_ = 0;
  std::deque<std::string> texts_;  // the data that the txns point to
  std::map<Zxid, tree::Txn> log_;
  tree::StateMachine state_;
  DeletionFinder finder_{"/app"};
  Znodes before_loss_;
  int restorations_ = 0;
};

TEST(RandomLossesTest, UndoGivesTheStateBeforeTheLastLossOrChangesNothing) {
  constexpr int kSeeds = 500;
  int restorations = 0;
  for (int seed = 1; seed <= kSeeds && !HasFailure(); ++seed) {
    SCOPED_TRACE(absl::StrCat("seed ", seed));
    RandomLosses losses(seed);
    for (int step = 0; step < 16; ++step) losses.Step();
    restorations += losses.restorations();
  }
  // An undo that always refuses must not pass.
  EXPECT_GT(restorations, kSeeds / 4);
}

}  // namespace
}  // namespace quorate::tools
