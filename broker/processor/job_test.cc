// Jobs of several workers, over brokers of this process.

#include "broker/processor/job.h"

#include <atomic>
#include <chrono>
#include <cstdio>
#include <functional>
#include <future>
#include <memory>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "broker/client/clock.h"
#include "broker/client/producer.h"
#include "broker/client/testing/fake_cluster.h"
#include "broker/dlq/spool.h"
#include "broker/processor/processor.h"
#include "broker/processor/run.h"
#include "coord/client/error.h"
#include "gtest/gtest.h"

namespace quorate::broker {
namespace {

using Runs = std::vector<std::string>;

absl::Status JobError() {
  return client::MakeError(absl::StatusCode::kAborted, "broken",
                           {.kind = kJobFailed});
}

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
  absl::Status Run(const Job& job) override {
    runs.push_back(absl::StrCat(job.record.record.value, job.attempt));
    return work(job);
  }
  void Report(const ConsumedRecord&, const JobOutcome& outcome) override {
    if (outcome.kind == JobOutcome::Kind::kRunsElsewhere) has_waited = true;
  }

  absl::Status RunUntil(const std::function<bool()>& is_done) {
    RunOptions options = {.retry_ms = retry_ms, .jobs = this};
    options.consumer.client = {.bootstrap = cluster_.Addresses()};
    options.consumer.topics = {"t"};
    options.consumer.session_timeout_ms = 2'000;
    options.consumer.rebalance_timeout_ms = 300'000;
    const int64_t deadline_ms = MonotonicMs() + 40'000;
    options.should_stop = [&] {
      return is_done() || MonotonicMs() > deadline_ms;
    };
    absl::Status status = RunProcessor(*processor_, options);
    EXPECT_LT(MonotonicMs(), deadline_ms) << "the worker has stalled";
    return status;
  }
  absl::Status Finish(int64_t jobs) {
    return RunUntil([&] { return stats().processed >= jobs; });
  }
  const ProcessorStats& stats() const { return processor_->stats(); }

  std::function<absl::Status(const Job&)> work = [](const Job&) {
    return absl::OkStatus();
  };
  int64_t retry_ms = 1;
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
    return job.message_id == "b" ? JobError() : absl::OkStatus();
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
  worker.work = [](const Job&) { return JobError(); };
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
    return absl::OkStatus();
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
    return absl::OkStatus();
  };
  ASSERT_EQ(worker.Finish(4), absl::OkStatus());
  EXPECT_EQ(worker.runs, (Runs{"x1", "y1", "a1", "b1"}));
}

}  // namespace
}  // namespace quorate::broker
