#include "tools/worker/decisions.h"

#include "gtest/gtest.h"

namespace quorate::tools {
namespace {

TEST(DecisionsTest, EachSituationHasItsStep) {
  using enum LogOrigin;
  using enum PartitionStep;
  constexpr std::nullopt_t kNone = std::nullopt;
  const struct {
    const char* name;
    PartitionFacts facts;  // position, former, committed, next record, origin
    PartitionStep by_default;
    PartitionStep following;
  } rows[] = {
      {"a new group", {kNone, 0, 0, 0}, kRun, kRun},
      {"in step", {5, 0, 5, 5}, kRun, kRun},
      {"a lost commit", {5, 0, 4, 0}, kRun, kRun},
      {"a new database", {kNone, 0, 5, 0}, kRefuse, kSkipToGroup},
      {"one job behind", {4, 0, 5, 4}, kRefuse, kSkipToGroup},
      {"retention took the gap", {2, 0, 5, 5}, kRun, kRun},
      {"retention took a part", {2, 0, 5, 4}, kRefuse, kSkipToGroup},
      {"another ensemble", {kNone, 5, 5, 0}, kIdentifyLog, kIdentifyLog},
      {"an adoption", {kNone, 5, 5, 0, kFormer}, kRunAndRewind, kRunAndRewind},
      {"a rebuilt cluster", {kNone, 9, 5, 0, kOther}, kRefuse, kSkipToGroup},
      {"behind before an adoption",
       {kNone, 4, 5, 0, kFormer},
       kRefuse,
       kSkipToGroup},
      {"a crash before the rewind",
       {3, 5, 5, 3, kFormer},
       kRunAndRewind,
       kSkipToGroup},
      {"used in two clusters", {3, 9, 5, 3}, kIdentifyLog, kSkipToGroup},
      {"behind in the second", {3, 9, 5, 3, kOther}, kRefuse, kSkipToGroup},
  };
  for (const auto& row : rows) {
    PartitionFacts facts = row.facts;
    EXPECT_EQ(DecidePartition(facts), row.by_default) << row.name;
    facts.follows_group = true;
    EXPECT_EQ(DecidePartition(facts), row.following) << row.name;
  }
}

TEST(DecisionsTest, EachEndHasItsVerdict) {
  using enum AttemptVerdict;
  const auto stopping = [](AttemptEnd end) {
    end.is_worker_stopping = true;
    return end;
  };
  const auto draining = [&](AttemptEnd end) {
    end.drains = true;
    return stopping(end);
  };
  const struct {
    const char* name;
    AttemptEnd end;
    AttemptVerdict with_attempts_left;
    AttemptVerdict last;
  } rows[] = {
      {"success", {0}, kFinished, kFinished},
      {"failure", {1}, kRepeat, kDeadLetter},
      {"never run", {}, kRepeat, kDeadLetter},
      {"SIGTERM for the job alone", {143}, kRepeat, kDeadLetter},
      {"gives up",
       {.exit_code = 65, .gives_up = true},
       kDeadLetter,
       kDeadLetter},
      {"is signalled before the worker",
       {.exit_code = 0, .was_signalled = true},
       kRepeat,
       kDeadLetter},
      {"succeeds unread",
       {.exit_code = 0, .is_output_closed = true},
       kFinished,
       kFinished},
      {"fails unread",
       {.exit_code = 141, .is_output_closed = true},
       kStop,
       kStop},
      {"runs at a stop", stopping({}), kInterrupted, kInterrupted},
      {"succeeds at a stop", stopping({0}), kInterrupted, kInterrupted},
      {"fails at a stop", stopping({1}), kInterrupted, kInterrupted},
      {"out of memory", stopping({137}), kRepeat, kDeadLetter},
      {"out of memory, and all are signalled",
       draining({.exit_code = 137, .was_signalled = true}), kRepeat,
       kDeadLetter},
      {"succeeds in a drain", draining({0}), kFinished, kFinished},
      {"fails in a drain", draining({1}), kRepeat, kDeadLetter},
      {"outlasts a drain", draining({}), kInterrupted, kInterrupted},
      {"SIGTERM in a drain", draining({143}), kInterrupted, kInterrupted},
      {"cleans up in a drain",
       draining({.exit_code = 0, .was_signalled = true}), kInterrupted,
       kInterrupted},
      {"gives up at a signal",
       draining({.exit_code = 65, .gives_up = true, .was_signalled = true}),
       kInterrupted, kInterrupted},
  };
  for (const auto& row : rows) {
    for (const bool is_last : {false, true}) {
      SCOPED_TRACE(testing::Message() << row.name << ", last: " << is_last);
      const AttemptVerdict verdict =
          is_last ? row.last : row.with_attempts_left;
      EXPECT_EQ(JudgeAttempt(row.end, is_last, /*has_queue=*/true), verdict);
      EXPECT_EQ(JudgeAttempt(row.end, is_last, /*has_queue=*/false),
                verdict == kDeadLetter ? kStop : verdict);
    }
  }
}

}  // namespace
}  // namespace quorate::tools
