// Many sessions whose last write was a large multi.

#include "coord/replica/writes/result_budget.h"

#include <cstdint>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "coord/replica/error.h"
#include "coord/replica/testing/harness.h"
#include "gtest/gtest.h"

namespace quorate::replica {
namespace {

struct ResultBudgetTest : testing::Test {
  static constexpr uint64_t kMiB = 1 << 20;
  static constexpr int kSessions = 24;

  static Options SmallMember() {
    Options options;
    options.max_tree_bytes = 64 * kMiB;
    options.zookeeper_address = "host:2181";
    return options;
  }

  ResultBudgetTest() {
    harness.Advance(1'500);
    harness.Call(leader, WriteRequest{.body = CreateOf(path)});
    harness.Settle();
  }

  // Opens a session whose only write has a result of almost 1 MiB.
  ConnectionId WriteLargeMulti(bool fenced) {
    const ConnectionId client = WriteMulti(fenced, 250);
    harness.Advance(kTickMs);
    return client;
  }

  // The result takes 4 kB for each check.
  ConnectionId WriteMulti(bool fenced, size_t checks) {
    Hello hello;
    hello.password = absl::StrCat("password", 10'000'000 + ++sessions);
    hello.timeout_ms = 600'000;
    hello.fenced = fenced;
    const ConnectionId client = harness.Connect(leader, hello);
    harness.Settle();
    tree::MultiRequest multi;
    multi.ops.assign(checks, tree::CheckRequest{path});
    harness.Write(client, 1, multi);
    return client;
  }

  uint64_t RememberedBytes() {
    return harness.member(leader).state().sessions().result_bytes();
  }

  Harness harness{1, SmallMember()};
  const int leader = harness.Elect();
  const std::string path = "/" + std::string(4'000, 'p');
  int sessions = 0;
};

TEST_F(ResultBudgetTest, LargeMultisWaitUntilThereIsCapacity) {
  std::vector<ConnectionId> clients(kSessions);
  for (ConnectionId& client : clients) client = WriteLargeMulti(false);
  EXPECT_LT(RememberedBytes(), 17 * kMiB);
  const Reply refusal = harness.LastReply(clients.back());
  EXPECT_EQ(ErrorKindOf(refusal.status), ErrorKind::kOverloaded);
  EXPECT_TRUE(refusal.not_taken);

  harness.Write(clients.back(), 1, CreateOf("/small"));
  harness.Write(clients.front(), 2, CreateOf("/next"), /*acked_through=*/1);
  harness.Settle();
  EXPECT_TRUE(harness.LastReply(clients.back()).status.ok());
  EXPECT_TRUE(harness.LastReply(WriteLargeMulti(false)).status.ok());
}

TEST_F(ResultBudgetTest, SmallResultsBlockNoLargeMulti) {
  for (int i = 0; i < 1'500; ++i) WriteMulti(true, 3);
  harness.Advance(kTickMs);
  ASSERT_GT(RememberedBytes(), 16 * kMiB);
  EXPECT_TRUE(harness.LastReply(WriteLargeMulti(true)).status.ok());
}

TEST_F(ResultBudgetTest, ANewLeaderCountsTheResultsThatItFinds) {
  for (int i = 0; i < kSessions; ++i) WriteLargeMulti(false);
  harness.Crash(leader);
  harness.Restart(leader);
  harness.Elect();
  harness.Advance(1'500);
  EXPECT_EQ(ErrorKindOf(harness.LastReply(WriteLargeMulti(false)).status),
            ErrorKind::kOverloaded);
}

TEST_F(ResultBudgetTest, ZooKeeperClientsNeverNoticeTheBudget) {
  for (int i = 0; i < kSessions; ++i) {
    const ConnectionId client = WriteLargeMulti(true);
    ASSERT_EQ(harness.Replies(client).size(), 1u);
    ASSERT_TRUE(harness.LastReply(client).status.ok());
  }
  EXPECT_LT(RememberedBytes(), 9 * kMiB);

  const ConnectionId client = WriteLargeMulti(true);
  const int64_t tag = harness.Write(client, 0, CreateOf("/next"));
  harness.Settle();
  EXPECT_EQ(harness.Replies(client).size(), 2u);
  EXPECT_EQ(std::get<tree::TxnResult>(harness.ReplyTo(client, tag).result).path,
            "/next");
}

}  // namespace
}  // namespace quorate::replica
