// Three data planes in one process; fetches go from one to the other directly.

#include "broker/data/data_plane.h"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <future>
#include <limits>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/match.h"
#include "absl/strings/string_view.h"
#include "broker/data/data_options.h"
#include "broker/data/requests.h"
#include "broker/data/testing/loopback.h"
#include "broker/data/testing/test_controller.h"
#include "broker/error/broker_error.h"
#include "broker/image/cluster_image.h"
#include "broker/record/gap.h"
#include "broker/record/record_batch.h"
#include "coord/runtime/file_system.h"
#include "coord/runtime/posix_file_system.h"
#include "gtest/gtest.h"
#include "tests/support/no_threads.h"

namespace quorate::broker {
namespace {

std::string Batch(absl::string_view value, uint64_t producer = 0,
                  int32_t sequence = 0) {
  return *EncodeBatch({.producer_id = producer, .base_sequence = sequence},
                      {{.timestamp_ms = 1, .value = std::string(value)}});
}

class DataPlaneTest : public testing::Test {
 protected:
  explicit DataPlaneTest(int64_t replica_lag_ms = 300)
      : replica_lag_ms_(replica_lag_ms),
        files_(storage::MakePosixFileSystem()) {
    directory_ = testing::TempDir() +
                 testing::UnitTest::GetInstance()->current_test_info()->name();
    std::filesystem::remove_all(directory_);
    for (BrokerId id = 1; id <= 3; ++id) Start(id);
  }
  ~DataPlaneTest() override {
    for (BrokerId id = 1; id <= 3; ++id) Stop(id);
  }

  std::string DirectoryOf(BrokerId id) const {
    return directory_ + "/" + std::to_string(id);
  }
  void Start(BrokerId id) {
    std::filesystem::create_directories(DirectoryOf(id));
    DataOptions options;
    options.id = id;
    options.directory = DirectoryOf(id);
    options.ensemble_id = TestController::kEnsemble;
    options.file_system = files_.get();
    options.isr = &controller_;
    options.fetch = &loopback_;
    options.replica_lag_ms = replica_lag_ms_;
    options.fetch_wait_ms = 20;
    options.fetch_backoff_ms = 5;
    options.max_waiting_produces = 3;
    options.max_waiting_fetches = 10;
    options.on_failed = [this](const PartitionId& of, const absl::Status&) {
      const std::scoped_lock lock(mutex_);
      failed_.insert(of);
    };
    auto plane = DataPlane::Open(std::move(options));
    ASSERT_TRUE(plane.ok()) << plane.status();
    planes_[id] = *std::move(plane);
    loopback_.Set(id, planes_[id].get());
    controller_.SetBroker(id, std::to_string(id), planes_[id].get());
  }
  void Stop(BrokerId id) {
    if (planes_[id] == nullptr) return;
    controller_.SetBroker(id, "", nullptr);
    loopback_.Set(id, nullptr);
    planes_[id]->Stop();
    // Others may still call it: it answers until all have stopped.
    stopped_.push_back(std::move(planes_[id]));
  }
  void CreateTopic(const std::string& name = "t") {
    controller_.CreateTopic(name, 1, {3, 2, 0, 0, 1 << 20, 1'000});
  }

  std::future<BatchReply> ProduceLater(BrokerId id, const std::string& batch,
                                       Acks acks = Acks::kAll,
                                       int64_t timeout_ms = 30'000) {
    auto promise = std::make_shared<std::promise<BatchReply>>();
    ProduceQuery query;
    query.acks = acks;
    query.timeout_ms = timeout_ms;
    query.batches.push_back({{"t", 0}, batch});
    planes_[id]->Produce(std::move(query), [promise](ProduceReply reply) {
      promise->set_value(std::move(reply.results.at(0)));
    });
    return promise->get_future();
  }
  BatchReply Produce(BrokerId id, const std::string& batch,
                     Acks acks = Acks::kAll, int64_t timeout_ms = 30'000) {
    return ProduceLater(id, batch, acks, timeout_ms).get();
  }
  std::future<PartitionReply> FetchLater(BrokerId id, int64_t offset,
                                         int64_t wait_ms,
                                         const std::string& topic = "t") {
    auto promise = std::make_shared<std::promise<PartitionReply>>();
    FetchQuery query;
    query.max_wait_ms = wait_ms;
    query.partitions.push_back({{topic, 0}, offset});
    planes_[id]->Fetch(std::move(query), [promise](FetchReply reply) {
      promise->set_value(std::move(reply.results.at(0)));
    });
    return promise->get_future();
  }
  PartitionReply Fetch(BrokerId id, int64_t offset, int64_t wait_ms = 0) {
    return FetchLater(id, offset, wait_ms).get();
  }
  // Values from an offset on, as soon as there are any.
  std::string Values(BrokerId id, int64_t offset) {
    const PartitionReply reply = Fetch(id, offset, 30'000);
    EXPECT_TRUE(reply.status.ok()) << reply.status;
    std::string values;
    absl::string_view rest = reply.batches;
    while (!rest.empty()) {
      const auto header = ReadBatchHeader(rest);
      const auto records = DecodeBatch(rest.substr(0, header->size_bytes));
      for (const Record& record : *records) values += record.value + " ";
      rest.remove_prefix(header->size_bytes);
    }
    return values;
  }
  std::string LogOf(BrokerId id) {
    std::ifstream file(DirectoryOf(id) + "/data/t-0/00000000000000000000.log");
    std::string content((std::istreambuf_iterator<char>(file)),
                        std::istreambuf_iterator<char>());
    content.erase(content.find_last_not_of('\0') + 1);
    return content;
  }

  const int64_t replica_lag_ms_;
  std::string directory_;
  std::unique_ptr<storage::FileSystem> files_;
  TestController controller_;
  Loopback loopback_;
  std::mutex mutex_;
  std::set<PartitionId> failed_;  // guarded by mutex_
  std::map<BrokerId, std::unique_ptr<DataPlane>> planes_;
  std::vector<std::unique_ptr<DataPlane>> stopped_;
};

TEST_F(DataPlaneTest, TakesAndGives) {
  CreateTopic();
  EXPECT_EQ(Produce(1, Batch("a")).base_offset, 0);
  EXPECT_EQ(Produce(1, Batch("b")).base_offset, 1);
  EXPECT_EQ(Values(1, 0), "a b ");
  EXPECT_EQ(Values(1, 1), "b ");
  EXPECT_EQ(*planes_[1]->ListOffset({"t", 0}, 0, OffsetKind::kLatest, 0), 2);
  EXPECT_EQ(*planes_[1]->ListOffset({"t", 0}, 0, OffsetKind::kEarliest, 0), 0);
  EXPECT_EQ(*planes_[1]->ListOffset({"t", 0}, 0, OffsetKind::kTimestamp, 1), 0);
  EXPECT_EQ(*planes_[1]->ListOffset({"t", 0}, 0, OffsetKind::kTimestamp, 2), 2);
  EXPECT_EQ(LogOf(2), LogOf(1));
  EXPECT_EQ(LogOf(3), LogOf(1));
  EXPECT_TRUE(failed_.empty());
}

TEST_F(DataPlaneTest, AFollowerWithoutAThreadAsksForTheImageAgain) {
  controller_.SetHears(2, false);
  CreateTopic();
  {
    const NoThreads no_threads;
    EXPECT_TRUE(
        Is(planes_[2]->ApplyImage(planes_[1]->image()), ErrorKind::kNotReady));
  }
  controller_.SetHears(2, true);
  ASSERT_TRUE(planes_[2]->ApplyImage(planes_[1]->image()).ok());
  ASSERT_TRUE(Produce(1, Batch("a")).status.ok());
  controller_.AwaitIsr("t", 0, {1, 2, 3});
  EXPECT_EQ(LogOf(2), LogOf(1));
}

TEST_F(DataPlaneTest, IgnoresAnImageWithALowerEpochOrVersion) {
  CreateTopic();
  controller_.SetHears(1, false);
  const ClusterImage base = *planes_[1]->image();
  const auto is_applied = [&](int64_t epoch, uint64_t version) {
    auto image = std::make_shared<ClusterImage>(base);
    image->controller.controller_epoch += epoch;
    image->version = version;
    EXPECT_EQ(planes_[1]->ApplyImage(image), absl::OkStatus());
    return planes_[1]->image() == image;
  };
  EXPECT_TRUE(is_applied(/*epoch=*/2, /*version=*/5));
  EXPECT_FALSE(is_applied(2, 4));
  EXPECT_FALSE(is_applied(1, 9));
  // A controller repeats an image until the broker has made all of its logs.
  EXPECT_TRUE(is_applied(2, 5));
  // Each controller counts its versions from the start.
  EXPECT_TRUE(is_applied(3, 1));
}

TEST_F(DataPlaneTest, FetchWaitsForWhatIsCommitted) {
  CreateTopic();
  auto waiting = FetchLater(1, 0, 30'000);
  loopback_.Cut(2, true);
  ASSERT_TRUE(Produce(1, Batch("a"), Acks::kLeader).status.ok());
  EXPECT_EQ(Fetch(1, 0).batches, "") << "only the leader may have it";
  loopback_.Cut(2, false);
  EXPECT_EQ(waiting.get().high_watermark, 1);
}

// However much is asked for: the results of 10,000 partitions must fit, too.
TEST_F(DataPlaneTest, AnAnswerHasFourMebibytesAndABatch) {
  controller_.CreateTopic("t", 6, {1, 1, 0, 0, 1 << 20, 1 << 20});
  const std::string batch = Batch(std::string(1'000'000, 'v'));
  ProduceQuery produce;
  FetchQuery fetch;
  fetch.max_bytes = 16 << 20;
  for (int32_t p = 0; p < 6; ++p) {
    produce.batches.push_back({{"t", p}, batch});
    fetch.partitions.push_back({{"t", p}, 0});
  }
  const auto produced = std::make_shared<std::promise<ProduceReply>>();
  planes_[1]->Produce(std::move(produce), [produced](ProduceReply reply) {
    produced->set_value(std::move(reply));
  });
  const ProduceReply taken = produced->get_future().get();
  for (const BatchReply& one : taken.results) {
    ASSERT_TRUE(one.status.ok()) << one.status;
  }
  const auto fetched = std::make_shared<std::promise<FetchReply>>();
  planes_[1]->Fetch(std::move(fetch), [fetched](FetchReply reply) {
    fetched->set_value(std::move(reply));
  });
  const FetchReply given = fetched->get_future().get();
  size_t bytes = 0;
  for (const PartitionReply& one : given.results) bytes += one.batches.size();
  EXPECT_EQ(bytes, 5 * batch.size());
}

TEST_F(DataPlaneTest, RefusesWithTheRightKind) {
  EXPECT_TRUE(Is(Produce(1, Batch("a")).status, ErrorKind::kNoTopic));
  CreateTopic();
  EXPECT_TRUE(Is(Produce(2, Batch("a")).status, ErrorKind::kNotLeader));
  EXPECT_TRUE(Is(Produce(1, Batch(std::string(2'000, 'x'))).status,
                 ErrorKind::kTooLarge));
  EXPECT_TRUE(Is(Produce(1, "nonsense").status, ErrorKind::kDamagedBatch));
  EXPECT_TRUE(Is(Fetch(2, 0).status, ErrorKind::kNotLeader));
  EXPECT_TRUE(Is(Fetch(1, 1).status, ErrorKind::kOffsetOutOfRange));
  FetchQuery query;
  query.replica_id = 2;
  for (const auto& [epoch, kind] :
       {std::pair(0, ErrorKind::kFencedLeaderEpoch),
        std::pair(99, ErrorKind::kUnknownLeaderEpoch)}) {
    query.partitions = {{{"t", 0}, 0, epoch, -1}};
    std::promise<FetchReply> promise;
    planes_[1]->Fetch(
        query, [&](FetchReply reply) { promise.set_value(std::move(reply)); });
    EXPECT_TRUE(Is(promise.get_future().get().results[0].status, kind));
  }
  ClusterImage foreign;
  foreign.controller.token = {"another ensemble", 1};
  EXPECT_TRUE(
      Is(planes_[1]->ApplyImage(std::make_shared<const ClusterImage>(foreign)),
         ErrorKind::kWrongEnsemble));
  EXPECT_TRUE(Produce(1, Batch("a")).status.ok());
}

TEST_F(DataPlaneTest, RepeatedBatchesAreAnsweredAsBefore) {
  CreateTopic();
  EXPECT_EQ(Produce(1, Batch("a", 7, 0)).base_offset, 0);
  EXPECT_EQ(Produce(1, Batch("b", 7, 1)).base_offset, 1);
  const BatchReply again = Produce(1, Batch("a", 7, 0));
  EXPECT_TRUE(again.status.ok() && again.is_duplicate);
  EXPECT_EQ(again.base_offset, 0);
  EXPECT_TRUE(
      Is(Produce(1, Batch("d", 7, 3)).status, ErrorKind::kOutOfOrderSequence));
  // The next leader knows, too.
  controller_.SetLeader("t", 0, 2);
  EXPECT_TRUE(Produce(2, Batch("b", 7, 1)).is_duplicate);
  EXPECT_EQ(Produce(2, Batch("c", 7, 2)).base_offset, 2);
  EXPECT_EQ(Values(2, 2), "c ");
}

TEST_F(DataPlaneTest, ABatchMayFollowOneThatWasGivenUp) {
  CreateTopic();
  EXPECT_EQ(Produce(1, Batch("a", 7, 0)).base_offset, 0);
  std::string next = Batch("c", 7, 2);
  LetFollowGap(&next);
  EXPECT_EQ(Produce(1, next).base_offset, 1);
  // What comes late is not taken any more, by the next leader neither.
  controller_.SetLeader("t", 0, 2);
  EXPECT_TRUE(
      Is(Produce(2, Batch("b", 7, 1)).status, ErrorKind::kOutOfOrderSequence));
  EXPECT_TRUE(Produce(2, Batch("c", 7, 2)).is_duplicate);
  EXPECT_EQ(Produce(2, Batch("d", 7, 3)).base_offset, 2);
}

TEST_F(DataPlaneTest, TimesOutAndIsOverloaded) {
  CreateTopic();
  loopback_.Cut(2, true);
  EXPECT_TRUE(Is(Produce(1, Batch("a"), Acks::kAll, 10).status,
                 ErrorKind::kRequestTimedOut));
  std::vector<std::future<BatchReply>> waiting;
  for (int i = 0; i < 3; ++i) waiting.push_back(ProduceLater(1, Batch("b")));
  EXPECT_TRUE(Is(Produce(1, Batch("c")).status, ErrorKind::kOverloaded));
  loopback_.Cut(2, false);
  for (auto& one : waiting) EXPECT_TRUE(one.get().status.ok());
}

TEST_F(DataPlaneTest, WaitingConsumersKeepNoFollowerOut) {
  controller_.CreateTopic("alone", 1, {1, 1, 0, 0, 1 << 20, 1'000});
  for (int i = 0; i < 10; ++i) FetchLater(1, 0, 30'000, "alone");
  CreateTopic();
  EXPECT_TRUE(Is(Fetch(1, 0).status, ErrorKind::kOverloaded));
  const absl::Status produced = Produce(1, Batch("a")).status;
  EXPECT_TRUE(produced.ok()) << produced;
}

TEST_F(DataPlaneTest, FollowerThatIsLateLeavesAndComesBack) {
  CreateTopic();
  loopback_.Cut(3, true);
  controller_.AwaitIsr("t", 0, {1, 2});
  ASSERT_TRUE(Produce(1, Batch("a")).status.ok());
  loopback_.Cut(2, true);
  controller_.AwaitIsr("t", 0, {1});
  EXPECT_TRUE(Is(Produce(1, Batch("b")).status, ErrorKind::kNotEnoughReplicas));
  EXPECT_TRUE(Produce(1, Batch("b"), Acks::kLeader).status.ok());
  loopback_.Cut(2, false);
  loopback_.Cut(3, false);
  controller_.AwaitIsr("t", 0, {1, 2, 3});
  EXPECT_TRUE(Produce(1, Batch("c")).status.ok());
  EXPECT_EQ(LogOf(3), LogOf(1));
}

TEST_F(DataPlaneTest, FormerLeaderCutsWhatNobodyElseHas) {
  CreateTopic();
  ASSERT_TRUE(Produce(1, Batch("a")).status.ok());
  // 1 is alone and does not know.
  loopback_.Cut(2, true);
  loopback_.Cut(3, true);
  ASSERT_TRUE(Produce(1, Batch("lost"), Acks::kLeader).status.ok());
  auto unknown = ProduceLater(1, Batch("lost too"));
  controller_.SetHears(1, false);
  controller_.SetLeader("t", 0, 2);
  loopback_.Cut(3, false);
  controller_.SetHears(1, true);
  EXPECT_TRUE(Is(unknown.get().status, ErrorKind::kNotLeader));
  ASSERT_TRUE(Produce(2, Batch("b")).status.ok());
  EXPECT_EQ(Values(2, 0), "a b ");
  EXPECT_EQ(LogOf(1), LogOf(2));
  EXPECT_EQ(LogOf(3), LogOf(2));
}

TEST_F(DataPlaneTest, RestartedBrokerCatchesUp) {
  CreateTopic();
  ASSERT_TRUE(Produce(1, Batch("a")).status.ok());
  Stop(1);
  EXPECT_EQ(controller_.Partition("t", 0).leader, 2);
  ASSERT_TRUE(Produce(2, Batch("b")).status.ok());
  EXPECT_EQ(Values(2, 0), "a b ");
  Start(1);
  controller_.AwaitIsr("t", 0, {1, 2, 3});
  EXPECT_EQ(LogOf(1), LogOf(2));
  controller_.SetLeader("t", 0, 1);
  EXPECT_EQ(Values(1, 1), "b ");
}

TEST_F(DataPlaneTest, TopicThatWasMadeAgainIsAnother) {
  CreateTopic();
  ASSERT_TRUE(Produce(1, Batch("a")).status.ok());
  // 3 misses that it was deleted.
  controller_.SetHears(3, false);
  controller_.DeleteTopic("t");
  EXPECT_TRUE(Is(Fetch(1, 0).status, ErrorKind::kNoTopic));
  EXPECT_TRUE(planes_[1]->Replicas().empty());
  CreateTopic();
  controller_.SetHears(3, true);
  EXPECT_EQ(Produce(1, Batch("b")).base_offset, 0);
  EXPECT_EQ(Values(1, 0), "b ");
  EXPECT_EQ(LogOf(3), LogOf(1));
}

// Nobody leaves the in-sync set for being late.
class PatientDataPlaneTest : public DataPlaneTest {
 protected:
  PatientDataPlaneTest() : DataPlaneTest(60'000) {}
};

TEST_F(PatientDataPlaneTest, WhoPretendsToBeAFollowerKeepsNoneOut) {
  CreateTopic();
  FetchQuery query;
  query.replica_id = 2;
  query.broker_epoch = std::numeric_limits<uint64_t>::max();
  query.partitions = {
      {{"t", 0}, 0, controller_.Partition("t", 0).leader_epoch}};
  std::promise<FetchReply> promise;
  planes_[1]->Fetch(
      query, [&](FetchReply reply) { promise.set_value(std::move(reply)); });
  const absl::Status refused = promise.get_future().get().results[0].status;
  EXPECT_TRUE(Is(refused, ErrorKind::kNotReady)) << refused;
  const absl::Status produced = Produce(1, Batch("a")).status;
  EXPECT_TRUE(produced.ok()) << produced;
  EXPECT_TRUE(controller_.Partition("t", 0).IsInSync(2));
}

// So the new topic has the epochs of the old one.
class TopicMadeAgainTest : public PatientDataPlaneTest {};

TEST_F(TopicMadeAgainTest, TakesNothingFromALeaderOfTheOldOne) {
  CreateTopic();
  ASSERT_TRUE(Produce(1, Batch("old")).status.ok());
  controller_.SetHears(1, false);
  controller_.DeleteTopic("t");
  CreateTopic();
  for (const BrokerId id : {2, 3}) {
    loopback_.AwaitFetches(id, 3);
    EXPECT_EQ(LogOf(id), "");
    loopback_.Cut(id, true);
  }
  controller_.SetHears(1, true);
  auto produced = ProduceLater(1, Batch("new"));
  for (const BrokerId id : {2, 3}) loopback_.Cut(id, false);
  EXPECT_TRUE(produced.get().status.ok());
  for (const BrokerId id : {2, 3}) EXPECT_EQ(LogOf(id), LogOf(1));
}

TEST_F(TopicMadeAgainTest, AFollowerOfTheOldOneAcknowledgesNothing) {
  CreateTopic();
  ASSERT_TRUE(Produce(1, Batch("a")).status.ok());
  loopback_.Cut(3, true);
  controller_.SetHears(3, false);
  controller_.DeleteTopic("t");
  CreateTopic();
  auto produced = ProduceLater(1, Batch("b"));
  while (planes_[2]->Replicas().at(0).durable_end < 1) {
    std::this_thread::yield();
  }
  loopback_.AwaitFetches(2, 2);  // the leader knows that 2 has it
  loopback_.Cut(3, false);
  loopback_.AwaitFetches(3, 2);
  EXPECT_EQ(produced.wait_for(std::chrono::seconds(0)),
            std::future_status::timeout);
  controller_.SetHears(3, true);
  EXPECT_TRUE(produced.get().status.ok());
  EXPECT_EQ(LogOf(3), LogOf(1));
}

// What can happen to the log t-0 in the directory `data`.
const std::vector<void (*)(const std::string&)> kLosses = {
    [](const std::string& data) {
      const std::string path = data + "/t-0/00000000000000000000.log";
      std::filesystem::resize_file(path, std::filesystem::file_size(path) - 1);
    },
    [](const std::string& data) {
      std::ofstream(data + "/t-0.checkpoint") << "x";
    },
    [](const std::string& data) {
      std::filesystem::remove(data + "/t-0.checkpoint");
    },
    [](const std::string& data) { std::filesystem::remove_all(data + "/t-0"); },
    [](const std::string& data) {
      std::filesystem::remove_all(data + "/t-0");
      std::filesystem::remove(data + "/t-0.checkpoint");
    }};

TEST_F(DataPlaneTest, ALostLogIsCopiedAgain) {
  CreateTopic();
  CreateTopic("u");
  ASSERT_TRUE(Produce(1, Batch("a")).status.ok());
  for (const auto& lose : kLosses) {
    Stop(3);
    lose(DirectoryOf(3) + "/data");
    failed_.clear();
    Start(3);
    EXPECT_EQ(failed_, (std::set<PartitionId>{{"t", 0}}));
    controller_.AwaitIsr("t", 0, {1, 2, 3});
    EXPECT_EQ(LogOf(3), LogOf(1));
    EXPECT_TRUE(planes_[3]->Report().lost_logs.empty());
  }
}

TEST_F(DataPlaneTest, ADamagedLogIsSetAsideBeforeItIsCopiedAgain) {
  CreateTopic();
  ASSERT_TRUE(Produce(1, Batch("a")).status.ok());
  Stop(3);
  const uint64_t size_bytes = LogOf(3).size() - 1;
  std::filesystem::resize_file(
      DirectoryOf(3) + "/data/t-0/00000000000000000000.log", size_bytes);
  Start(3);
  controller_.AwaitIsr("t", 0, {1, 2, 3});
  EXPECT_EQ(LogOf(3), LogOf(1));
  EXPECT_EQ(planes_[3]->set_aside_bytes(), size_bytes);
}

TEST_F(DataPlaneTest, ALostLogThatTheClusterReliesOnStaysOffline) {
  for (const auto& lose : kLosses) {
    controller_.CreateTopic("t", 1, {1, 1, 0, 0, 1 << 20, 1'000});
    ASSERT_TRUE(Produce(1, Batch("a")).status.ok());
    Stop(1);
    lose(DirectoryOf(1) + "/data");
    Start(1);
    EXPECT_TRUE(Is(Produce(1, Batch("b")).status, ErrorKind::kNoLeader));
    EXPECT_EQ(planes_[1]->Report().lost_logs.size(), 1u);
    controller_.DeleteTopic("t");
  }
}

// The leader remembers how far the lost log reached in this broker epoch.
TEST_F(DataPlaneTest, ALogLostWhileRunningWaitsForANewBrokerEpoch) {
  CreateTopic();
  ASSERT_TRUE(Produce(1, Batch("a")).status.ok());
  std::filesystem::remove_all(DirectoryOf(1) + "/data/t-0");
  EXPECT_FALSE(Fetch(1, 0).status.ok());
  controller_.SetLeader("t", 0, 2);
  controller_.AwaitIsr("t", 0, {2, 3});
  EXPECT_EQ(planes_[1]->Report().lost_logs.size(), 1u);
  controller_.SetBroker(1, "1", planes_[1].get());
  controller_.AwaitIsr("t", 0, {1, 2, 3});
  EXPECT_EQ(LogOf(1), LogOf(2));
}

TEST_F(DataPlaneTest, CountsTheTrafficOfClientsOnly) {
  CreateTopic();
  ASSERT_TRUE(Produce(1, Batch("a")).status.ok());
  EXPECT_EQ(planes_[1]->traffic().records_in, 1u);
  EXPECT_EQ(planes_[1]->traffic().bytes_in, Batch("a").size());
  EXPECT_EQ(planes_[1]->traffic().records_out, 0u);
  EXPECT_EQ(planes_[2]->traffic().records_in, 0u);
  EXPECT_EQ(Values(1, 0), "a ");
  EXPECT_EQ(planes_[1]->traffic().records_out, 1u);
  EXPECT_EQ(planes_[1]->traffic().bytes_out, Batch("a").size());
}

TEST_F(DataPlaneTest, ATornTailIsCutAndTold) {
  CreateTopic();
  ASSERT_TRUE(Produce(1, Batch("a")).status.ok());
  Stop(1);
  std::ofstream(DirectoryOf(1) + "/data/t-0/00000000000000000000.log",
                std::ios::app)
      << "half a batch";
  Start(1);
  const std::vector<ReplicaInfo> replicas = planes_[1]->Replicas();
  ASSERT_FALSE(replicas.empty());
  EXPECT_TRUE(absl::StrContains(replicas[0].torn_tail, "12 bytes from"))
      << replicas[0].torn_tail;
  EXPECT_TRUE(replicas[0].failed.ok());
}

TEST_F(DataPlaneTest, StopAnswersWhatWaits) {
  CreateTopic();
  loopback_.Cut(2, true);
  auto produce = ProduceLater(1, Batch("a"));
  auto fetch = FetchLater(1, 0, 30'000);
  planes_[1]->Stop();
  EXPECT_TRUE(Is(produce.get().status, ErrorKind::kStopping));
  EXPECT_TRUE(Is(fetch.get().status, ErrorKind::kStopping));
  EXPECT_TRUE(Is(Produce(1, Batch("a")).status, ErrorKind::kStopping));
  EXPECT_TRUE(Is(Fetch(1, 0).status, ErrorKind::kStopping));
}

}  // namespace
}  // namespace quorate::broker
