// When a fetch is given up, and when not.

#include "broker/data/fetcher.h"

#include <atomic>
#include <cerrno>
#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/data/data_options.h"
#include "broker/data/disk_room.h"
#include "broker/data/outside.h"
#include "broker/data/replica.h"
#include "broker/data/requests.h"
#include "broker/image/cluster_image.h"
#include "broker/partition/partition_replica.h"
#include "coord/runtime/storage_error.h"
#include "coord/storage/testing/fault_file_system.h"
#include "gtest/gtest.h"

namespace quorate::broker {
namespace {

// Answers when the test says so. Thread-safe.
class SlowLeader final : public FetchClient {
 public:
  using Done = std::function<void(absl::StatusOr<FetchReply>)>;

  std::function<void()> Fetch(const std::string&, const FetchQuery& query,
                              int64_t timeout_ms, Done done) override {
    const std::scoped_lock lock(mutex_);
    timeout_ms_ = timeout_ms;
    queries_.push_back(query);
    done_ = std::move(done);
    changed_.notify_all();
    return [] {};
  }
  // Returns how many partitions the fetch of this number, from 1 on, asks for.
  size_t Await(size_t number) {
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [&] { return queries_.size() >= number; });
    return queries_[number - 1].partitions.size();
  }
  // Another one begins only if this one is given up, and then very soon.
  bool IsGivenUp(size_t number) {
    std::unique_lock lock(mutex_);
    return changed_.wait_for(lock, std::chrono::milliseconds(100),
                             [&] { return queries_.size() > number; });
  }
  // Nothing new, to the last one.
  void Answer() {
    Done done;
    FetchReply reply;
    {
      const std::scoped_lock lock(mutex_);
      reply.results.resize(queries_.back().partitions.size());
      done = std::move(done_);
    }
    done(std::move(reply));
  }
  // Fails the last fetch.
  void Fail() {
    Done done;
    {
      const std::scoped_lock lock(mutex_);
      done = std::move(done_);
    }
    done(absl::UnavailableError("no route"));
  }
  // Returns the timeout of the last fetch.
  int64_t timeout_ms() const { return timeout_ms_; }

 private:
  std::atomic<int64_t> timeout_ms_ = 0;
  std::mutex mutex_;
  std::condition_variable changed_;
  std::vector<FetchQuery> queries_;
  Done done_;
};

class FetcherTest : public testing::Test {
 protected:
  FetcherTest() {
    EXPECT_TRUE(disk_.CreateDirectory("d").ok());
    owner_->id = 1;
    owner_->directory = "d";
    owner_->files = &disk_;
    options_.id = 1;
    options_.fetch = &leader_;
  }

  // Follows broker 2.
  std::shared_ptr<Replica> NewReplica(int32_t partition) {
    auto made = Replica::Create(owner_, {"t", partition}, 7);
    EXPECT_TRUE(made.ok()) << made.status();
    SetLeaderEpoch(**made, 1);
    return *std::move(made);
  }
  static void SetLeaderEpoch(Replica& replica, int32_t epoch,
                             std::vector<BrokerId> isr = {1, 2}) {
    Assignment assignment;
    assignment.state.replicas = {1, 2};
    assignment.state.isr = std::move(isr);
    assignment.state.leader = 2;
    assignment.state.leader_epoch = epoch;
    assignment.state.version = epoch;
    replica.Apply(assignment, {2, 1, 0, 0, 100, 1'000}, 0);
  }

  storage::FaultFileSystem disk_{1};
  const std::shared_ptr<Replica::Owner> owner_ =
      std::make_shared<Replica::Owner>();
  SlowLeader leader_;
  DataOptions options_;
  const std::atomic<uint64_t> broker_epoch_{5};
  DiskRoom room_;
};

TEST_F(FetcherTest, TheSameAgainGivesNothingUp) {
  Fetcher fetcher(options_, 2, broker_epoch_, room_);
  const auto replica = NewReplica(0);
  fetcher.Follow("host:2", {replica});
  EXPECT_EQ(leader_.Await(1), 1u);
  fetcher.Follow("host:2", {replica});
  EXPECT_FALSE(leader_.IsGivenUp(1));
  SetLeaderEpoch(*replica, 2);
  fetcher.Follow("host:2", {replica});
  leader_.Await(2);
  fetcher.Follow("other:2", {replica});
  leader_.Await(3);
}

TEST_F(FetcherTest, NewPartitionsDoNotWaitForALeaderThatWaits) {
  options_.fetch_wait_ms = 600'000;
  Fetcher fetcher(options_, 2, broker_epoch_, room_);
  const auto replica = NewReplica(0);
  fetcher.Follow("host:2", {replica});
  EXPECT_EQ(leader_.Await(1), 1u);
  fetcher.Follow("host:2", {replica, NewReplica(1)});
  EXPECT_EQ(leader_.Await(2), 2u);
}

// As while the logs of a big topic are made: there are more again and again.
TEST_F(FetcherTest, NewPartitionsWaitForRecordsThatCome) {
  options_.fetch_wait_ms = 0;
  Fetcher fetcher(options_, 2, broker_epoch_, room_);
  const auto replica = NewReplica(0);
  fetcher.Follow("host:2", {replica});
  EXPECT_EQ(leader_.Await(1), 1u);
  fetcher.Follow("host:2", {replica, NewReplica(1)});
  EXPECT_FALSE(leader_.IsGivenUp(1));
  leader_.Answer();
  EXPECT_EQ(leader_.Await(2), 2u);
}

// A fetch that times out stores nothing, and the next one is just as large.
TEST_F(FetcherTest, AFullFetchHasTimeToCrossASlowLink) {
  constexpr int64_t kBitsPerMs = 300;
  Fetcher fetcher(options_, 2, broker_epoch_, room_);
  fetcher.Follow("host:2", {NewReplica(0)});
  leader_.Await(1);
  EXPECT_GE(leader_.timeout_ms() * kBitsPerMs, options_.fetch_bytes * 8);
}

TEST_F(FetcherTest, ReportsEachSeriesOfFailuresOnce) {
  std::atomic<int> reports = 0;
  options_.replica_lag_ms = 0;
  options_.fetch_backoff_ms = 1;
  options_.on_fetch_failing = [&](BrokerId leader, const absl::Status& why) {
    EXPECT_EQ(leader, 2);
    EXPECT_EQ(why.message(), "no route");
    ++reports;
  };
  Fetcher fetcher(options_, 2, broker_epoch_, room_);
  fetcher.Follow("host:2", {NewReplica(0)});
  for (size_t number = 1; number <= 3; ++number) {
    leader_.Await(number);
    leader_.Fail();
  }
  leader_.Await(4);
  EXPECT_EQ(reports, 1);
  leader_.Answer();
  leader_.Await(5);
  leader_.Fail();
  leader_.Await(6);
  EXPECT_EQ(reports, 2);
}

TEST_F(FetcherTest, DoesNotReportAShortFailure) {
  std::atomic<int> reports = 0;
  options_.replica_lag_ms = 600'000;
  options_.on_fetch_failing = [&](BrokerId, const absl::Status&) { ++reports; };
  Fetcher fetcher(options_, 2, broker_epoch_, room_);
  fetcher.Follow("host:2", {NewReplica(0)});
  leader_.Await(1);
  leader_.Fail();
  leader_.Await(2);
  EXPECT_EQ(reports, 0);
}

TEST_F(FetcherTest, OutOfSyncItWaitsUntilTheDiskHasRoom) {
  options_.fetch_backoff_ms = 1;
  const auto in_sync = NewReplica(0);
  const auto out_of_sync = NewReplica(1);
  SetLeaderEpoch(*out_of_sync, 2, {2});
  disk_.SetCapacity(DiskRoom::kEnoughBytes - 1);
  room_.Failed(storage::SystemError("write", "f", ENOSPC));
  ASSERT_TRUE(room_.Look(disk_, "d"));
  Fetcher fetcher(options_, 2, broker_epoch_, room_);
  fetcher.Follow("host:2", {in_sync, out_of_sync});
  EXPECT_EQ(leader_.Await(1), 1u);
  disk_.SetCapacity(2 * DiskRoom::kEnoughBytes);
  ASSERT_FALSE(room_.Look(disk_, "d"));
  for (size_t number = 1; leader_.Await(number) < 2; ++number) {
    leader_.Answer();
  }
}

}  // namespace
}  // namespace quorate::broker
