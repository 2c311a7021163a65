#include <string>
#include <vector>

#include "coord/base/zxid.h"
#include "coord/tree/format.h"
#include "coord/tree/path.h"
#include "coord/tree/txn/txn.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/simulation/member/checks/checks.h"
#include "tests/simulation/member/checks/history_builder.h"

namespace quorate::simulation {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

// An at-most-once client has sent write 1, and has no answer.
class FenceTest : public ::testing::Test {
 protected:
  FenceTest() {
    builder_.AskWrite(old_.connection, 1, HistoryBuilder::Create("/a", "old"));
  }

  consensus::Zxid CommitFence() {
    return builder_.Commit({.session = builder_.SessionOf(old_.session),
                            .body = tree::MoveSessionTxn{7}});
  }

  consensus::Zxid RaiseFormat() {
    builder_.Commit({.session = {},
                     .body = tree::SetDataTxn{tree::kConfigPath, "server", 1}});
    return builder_.Commit(
        {.session = {}, .body = tree::RaiseFormatTxn{tree::kZooKeeperFormat}});
  }

  // Resumes the session and sends a different write 1.
  int Resume(consensus::Zxid zxid) {
    const int connection = builder_.Connect(0, old_.session);
    builder_.Welcome(connection, zxid, 0);
    builder_.AskWrite(connection, 1, HistoryBuilder::Create("/b", "new"));
    return connection;
  }

  std::vector<std::string> Check() {
    History& history = builder_.history();
    for (ConnectionRecord& each : history.connections) each.at_most_once = true;
    const Replay replay = ReplayHistory(history, nullptr);
    EnsembleViolations violations = replay.violations;
    CheckFence(history, replay, violations);
    std::vector<std::string> texts;
    for (const EnsembleViolation& each : violations) texts.push_back(each.text);
    return texts;
  }

  HistoryBuilder builder_;
  const HistoryBuilder::Opened old_ = builder_.Open(0);
};

TEST_F(FenceTest, AcceptsAnAbandonedWriteBeforeTheFence) {
  RaiseFormat();
  builder_.CommitCreate(old_.session, 1, "/a", "old");
  CommitFence();
  EXPECT_THAT(Check(), IsEmpty());
}

TEST_F(FenceTest, AcceptsANumberThatNamesAnotherWriteAfterAResume) {
  RaiseFormat();
  Resume(CommitFence());
  builder_.CommitCreate(old_.session, 1, "/b", "new");
  EXPECT_THAT(Check(), IsEmpty());
}

TEST_F(FenceTest, RejectsAnOldWriteAfterTheFence) {
  RaiseFormat();
  CommitFence();
  builder_.CommitCreate(old_.session, 1, "/a", "old");
  EXPECT_THAT(Check(), ElementsAre(HasSubstr("after the fence")));
}

TEST_F(FenceTest, RejectsAnOldWriteAfterANewOne) {
  builder_.AskWrite(old_.connection, 2, HistoryBuilder::Create("/c", "late"));
  Resume(RaiseFormat());
  builder_.CommitCreate(old_.session, 1, "/b", "new");
  builder_.CommitCreate(old_.session, 2, "/c", "late");
  EXPECT_THAT(Check(), ElementsAre(HasSubstr("after a newer connection")));
}

TEST_F(FenceTest, RejectsAnOldWriteThatAnswersANewOne) {
  const int connection = Resume(RaiseFormat());
  builder_.AnswerCreated(
      connection, builder_.CommitCreate(old_.session, 1, "/a", "old"), "/a", 3);
  EXPECT_THAT(Check(), ElementsAre(HasSubstr("answers its")));
}

TEST_F(FenceTest, RejectsAFenceInTheFirstDataFormat) {
  CommitFence();
  EXPECT_THAT(Check(), ElementsAre(HasSubstr("before the data format")));
}

}  // namespace
}  // namespace quorate::simulation
