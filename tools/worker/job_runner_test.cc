// Jobs of several workers, over brokers of this process.

#include "tools/worker/job_runner.h"

#include <atomic>
#include <chrono>
#include <filesystem>
#include <functional>
#include <future>
#include <memory>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "broker/client/admin.h"
#include "broker/client/producer.h"
#include "broker/client/testing/fake_cluster.h"
#include "broker/dlq/spool.h"
#include "broker/error/broker_error.h"
#include "broker/processor/processor.h"
#include "broker/processor/run.h"
#include "coord/base/status_macros.h"
#include "coord/client/error.h"
#include "coord/runtime/monotonic_clock.h"
#include "gtest/gtest.h"

namespace quorate::tools {
namespace {

using broker::Admin;
using broker::ConsumedRecord;
using broker::Consumer;
using broker::DeadLetter;
using broker::DeadLetterQueue;
using broker::ErrorKind;
using broker::FakeCluster;
using broker::IdempotentProcessor;
using broker::Message;
using broker::ProcessorOptions;
using broker::ProcessorStats;
using broker::Producer;
using broker::Record;
using broker::RunOptions;
using broker::SpoolDlq;
using broker::SpooledLetter;
using broker::Sqlite;

using Runs = std::vector<std::string>;

AttemptEnd Success() { return {.exit_code = 0}; }
AttemptEnd Failure() { return {.exit_code = 1, .failure = "broken"}; }

// Calls `step` until `is_done`, and returns false after 30 s.
bool RepeatUntil(
    const std::function<bool()>& is_done,
    const std::function<void()>& step = [] {}) {
  const int64_t deadline_ms = MonotonicMs() + 30'000;
  while (!is_done() && MonotonicMs() < deadline_ms) {
    step();
    std::this_thread::sleep_for(std::chrono::milliseconds(5));
  }
  return is_done();
}

class TestWorker : public JobHandler {
 public:
  TestWorker(const FakeCluster& cluster, const ProcessorOptions& options)
      : cluster_(cluster),
        locks_(*JobLocks::Open(options.path, options.group)),
        processor_(*IdempotentProcessor::Open(options, nullptr)) {}

  JobLocks& locks() override { return *locks_; }
  absl::StatusOr<AttemptEnd> Run(const Job& job) override {
    runs.push_back(absl::StrCat(job.record.record.value, job.attempt));
    return work(job);
  }
  void CleanUp(const Job&, AttemptVerdict) override {}
  void ReportFailure(const Job&, AttemptVerdict, const std::string&) override {}
  void ReportRunsElsewhere(const ConsumedRecord&) override {
    has_waited = true;
  }
  bool OnQueueOutage(const absl::Status& why) override {
    on_queue_outage(why);
    return true;
  }

  absl::Status RunUntil(const std::function<bool()>& is_done) {
    RunOptions options = {.retry_ms = retry_ms};
    options.consumer.client = {.bootstrap = cluster_.Addresses()};
    options.consumer.topics = {"t"};
    options.consumer.session_timeout_ms = 2'000;
    options.consumer.rebalance_timeout_ms = 300'000;
    const int64_t deadline_ms = MonotonicMs() + 40'000;
    options.should_stop = [&] {
      return is_done() || MonotonicMs() > deadline_ms;
    };
    const auto admin = *Admin::Create(options.consumer.client);
    GroupOffsets group(*processor_, *admin, follows_group);
    JobRunner runner(*processor_, group, *this, options);
    RETURN_IF_ERROR(runner.Open());
    absl::Status status =
        only_commits ? runner.CommitUntil(options.should_stop) : runner.Run();
    status.Update(runner.Close());
    EXPECT_LT(MonotonicMs(), deadline_ms) << "the worker has stalled";
    return status;
  }
  absl::Status Finish(int64_t jobs) {
    return RunUntil([&] { return stats().processed >= jobs; });
  }
  absl::Status RunUntilCommitted(int32_t partition, int64_t offset) {
    return RunUntil([&] {
      return cluster_.CommittedOffset("g", {"t", partition}) == offset;
    });
  }
  Sqlite& db() { return processor_->db(); }
  const ProcessorStats& stats() const { return processor_->stats(); }

  std::function<absl::StatusOr<AttemptEnd>(const Job&)> work = [](const Job&) {
    return Success();
  };
  int64_t retry_ms = 1;
  bool follows_group = false;
  bool only_commits = false;
  std::function<void(const absl::Status&)> on_queue_outage;
  Runs runs;
  std::atomic<bool> has_waited = false;

 private:
  const FakeCluster& cluster_;
  const std::unique_ptr<JobLocks> locks_;
  const std::unique_ptr<IdempotentProcessor> processor_;
};

class JobTest : public testing::Test {
 protected:
  JobTest() {
    options_.path = absl::StrCat(testing::TempDir(), "/jobs-", MonotonicNs());
    cluster_.AddTopic("t", 2);
  }

  // The value is also the message id.
  void Send(int32_t partition, const std::string& value) {
    const Message message = {
        .topic = "t",
        .partition = partition,
        .record = {.value = value, .headers = {{"quorate-message-id", value}}}};
    ASSERT_TRUE(producer_->SendAndWait(message).ok());
  }

  ProcessorOptions WithOtherDatabase() const {
    ProcessorOptions options = options_;
    options.path += "-other";
    return options;
  }

  FakeCluster cluster_{1};
  const std::unique_ptr<Producer> producer_ =
      *Producer::Create({.client = {.bootstrap = cluster_.Addresses()}});
  ProcessorOptions options_ = {.group = "g", .max_attempts = 3};
};

TEST_F(JobTest, AFailingJobKeepsItsPlaceUntilItIsADeadLetter) {
  const std::shared_ptr<SpoolDlq> spool =
      *SpoolDlq::Open(options_.path + ".spool");
  options_.dead_letters = spool;
  for (const char* value : {"a", "a", "b", "c"}) Send(0, value);
  TestWorker worker(cluster_, options_);
  worker.work = [](const Job& job) {
    return job.message_id == "b" ? Failure() : Success();
  };
  ASSERT_EQ(worker.Finish(2), absl::OkStatus());
  EXPECT_EQ(worker.runs, (Runs{"a1", "b1", "b2", "b3", "c1"}));
  EXPECT_EQ(worker.stats().duplicates, 1);
  const std::vector<SpooledLetter> letters = *spool->List({});
  ASSERT_EQ(letters.size(), 1u);
  EXPECT_EQ(letters[0].letter.message, "broken");
  EXPECT_EQ(cluster_.CommittedOffset("g", {"t", 0}), 4);
}

TEST_F(JobTest, OnlyAFailureCostsAnAttemptAndTheLastOneEndsTheRun) {
  for (const char* value : {"a", "b"}) Send(0, value);
  TestWorker worker(cluster_, options_);
  worker.work = [](const Job&) { return absl::NotFoundError("no program"); };
  EXPECT_TRUE(absl::IsNotFound(worker.Finish(1)));
  worker.work = [](const Job&) { return Failure(); };
  EXPECT_TRUE(client::IsError(worker.Finish(1), kJobFailed));
  EXPECT_EQ(worker.runs, (Runs{"a1", "a1", "a2", "a3"}));
  EXPECT_LE(cluster_.CommittedOffset("g", {"t", 0}), 0);
}

TEST_F(JobTest, ALongJobDelaysNoOtherWorkerAndIsNotStartedTwice) {
  Send(0, "long");
  TestWorker first(cluster_, options_);
  TestWorker second(cluster_, options_);
  std::atomic<bool> has_started = false;
  std::atomic<bool> may_end = false;
  first.work = [&](const Job& job) {
    has_started = true;
    EXPECT_TRUE(RepeatUntil([&] { return may_end.load(); }, job.keep_alive));
    return Success();
  };
  auto running =
      std::async(std::launch::async, [&] { return first.Finish(1); });
  ASSERT_TRUE(RepeatUntil([&] { return has_started.load(); }));
  // Whichever partition the second worker gets, it meets the running message.
  Send(1, "long");
  EXPECT_EQ(second.RunUntil([&] { return second.has_waited.load(); }),
            absl::OkStatus());
  EXPECT_LE(cluster_.CommittedOffset("g", {"t", 0}), 0);
  may_end = true;
  EXPECT_EQ(running.get(), absl::OkStatus());
  EXPECT_EQ(second.RunUntil([&] { return second.stats().duplicates == 1; }),
            absl::OkStatus());
  EXPECT_EQ(first.runs, Runs{"long1"});
  EXPECT_EQ(second.runs, Runs{});
}

TEST_F(JobTest, AJobOfAFrozenWorkerHoldsUpOnlyItsPartition) {
  const std::unique_ptr<JobLocks> frozen = *JobLocks::Open(options_.path, "g");
  ASSERT_TRUE(*frozen->TryLock("a"));
  for (const char* value : {"a", "b"}) Send(0, value);
  for (const char* value : {"x", "y"}) Send(1, value);
  TestWorker worker(cluster_, options_);
  EXPECT_TRUE(worker.locks().IsAnyHeldElsewhere());
  EXPECT_FALSE((*JobLocks::Open(options_.path, "other"))->IsAnyHeldElsewhere());
  worker.work = [&](const Job& job) {
    if (job.message_id == "y") frozen->UnlockAll();
    return Success();
  };
  ASSERT_EQ(worker.Finish(4), absl::OkStatus());
  EXPECT_EQ(worker.runs, (Runs{"x1", "y1", "a1", "b1"}));
}

void ResetGroup(const FakeCluster& cluster, int64_t offset) {
  const auto admin = *Admin::Create({.bootstrap = cluster.Addresses()}, 30'000);
  ASSERT_EQ(
      admin->CommitOffsets("g", {{{"t", 0}, offset}}, {}, /*rewind=*/true),
      absl::OkStatus());
}

TEST_F(JobTest, AnotherDatabaseIsRefusedUntilTheGroupIsReset) {
  for (const char* value : {"a", "b"}) Send(0, value);
  ASSERT_EQ(TestWorker(cluster_, options_).Finish(2), absl::OkStatus());
  TestWorker other(cluster_, WithOtherDatabase());
  EXPECT_TRUE(client::IsError(other.Finish(1), kGroupIsAhead));
  EXPECT_EQ(cluster_.CommittedOffset("g", {"t", 0}), 2);
  ResetGroup(cluster_, 0);
  ASSERT_EQ(other.Finish(2), absl::OkStatus());
  EXPECT_EQ(other.runs, (Runs{"a1", "b1"}));
}

TEST_F(JobTest, WorkersThatFollowTheirGroupTakeTurns) {
  for (const char* value : {"a", "b", "c", "d"}) Send(0, value);
  TestWorker first(cluster_, options_);
  TestWorker second(cluster_, WithOtherDatabase());
  first.follows_group = second.follows_group = true;
  ASSERT_EQ(first.Finish(1), absl::OkStatus());
  ASSERT_EQ(second.Finish(1), absl::OkStatus());
  ASSERT_EQ(first.Finish(2), absl::OkStatus());
  second.follows_group = false;
  EXPECT_TRUE(client::IsError(second.Finish(2), kGroupIsAhead));
  EXPECT_EQ(first.runs, (Runs{"a1", "c1"}));
  EXPECT_EQ(second.runs, Runs{"b1"});
  EXPECT_EQ(cluster_.CommittedOffset("g", {"t", 0}), 3);
}

TEST_F(JobTest, AFollowerSkipsNothingInALogThatHasLostRecords) {
  for (const char* value : {"a", "b"}) Send(0, value);
  ASSERT_EQ(TestWorker(cluster_, options_).Finish(2), absl::OkStatus());
  cluster_.ShortenLog({"t", 0}, 1);
  for (const char* value : {"x", "y"}) Send(0, value);
  TestWorker other(cluster_, WithOtherDatabase());
  other.follows_group = true;
  EXPECT_TRUE(Is(other.Finish(1), ErrorKind::kOffsetOutOfRange));
}

TEST_F(JobTest, TheGroupFollowsWhileOneJobWaitsAndAnotherRuns) {
  options_.max_attempts = 1'000'000;
  Send(0, "bad");
  for (const char* value : {"a", "long"}) Send(1, value);
  TestWorker worker(cluster_, options_);
  worker.retry_ms = kMaxJobBackoffMs;
  worker.work = [&](const Job& job) {
    if (job.message_id == "long") {
      EXPECT_TRUE(RepeatUntil(
          [&] { return cluster_.CommittedOffset("g", {"t", 1}) == 1; },
          job.keep_alive));
    }
    return job.message_id == "bad" ? Failure() : Success();
  };
  ASSERT_EQ(worker.RunUntilCommitted(1, 2), absl::OkStatus());
  EXPECT_EQ(cluster_.CommittedOffset("g", {"t", 0}), -1);
}

TEST_F(JobTest, ACommitThatACrashHasPreventedNeedsNoFurtherJob) {
  Send(0, "a");
  TestWorker worker(cluster_, options_);
  ASSERT_EQ(worker.Finish(1), absl::OkStatus());
  ResetGroup(cluster_, 0);
  ASSERT_EQ(worker.RunUntilCommitted(0, 1), absl::OkStatus());
  EXPECT_EQ(worker.runs, Runs{"a1"});
}

TEST_F(JobTest, APositionInALogThatHasLostRecordsIsNotCommitted) {
  Send(0, "a");
  TestWorker worker(cluster_, options_);
  ASSERT_EQ(worker.Finish(1), absl::OkStatus());
  ResetGroup(cluster_, 0);
  cluster_.ShortenLog({"t", 0}, 0);
  Send(0, "x");
  EXPECT_TRUE(Is(worker.Finish(2), ErrorKind::kOffsetOutOfRange));
  EXPECT_EQ(cluster_.CommittedOffset("g", {"t", 0}), 0);
}

TEST_F(JobTest, RetentionNeitherMovesTheGroupNorCausesARefusal) {
  for (const char* value : {"a", "b", "c"}) Send(0, value);
  TestWorker worker(cluster_, options_);
  ASSERT_EQ(worker.Finish(1), absl::OkStatus());
  cluster_.SetLogStart({"t", 0}, 3);
  Send(0, "d");
  worker.work = [](const Job&) { return absl::NotFoundError("no program"); };
  EXPECT_TRUE(absl::IsNotFound(worker.Finish(2)));
  EXPECT_EQ(cluster_.CommittedOffset("g", {"t", 0}), 1);
  // Release 0.24.0 committed the start of the log.
  ResetGroup(cluster_, 3);
  worker.work = [](const Job&) { return Success(); };
  EXPECT_EQ(worker.RunUntilCommitted(0, 4), absl::OkStatus());
}

TEST_F(JobTest, ARecreatedTopicInheritsNoOffset) {
  options_.max_attempts = 1;
  for (const char* value : {"a", "last"}) Send(0, value);
  TestWorker worker(cluster_, options_);
  worker.work = [&](const Job& job) {
    if (job.message_id == "a") return Success();
    cluster_.RemoveTopic("t");
    cluster_.AddTopic("t", 2);
    const int listed = cluster_.Calls(FakeCluster::Method::kListOffsets);
    cluster_.ForgetMembers("g");
    // The worker asks where the new topic begins once it is assigned.
    EXPECT_TRUE(RepeatUntil(
        [&] {
          return cluster_.Calls(FakeCluster::Method::kListOffsets) > listed &&
                 cluster_.Members("g") == 1;
        },
        job.keep_alive));
    return Failure();
  };
  EXPECT_TRUE(client::IsError(worker.Finish(2), kJobFailed));
  EXPECT_EQ(cluster_.CommittedOffset("g", {"t", 0}), -1);
}

TEST_F(JobTest, TheOffsetOfAnAdoptedLogCausesNoRefusalAndSkipsNothing) {
  for (const bool follows_group : {false, true}) {
    options_ = WithOtherDatabase();
    // Equal records in two fake clusters stand for an adopted log.
    FakeCluster former(1);
    FakeCluster adopted(1, "ensemble-id-0002");
    const auto fill = [](FakeCluster& cluster, const Runs& values) {
      cluster.AddTopic("t", 1);
      const auto producer =
          *Producer::Create({.client = {.bootstrap = cluster.Addresses()}});
      for (const std::string& value : values) {
        const Record record = {.timestamp_ms = 5,
                               .value = value,
                               .headers = {{"quorate-message-id", value}}};
        ASSERT_TRUE(
            producer->SendAndWait({.topic = "t", .record = record}).ok());
      }
    };
    fill(former, {"a", "b", "c"});
    ASSERT_EQ(TestWorker(former, options_).Finish(3), absl::OkStatus());
    fill(adopted, {"a", "x"});
    ResetGroup(adopted, 3);
    TestWorker worker(adopted, options_);
    worker.follows_group = follows_group;
    EXPECT_EQ(worker.RunUntilCommitted(0, 2), absl::OkStatus());
    EXPECT_EQ(worker.runs, Runs{"x1"});
  }
}

TEST_F(JobTest, ADatabaseOfAnotherClusterIsBehindLikeAnyOther) {
  for (const char* value : {"1", "2", "3", "4", "5"}) Send(0, value);
  ASSERT_EQ(TestWorker(cluster_, options_).Finish(5), absl::OkStatus());
  FakeCluster rebuilt(1, "ensemble-id-0002");
  rebuilt.AddTopic("t", 1);
  const auto producer =
      *Producer::Create({.client = {.bootstrap = rebuilt.Addresses()}});
  for (const char* value : {"a", "b", "c", "d"})
    ASSERT_TRUE(
        producer->SendAndWait({.topic = "t", .record = {.value = value}}).ok());
  TestWorker other(rebuilt, WithOtherDatabase());
  other.follows_group = true;
  ASSERT_EQ(other.Finish(1), absl::OkStatus());
  TestWorker worker(rebuilt, options_);
  EXPECT_TRUE(client::IsError(worker.Finish(1), kGroupIsAhead));
  worker.follows_group = true;
  ASSERT_EQ(worker.Finish(1), absl::OkStatus());
  // The same holds once it has a position in this cluster too.
  ASSERT_EQ(other.Finish(2), absl::OkStatus());
  worker.follows_group = false;
  EXPECT_TRUE(client::IsError(worker.Finish(2), kGroupIsAhead));
  EXPECT_EQ(worker.runs, Runs{"b1"});
  EXPECT_EQ(rebuilt.CommittedOffset("g", {"t", 0}), 3);
}

TEST_F(JobTest, AnIdleWorkerLeavesCheckpointsToTheOneThatWrites) {
  Send(0, "a");
  ASSERT_EQ(TestWorker(cluster_, options_).Finish(1), absl::OkStatus());
  TestWorker idle(cluster_, options_);
  const auto writer = *IdempotentProcessor::Open(options_, nullptr);
  const uintmax_t size = std::filesystem::file_size(options_.path);
  ASSERT_EQ(writer->db().Execute("CREATE TABLE t AS SELECT zeroblob(100000)"),
            absl::OkStatus());
  int steps = 0;
  ASSERT_EQ(idle.RunUntil([&] { return ++steps > 3; }), absl::OkStatus());
  EXPECT_EQ(std::filesystem::file_size(options_.path), size);
}

TEST_F(JobTest, AWorkerThatOnlyCommitsStartsNoJob) {
  Send(0, "a");
  TestWorker worker(cluster_, options_);
  ASSERT_EQ(worker.Finish(1), absl::OkStatus());
  // As after a crash, the group lacks the finished job.
  ResetGroup(cluster_, 0);
  Send(0, "b");
  worker.only_commits = true;
  ASSERT_EQ(worker.RunUntilCommitted(0, 1), absl::OkStatus());
  EXPECT_EQ(worker.runs, Runs{"a1"});
}

TEST_F(JobTest, KeepingAliveTakesNoRecord) {
  Send(0, "a");
  const auto consumer =
      *Consumer::Create({.client = {.bootstrap = cluster_.Addresses()},
                         .group = "g",
                         .topics = {"t"}});
  ASSERT_TRUE(
      RepeatUntil([&] { return consumer->HighWatermarks()[{"t", 0}] == 1; },
                  [&] { consumer->KeepAlive(); }));
  consumer->KeepAlive();
  EXPECT_EQ(consumer->Poll(0)->size(), 1u);
}

class QueueWithOutage : public DeadLetterQueue {
 public:
  absl::Status Put(const std::vector<DeadLetter>&) override {
    return is_down ? absl::UnavailableError("down") : absl::OkStatus();
  }

  bool is_down = true;
};

TEST_F(JobTest, AnOutageOfTheQueueNeitherEndsTheRunNorRepeatsTheJob) {
  const auto queue = std::make_shared<QueueWithOutage>();
  options_.dead_letters = queue;
  options_.max_attempts = 1;
  for (const char* value : {"bad", "good"}) Send(0, value);
  TestWorker worker(cluster_, options_);
  worker.work = [](const Job& job) {
    return job.message_id == "bad" ? Failure() : Success();
  };
  int outages = 0;
  worker.on_queue_outage = [&](const auto&) { queue->is_down = ++outages < 3; };
  ASSERT_EQ(worker.Finish(1), absl::OkStatus());
  EXPECT_EQ(worker.runs, (Runs{"bad1", "good1"}));
  EXPECT_EQ(worker.stats().dead_lettered, 1);
}

TEST_F(JobTest, AFullDatabaseIsNoOutageOfTheQueue) {
  Send(0, "a");
  TestWorker worker(cluster_, options_);
  // The mark of the finished job then needs a new page, and gets none.
  worker.work = [&](const Job&) {
    EXPECT_EQ(worker.db().Execute(
                  "CREATE TABLE ballast (bytes);"
                  "CREATE TRIGGER grow AFTER INSERT ON quorate_seen"
                  " BEGIN INSERT INTO ballast VALUES (zeroblob(100000)); END;"
                  "PRAGMA max_page_count = 1"),
              absl::OkStatus());
    return Success();
  };
  worker.on_queue_outage = [](const absl::Status& why) { FAIL() << why; };
  const absl::Status status = worker.Finish(1);
  EXPECT_TRUE(client::IsError(status, "DiskFull")) << status;
  EXPECT_EQ(worker.runs, Runs{"a1"});
}

TEST_F(JobTest, AJobThatHasGivenUpIsNotRepeatedAfterAnOutageOfTheQueue) {
  const auto queue = std::make_shared<QueueWithOutage>();
  options_.dead_letters = queue;
  for (const char* value : {"bad", "good"}) Send(0, value);
  TestWorker worker(cluster_, options_);
  worker.work = [](const Job& job) {
    if (job.message_id == "good") return Success();
    return AttemptEnd{.exit_code = 65, .gives_up = true};
  };
  worker.on_queue_outage = [&](const auto&) { queue->is_down = false; };
  ASSERT_EQ(worker.Finish(1), absl::OkStatus());
  EXPECT_EQ(worker.runs, (Runs{"bad1", "good1"}));
  EXPECT_EQ(worker.stats().dead_lettered, 1);
}

}  // namespace
}  // namespace quorate::tools
