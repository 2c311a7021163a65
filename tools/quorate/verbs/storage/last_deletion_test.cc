#include "tools/quorate/verbs/storage/last_deletion.h"

#include <cstdint>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "coord/base/bytes.h"
#include "coord/consensus/log/record.h"
#include "coord/replica/record_codec.h"
#include "coord/tree/acl.h"
#include "coord/tree/txn/txn.h"
#include "coord/tree/txn/txn_codec.h"
#include "gtest/gtest.h"

namespace quorate::tools {
namespace {

using consensus::Zxid;

class LastDeletionTest : public testing::Test {
 protected:
  Zxid Log(int64_t session, int64_t time_ms, tree::TxnBody body) {
    const Zxid zxid(1, static_cast<uint32_t>(records_.size() + 1));
    const tree::Txn txn{
        .session = {session}, .time_ms = time_ms, .body = std::move(body)};
    records_.push_back(
        replica::ToLogRecord({zxid, consensus::RecordKind::kTxn,
                              MakeBytes(EncodeTxn(txn)), nullptr}));
    return zxid;
  }
  Deletion Found(const std::string& path) {
    return FindLastDeletion(records_, path).value_or(Deletion());
  }

  std::vector<storage::LogRecord> records_;
};

TEST_F(LastDeletionTest, FindsTheNewestAlsoThroughAnAncestor) {
  Log(0, 1, tree::DeleteTxn{"/a/b/c"});
  EXPECT_FALSE(FindLastDeletion(records_, "/a/b").has_value());
  Log(0, 2, tree::DeleteTxn{"/a/b"});
  const Zxid newest = Log(0, 3, tree::DeleteRecursiveTxn{"/a"});
  EXPECT_EQ(Found("/a/b").first, newest);
}

TEST_F(LastDeletionTest, BeginsWithTheFirstDeleteOfTheSessionsRun) {
  Log(7, 0, tree::DeleteTxn{"/q/long-before"});
  Log(8, 9'000, tree::DeleteTxn{"/q/consumed"});
  const Zxid first = Log(7, 9'001, tree::DeleteTxn{"/q/1"});
  Log(8, 9'002, tree::SetDataTxn{"/q/2", "x"});
  Log(7, 10'500, tree::MultiTxn{{tree::DeleteTxn{"/q/2"}}});
  Log(7, 12'000, tree::DeleteTxn{"/q"});
  EXPECT_EQ(Found("/q").first, first);
  EXPECT_EQ(Found("/q").txns, 3u);
  EXPECT_EQ(Found("/q").other_txns, 1u);
}

TEST_F(LastDeletionTest, AnotherWriteOfTheSessionEndsTheRun) {
  Log(7, 1, tree::DeleteTxn{"/q/1"});
  Log(7, 2, tree::SetDataTxn{"/q", "x"});
  const Zxid last = Log(7, 3, tree::DeleteTxn{"/q"});
  EXPECT_EQ(Found("/q").first, last);
}

TEST_F(LastDeletionTest, KnowsWhatWasRestoredSince) {
  Log(0, 1, tree::DeleteRecursiveTxn{"/q"});
  for (const char* path : {"/q", "/q/consumed", "/q/swept"}) {
    Log(7, 2,
        tree::CreateTxn{path, "", tree::OpenAcl(), 0, false, tree::Counters()});
  }
  Log(8, 3, tree::CreateTxn{"/q/new", "", tree::OpenAcl()});
  Log(8, 3, tree::DeleteTxn{"/q/consumed"});
  Log(0, 3, tree::DeleteContainerTxn{"/q/swept"});
  EXPECT_EQ(Found("/q").restored, (std::set<std::string>{"/q", "/q/consumed"}));
}

}  // namespace
}  // namespace quorate::tools
