// A producer, dead letters, a replay and a processor, over brokers of this
// process.

#include "broker/processor/run.h"

#include <sqlite3.h>

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <cstdio>
#include <functional>
#include <future>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/ascii.h"
#include "broker/client/clock.h"
#include "broker/client/consumed_record.h"
#include "broker/client/consumer.h"
#include "broker/client/message_id.h"
#include "broker/client/partitioner.h"
#include "broker/client/producer.h"
#include "broker/client/testing/fake_cluster.h"
#include "broker/client/topic_partition.h"
#include "broker/dlq/replay.h"
#include "broker/dlq/spool.h"
#include "broker/dlq/sqlite.h"
#include "broker/error/broker_error.h"
#include "broker/image/cluster_image.h"
#include "broker/processor/position_check.h"
#include "broker/processor/processor.h"
#include "coord/client/error.h"
#include "gtest/gtest.h"

namespace quorate::broker {
namespace {

using Method = FakeCluster::Method;
using Fault = FakeCluster::Fault;

std::string Path(const std::string& suffix) {
  const std::string path =
      testing::TempDir() + "/" +
      testing::UnitTest::GetInstance()->current_test_info()->name() + suffix;
  for (const char* more : {"", "-wal", "-shm"}) {
    std::remove((path + more).c_str());
  }
  return path;
}

class RunTest : public testing::Test {
 protected:
  RunTest() : cluster_(2) {
    auto spool = SpoolDlq::Open(Path(".spool"));
    EXPECT_TRUE(spool.ok()) << spool.status();
    spool_ = *std::move(spool);
    auto processor = IdempotentProcessor::Open(
        {.path = Path(".db"),
         .create = "CREATE TABLE IF NOT EXISTS effects (value TEXT)",
         .group = "g",
         .max_attempts = 2,
         .dead_letters = spool_},
        [this](const ConsumedRecord& record, Sqlite& db) -> absl::Status {
          if (record.record.value == poison_) {
            return absl::InvalidArgumentError("poison");
          }
          auto statement = db.Prepare("INSERT INTO effects VALUES (?1)");
          if (!statement.ok()) return statement.status();
          statement->Bind(1, record.record.value);
          return statement->Run();
        });
    EXPECT_TRUE(processor.ok()) << processor.status();
    processor_ = *std::move(processor);
  }

  std::unique_ptr<Producer> NewProducer(bool letters) {
    auto producer = Producer::Create(
        {.client = {.bootstrap = cluster_.Addresses(), .max_backoff_ms = 50},
         .limits = {.delivery_timeout_ms = 1'000},
         .dead_letters = letters ? spool_ : nullptr});
    EXPECT_TRUE(producer.ok()) << producer.status();
    return *std::move(producer);
  }

  // Until so many records have been processed.
  absl::Status Run(int64_t processed, size_t max_records = 500) {
    return RunUntil(
        [this, processed] {
          return processor_->stats().processed >= processed;
        },
        max_records);
  }
  // Until so many have come, also those that had had their effect.
  absl::Status RunPast(int64_t records) {
    return RunUntil([this, records] {
      const ProcessorStats& stats = processor_->stats();
      return stats.processed + stats.duplicates >= records;
    });
  }
  absl::Status RunUntil(const std::function<bool()>& done,
                        size_t max_records = 500) {
    RunOptions options;
    options.consumer.client = {.bootstrap = cluster_.Addresses(),
                               .max_backoff_ms = 50};
    options.consumer.topics = {"t"};
    options.consumer.session_timeout_ms = 1'000;
    options.consumer.fetch.wait_ms = fetch_wait_ms_;
    options.consumer.max_records = max_records;
    options.consumer.on_assigned = [this](const auto&) { ++assignments_; };
    options.on_busy = [this] { ++busy_reports_; };
    options.retry_ms = 1;
    int asked = 0;
    options.should_stop = [this, done, asked]() mutable {
      return done() || ++asked > patience_;
    };
    return RunProcessor(*processor_, options);
  }
  // In their order.
  std::vector<std::string> EffectList() {
    std::vector<std::string> effects;
    auto statement =
        processor_->db().Prepare("SELECT value FROM effects ORDER BY rowid");
    EXPECT_TRUE(statement.ok()) << statement.status();
    while (*statement->Step()) effects.push_back(statement->Text(0));
    return effects;
  }
  std::multiset<std::string> Effects() {
    const std::vector<std::string> effects = EffectList();
    return {effects.begin(), effects.end()};
  }

  FakeCluster cluster_;
  std::shared_ptr<SpoolDlq> spool_;
  std::unique_ptr<IdempotentProcessor> processor_;
  std::string poison_;
  int assignments_ = 0;
  int busy_reports_ = 0;
  int64_t fetch_wait_ms_ = 50;
  int patience_ = 5'000;  // how often a run asks whether it should stop
};

TEST_F(RunTest, EachMessageHasItsEffectOnceWhateverHappens) {
  cluster_.AddTopic("t", 2);
  // A tenth of all produce calls are silent for long: those messages may have
  // been taken, and become dead letters.
  std::atomic<int> calls = 0;
  cluster_.Inject(Method::kProduce, {.after = absl::UnavailableError("lost")},
                  [&calls] { return calls++ % 3 == 0; });
  constexpr int kMessages = 300;
  {
    const auto producer = NewProducer(true);
    for (int i = 0; i < kMessages; ++i) {
      // Half of them to a topic that comes later.
      ASSERT_TRUE(producer
                      ->Send({.topic = i % 2 == 0 ? "t" : "later",
                              .record = {.key = std::to_string(i % 5),
                                         .value = std::to_string(i)}},
                             nullptr)
                      .ok());
    }
    ASSERT_TRUE(producer->Close(30'000).ok());
  }
  EXPECT_EQ(spool_->Stats()->waiting, kMessages / 2);
  ASSERT_TRUE(Run(kMessages / 2).ok());
  // The letters are replayed, some of them twice, as after a crash.
  const auto producer = NewProducer(false);
  const auto letters = spool_->List({.limit = 40});
  ASSERT_TRUE(
      Replay(*spool_, *producer, {.filter = {.limit = 40}, .to_topic = "t"})
          .ok());
  for (const SpooledLetter& letter : *letters) {
    ASSERT_TRUE(spool_->Put({letter.letter}).ok());
  }
  EXPECT_EQ(Replay(*spool_, *producer, {.to_topic = "t"})->done, kMessages / 2);
  ASSERT_TRUE(RunPast(static_cast<int64_t>(cluster_.Log({"t", 0}).size() +
                                           cluster_.Log({"t", 1}).size()))
                  .ok());
  const std::multiset<std::string> effects = Effects();
  EXPECT_EQ(effects.size(), static_cast<size_t>(kMessages));
  EXPECT_EQ(std::set<std::string>(effects.begin(), effects.end()).size(),
            static_cast<size_t>(kMessages));
  EXPECT_EQ(processor_->stats().processed, kMessages);
}

TEST_F(RunTest, ARetryCountsNoDuplicatesAndTheCallerHearsOfAssignments) {
  cluster_.AddTopic("t", 1);
  const auto producer = NewProducer(false);
  poison_ = "poison";
  for (const char* value : {"a", "b", "poison", "c"}) {
    ASSERT_TRUE(
        producer->SendAndWait({.topic = "t", .record = {.value = value}}).ok());
  }
  ASSERT_TRUE(Run(3).ok());
  EXPECT_EQ(processor_->stats().dead_lettered, 1);
  EXPECT_EQ(processor_->stats().duplicates, 0);
  EXPECT_GT(assignments_, 0);
}

// As of a record that was passed on to both.
TEST_F(RunTest, LettersOfTwoTopicsAreTwoMessagesAlsoInAThird) {
  cluster_.AddTopic("t", 1);
  for (const char* topic : {"orders", "audit"}) {
    ASSERT_TRUE(
        spool_
            ->Put({{.message_id = "id",
                    .topic = topic,
                    .record = {.value = topic,
                               .headers = {{"quorate-message-id", "id"}}}}})
            .ok());
  }
  ASSERT_EQ(Replay(*spool_, *NewProducer(false), {.to_topic = "t"})->done, 2);
  ASSERT_TRUE(RunPast(2).ok());
  EXPECT_EQ(EffectList(), (std::vector<std::string>{"orders", "audit"}));
}

TEST_F(RunTest, TheDatabaseIsTheTruthNotTheCommit) {
  cluster_.AddTopic("t", 1);
  const auto producer = NewProducer(false);
  for (int i = 0; i < 10; ++i) {
    ASSERT_TRUE(
        producer->SendAndWait({.topic = "t", .record = {.value = "v"}}).ok());
  }
  ASSERT_TRUE(Run(10).ok());
  EXPECT_EQ(cluster_.CommittedOffset("g", {"t", 0}), 10);
  // A database that knows nothing has processed nothing.
  processor_ = *IdempotentProcessor::Open(
      {.path = Path(".other.db"), .group = "g"},
      [](const ConsumedRecord&, Sqlite&) { return absl::OkStatus(); });
  ASSERT_TRUE(Run(10).ok());
  EXPECT_EQ(processor_->stats().processed, 10);
}

TEST_F(RunTest, WaitsWhileAnotherMemberIsBusyInTheDatabase) {
  cluster_.AddTopic("t", 1);
  ASSERT_TRUE(
      NewProducer(false)->SendAndWait({.topic = "t", .record = {}}).ok());
  client::ErrorInfo info;
  info.kind = "Busy";
  int busy = 3;
  processor_ = *IdempotentProcessor::Open(
      {.path = Path(".other.db"),
       .group = "g",
       .fault_hook =
           [&](ProcessorStep step) {
             return step == ProcessorStep::kHandled && busy-- > 0
                        ? client::MakeError(absl::StatusCode::kUnavailable,
                                            "busy", info)
                        : absl::OkStatus();
           }},
      [](const ConsumedRecord&, Sqlite&) { return absl::OkStatus(); });
  const absl::Status status = Run(1);
  EXPECT_TRUE(status.ok()) << status;
  EXPECT_EQ(processor_->stats().processed, 1);
  EXPECT_EQ(busy_reports_, 3);
}

TEST_F(RunTest, CanBeStoppedWhileTheHandlerFails) {
  cluster_.AddTopic("t", 1);
  ASSERT_TRUE(
      NewProducer(false)->SendAndWait({.topic = "t", .record = {}}).ok());
  processor_ =
      *IdempotentProcessor::Open({.path = Path(".other.db"), .group = "g"},
                                 [this](const ConsumedRecord&, Sqlite&) {
                                   patience_ = 0;
                                   return absl::InternalError("no");
                                 });
  const absl::Status status = Run(1);
  EXPECT_TRUE(status.ok()) << status;
  EXPECT_EQ(processor_->stats().failures, 1);
  EXPECT_EQ(busy_reports_, 0);
}

// A handler may take long.
TEST_F(RunTest, CanBeStoppedBetweenRecords) {
  cluster_.AddTopic("t", 1);
  const auto producer = NewProducer(false);
  for (int i = 0; i < 200; ++i) {
    ASSERT_TRUE(
        producer->Send({.topic = "t", .record = {.value = "v"}}, nullptr).ok());
  }
  ASSERT_TRUE(producer->Close(30'000).ok());
  ASSERT_TRUE(Run(3).ok());
  EXPECT_EQ(processor_->stats().processed, 3);
  EXPECT_EQ(cluster_.CommittedOffset("g", {"t", 0}), 3);
  // By now several share a transaction.
  for (const int64_t count : {100, 101, 200}) {
    ASSERT_TRUE(Run(count).ok());
    EXPECT_EQ(processor_->stats().processed, count);
    EXPECT_EQ(EffectList().size(), static_cast<size_t>(count));
    EXPECT_EQ(cluster_.CommittedOffset("g", {"t", 0}), count);
  }
}

// Positions in the former topic mean nothing in the new one.
TEST_F(RunTest, ATopicThatIsMadeAgainIsReadFromItsBeginning) {
  std::vector<std::string> sent;
  const auto make_and_fill = [&](const std::string& name, int count) {
    cluster_.AddTopic("t", 1);
    const auto producer = NewProducer(false);
    for (int i = 0; i < count; ++i) {
      sent.push_back(name + std::to_string(i));
      ASSERT_TRUE(
          producer
              ->SendAndWait({.topic = "t", .record = {.value = sent.back()}})
              .ok());
    }
  };
  make_and_fill("former", 10);
  std::future<absl::Status> run =
      std::async(std::launch::async, [this] { return Run(30); });
  EXPECT_TRUE(cluster_.WaitUntil(
      [this] { return cluster_.CommittedOffset("g", {"t", 0}) == 10; }));
  cluster_.RemoveTopic("t");
  make_and_fill("new", 20);
  // The real coordinator sees by itself that there is another topic.
  cluster_.ForgetMembers("g");
  const absl::Status status = run.get();
  EXPECT_TRUE(status.ok()) << status;
  EXPECT_EQ(EffectList(), sent);
}

TEST_F(RunTest, DoesNotWaitForCommits) {
  cluster_.AddTopic("t", 1);
  const auto producer = NewProducer(false);
  for (int i = 0; i < 20; ++i) {
    ASSERT_TRUE(
        producer->SendAndWait({.topic = "t", .record = {.value = "v"}}).ok());
  }
  std::promise<void> over;
  cluster_.SetFaultHook(
      [silent = over.get_future().share()](Method method, BrokerId) {
        if (method == Method::kCommitOffsets) silent.wait();
        return Fault();
      });
  ASSERT_TRUE(Run(20, /*max_records=*/1).ok());
  EXPECT_EQ(processor_->stats().processed, 20);
  // One for each record would have taken a second each.
  EXPECT_LE(cluster_.Calls(Method::kCommitOffsets), 4);
}

TEST_F(RunTest, PoisonGoesToTheSpoolAndComesBack) {
  cluster_.AddTopic("t", 1);
  const auto producer = NewProducer(false);
  poison_ = "b";
  for (const char* value : {"a", "b", "c"}) {
    ASSERT_TRUE(
        producer->SendAndWait({.topic = "t", .record = {.value = value}}).ok());
  }
  ASSERT_TRUE(Run(2).ok());
  EXPECT_EQ(Effects(), (std::multiset<std::string>{"a", "c"}));
  EXPECT_EQ(spool_->List({.group = "g"})->size(), 1u);
  poison_.clear();
  EXPECT_EQ(Replay(*spool_, *producer, {})->done, 1);
  ASSERT_TRUE(Run(3).ok());
  EXPECT_EQ(Effects(), (std::multiset<std::string>{"a", "b", "c"}));
}

TEST_F(RunTest, PoisonFollowsItsKeyUnlessItsSenderChoseAPartition) {
  cluster_.AddTopic("t", 4);
  poison_ = "poison";
  const int32_t chosen = (PartitionOfKey("k", 4) + 1) % 4;
  const int32_t by_key = PartitionOfKey("k", 61);
  ASSERT_GE(by_key, 4);
  Message message = {.topic = "t", .record = {.key = "k", .value = poison_}};
  ASSERT_TRUE(NewProducer(false)->SendAndWait(message).ok());
  message.partition = chosen;
  ASSERT_TRUE(NewProducer(false)->SendAndWait(message).ok());
  ASSERT_TRUE(
      RunUntil([this] { return processor_->stats().dead_lettered == 2; }).ok());
  cluster_.RemoveTopic("t");
  cluster_.AddTopic("t", 61);
  ASSERT_EQ(Replay(*spool_, *NewProducer(false), {})->done, 2);
  EXPECT_EQ(cluster_.Log({"t", chosen}).size(), 1u);
  ASSERT_EQ(cluster_.Log({"t", by_key}).size(), 1u);
  EXPECT_EQ(cluster_.Log({"t", by_key})[0].headers.size(), 1u) << "its id";
}

TEST_F(RunTest, ALogThatHasLostProcessedRecordsStopsEveryRun) {
  cluster_.AddTopic("t", 1);
  const auto send = [this](int count) {
    const auto producer = NewProducer(false);
    for (int i = 0; i < count; ++i)
      ASSERT_TRUE(
          producer->SendAndWait({.topic = "t", .record = {.value = "v"}}).ok());
  };
  send(3);
  ASSERT_TRUE(Run(3).ok());
  cluster_.ShortenLog({"t", 0}, 1);
  send(5);
  for (int run = 0; run < 2; ++run) {
    const absl::Status status = Run(4);
    EXPECT_TRUE(Is(status, ErrorKind::kOffsetOutOfRange)) << status;
  }
  EXPECT_EQ(processor_->stats().processed, 3);
}

TEST_F(RunTest, OneCheckFindsAReplacedRecordInAnyOfSeveralPartitions) {
  constexpr uint64_t kTopicId = 1;
  cluster_.AddTopic("t", 4);
  const std::vector<TopicPartition> partitions = {
      {"t", 0}, {"t", 1}, {"t", 2}, {"t", 3}};
  const auto send = [producer = NewProducer(false)](int32_t partition) {
    const Message message = {
        .topic = "t", .partition = partition, .record = {.value = "v"}};
    ASSERT_TRUE(producer->SendAndWait(message).ok());
  };
  for (const TopicPartition& partition : partitions) send(partition.partition);
  ASSERT_TRUE(Run(4).ok());
  PositionCheck check(processor_->sources(),
                      {.bootstrap = cluster_.Addresses()});
  EXPECT_EQ(check.Check(kTopicId, partitions), absl::OkStatus());
  // Retention leaves nothing to compare, which must not end the check early.
  cluster_.SetLogStart({"t", 0}, 1);
  EXPECT_EQ(check.Check(kTopicId, partitions), absl::OkStatus());
  cluster_.ShortenLog({"t", 3}, 0);
  send(3);
  const absl::Status status = check.Check(kTopicId, partitions);
  EXPECT_TRUE(Is(status, ErrorKind::kOffsetOutOfRange)) << status;
}

TEST_F(RunTest, ThePartitionsOfAPollAreCheckedTogether) {
  constexpr int kPartitions = 60;
  cluster_.AddTopic("t", kPartitions);
  for (int32_t partition = 0; partition < kPartitions; ++partition)
    cluster_.SetLeader({"t", partition}, 1);
  const auto send_to_all = [producer = NewProducer(false)] {
    for (int32_t partition = 0; partition < kPartitions; ++partition) {
      const Message message = {
          .topic = "t", .partition = partition, .record = {.value = "v"}};
      ASSERT_TRUE(producer->SendAndWait(message).ok());
    }
  };
  send_to_all();
  ASSERT_TRUE(Run(kPartitions).ok());
  send_to_all();
  const int before = cluster_.Calls(Method::kFetch);
  fetch_wait_ms_ = 2'000;  // An idle consumer must not add to the count.
  ASSERT_TRUE(Run(int64_t{2} * kPartitions).ok());
  EXPECT_EQ(processor_->stats().processed, 2 * kPartitions);
  EXPECT_LT(cluster_.Calls(Method::kFetch) - before, kPartitions);
}

TEST_F(RunTest, AMovedDatabaseHasWhatWasProcessed) {
  cluster_.AddTopic("t", 1);
  ASSERT_TRUE(NewProducer(false)
                  ->SendAndWait({.topic = "t", .record = {.value = "a"}})
                  .ok());
  const std::string moved = Path(".moved");
  // The first calls after the message come before its checkpoint.
  int calls = 0;
  const absl::Status stopped = RunUntil([&] {
    return processor_->stats().processed == 1 && ++calls > 2 &&
           std::rename(processor_->db().path().c_str(), moved.c_str()) == 0;
  });
  EXPECT_TRUE(client::IsError(stopped, "LocalFile")) << stopped;
  processor_.reset();
  processor_ =
      IdempotentProcessor::Open({.path = moved, .group = "g"}, nullptr).value();
  EXPECT_EQ(EffectList(), std::vector<std::string>{"a"});
}

// Each run opens the database again, as a new process does. The fake clusters
// give the same ids to their topics and producers, so equal records stand for a
// log that was adopted.
class TwoClustersTest : public testing::Test {
 protected:
  // Each letter of `values` is a record's value and its message id. The records
  // go to the partitions in turn.
  static void Fill(FakeCluster& cluster, const std::string& values,
                   int64_t timestamp_ms = 5) {
    if (!cluster.Image().topics.contains("t")) cluster.AddTopic("t", 1);
    const auto producer =
        *Producer::Create({.client = {.bootstrap = cluster.Addresses()}});
    const size_t partitions = cluster.Image().topics.at("t").partitions.size();
    size_t sent = 0;
    for (const char letter : values) {
      const std::string value(1, letter);
      const Record record = {.timestamp_ms = timestamp_ms,
                             .value = value,
                             .headers = {{kMessageIdHeader, value}}};
      Message message = {.topic = "t", .record = record};
      message.partition = static_cast<int32_t>(sent++ % partitions);
      ASSERT_TRUE(producer->SendAndWait(message).ok());
    }
  }
  // Reads to the end. Returns the processed values, with the reports between.
  std::string Read(FakeCluster& cluster) {
    std::string events;
    const auto processor =
        *IdempotentProcessor::Open({.path = path_, .group = "g"},
                                   [&](const ConsumedRecord& record, Sqlite&) {
                                     events += record.record.value;
                                     return absl::OkStatus();
                                   });
    sql_steps_ = 0;
    sqlite3_progress_handler(
        processor->db().handle(), 1,
        [](void* steps) {
          ++*static_cast<int64_t*>(steps);
          return 0;
        },
        &sql_steps_);
    const TopicState topic = cluster.Image().topics.at("t");
    bool is_assigned = false;
    RunOptions options;
    options.consumer.client.bootstrap = cluster.Addresses();
    options.consumer.topics = {"t"};
    options.consumer.on_assigned = [&](const auto&) { is_assigned = true; };
    options.consumer.on_reset = [&](const PositionReset& reset) {
      events += "(lost " + std::to_string(reset.next - reset.missing) + ")";
    };
    options.on_other_log = [&](const auto&) { events += "(other)"; };
    options.should_stop = [&] {
      for (int32_t p = 0; p < std::ssize(topic.partitions); ++p) {
        if (processor->Position(topic.topic_id, {"t", p})->value_or(0) <
            std::ssize(cluster.Log({"t", p})))
          return false;
      }
      return is_assigned;
    };
    EXPECT_EQ(RunProcessor(*processor, options), absl::OkStatus());
    return events;
  }
  void Execute(const std::string& sql) {
    const auto processor =
        *IdempotentProcessor::Open({.path = path_, .group = "g"}, nullptr);
    EXPECT_EQ(processor->db().Execute(sql), absl::OkStatus());
  }
  // Leaves the database as release 0.14.0 writes it.
  void DropNewTables() {
    Execute("DROP TABLE quorate_sources; DROP TABLE quorate_fingerprints");
  }
  void ForgetIds() { Execute("DELETE FROM quorate_seen"); }
  // Reads eight partitions of the first cluster, and adds another topic's ids.
  void RememberManyIds() {
    first_.AddTopic("t", 8);
    second_.AddTopic("t", 8);
    Fill(first_, "abcdefghijklmnop");
    EXPECT_EQ(Read(first_).size(), 16U);
    Execute(
        "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n"
        " WHERE i < " +
        std::to_string(kManyIds) +
        ") INSERT INTO quorate_seen"
        " SELECT NULL, 'g', i, 'u', 0, i, 0, 0, 9000000000000 FROM n");
  }

  static constexpr int64_t kManyIds = 200'000;
  int64_t sql_steps_ = 0;  // of the last Read()
  const std::string path_ = Path(".db");
  FakeCluster first_{1};
  FakeCluster second_{1, "ensemble-id-0002"};
};

TEST_F(TwoClustersTest, EachClusterHasItsOwnPositions) {
  Fill(first_, "ab");
  Fill(second_, "xayz");
  EXPECT_EQ(Read(first_), "ab");
  EXPECT_EQ(Read(second_), "(other)xyz");
  ForgetIds();
  Fill(first_, "c");
  EXPECT_EQ(Read(first_), "c");
  EXPECT_EQ(Read(second_), "");
}

TEST_F(TwoClustersTest, AShorterLogOfAnotherClusterIsReadFromItsStart) {
  Fill(first_, "abc");
  Fill(second_, "x");
  EXPECT_EQ(Read(first_), "abc");
  ForgetIds();
  EXPECT_EQ(Read(second_), "(other)x");
}

TEST_F(TwoClustersTest, ANewClusterCostsNoScanOfTheIds) {
  RememberManyIds();
  Fill(second_, "ABCDEFGH");
  EXPECT_EQ(std::ranges::count_if(Read(second_), absl::ascii_isupper), 8);
  EXPECT_LT(sql_steps_, kManyIds);
}

TEST_F(TwoClustersTest, TheOlderPositionsOfATopicShareOneScan) {
  RememberManyIds();
  DropNewTables();
  EXPECT_EQ(Read(first_), "");
  Fill(second_, "ABCDEFGHIJKLMNOP");
  EXPECT_EQ(std::ranges::count_if(Read(second_), absl::ascii_isupper), 16);
  // A scan takes about five steps for each row.
  EXPECT_LT(sql_steps_, 10 * kManyIds);
}

TEST_F(TwoClustersTest, AReplayedMessageAtItsOldOffsetProvesNothing) {
  Fill(first_, "ab");
  Fill(second_, "xb", /*timestamp_ms=*/6);
  EXPECT_EQ(Read(first_), "ab");
  EXPECT_EQ(Read(second_), "(other)x");
}

TEST_F(TwoClustersTest, AnAdoptedLogKeepsItsPositionEvenUnderANewTopicId) {
  Fill(first_, "ab");
  EXPECT_EQ(Read(first_), "ab");
  ForgetIds();
  Fill(second_, "abc");
  EXPECT_EQ(Read(second_), "c");
  ForgetIds();
  FakeCluster third(1, "ensemble-id-0003");
  third.AddTopic("takes-the-id", 1);
  Fill(third, "abcd");
  EXPECT_EQ(Read(third), "d");
}

TEST_F(TwoClustersTest, AnAdoptedLogThatLostItsTailIsReadFromItsEnd) {
  Fill(first_, "abcd");
  EXPECT_EQ(Read(first_), "abcd");
  Execute("DELETE FROM quorate_seen WHERE message_id = 'a'");
  Fill(second_, "ab");
  EXPECT_EQ(Read(second_), "");
  Fill(second_, "x");
  EXPECT_EQ(Read(second_), "x");
}

TEST_F(TwoClustersTest, AnOlderDatabaseKeepsItsPositions) {
  Fill(first_, "ab");
  EXPECT_EQ(Read(first_), "ab");
  DropNewTables();
  EXPECT_EQ(Read(first_), "");
  Fill(second_, "xyz");
  EXPECT_EQ(Read(second_), "(other)xyz");
  ForgetIds();
  FakeCluster adopted(1, "ensemble-id-0003");
  Fill(adopted, "abc");
  EXPECT_EQ(Read(adopted), "c");
  FakeCluster rebuilt(1, "ensemble-id-0004");
  Fill(rebuilt, "uvw", WallMs() + 1);
  EXPECT_EQ(Read(rebuilt), "(other)uvw");
}

TEST_F(TwoClustersTest, AnOlderPositionAfterADuplicateIsCheckedToo) {
  Fill(first_, "abb");
  EXPECT_EQ(Read(first_), "ab");
  DropNewTables();
  EXPECT_EQ(Read(first_), "");
  Fill(second_, "wxyz");
  EXPECT_EQ(Read(second_), "(other)wxyz");
  FakeCluster adopted(1, "ensemble-id-0003");
  Fill(adopted, "abbc");
  EXPECT_EQ(Read(adopted), "c");
}

TEST_F(TwoClustersTest, LaterIdsDoNotConfirmAnOlderPosition) {
  Fill(first_, "abcd");
  EXPECT_EQ(Read(first_), "abcd");
  DropNewTables();
  EXPECT_EQ(Read(first_), "");
  ForgetIds();
  const int64_t later_ms = WallMs() + 1;
  Fill(second_, "wx", later_ms);
  EXPECT_EQ(Read(second_), "(other)wx");
  FakeCluster adopted(1, "ensemble-id-0003");
  Fill(adopted, "wxyz", later_ms);
  EXPECT_EQ(Read(adopted), "yz");
}

TEST_F(TwoClustersTest, NoClusterInheritsTheOlderPositionOfADeletedTopic) {
  Fill(first_, "ab");
  EXPECT_EQ(Read(first_), "ab");
  DropNewTables();
  FakeCluster recreated(1);
  recreated.AddTopic("takes-the-id", 1);
  Fill(recreated, "c");
  EXPECT_EQ(Read(recreated), "c");
  Fill(second_, "xyz");
  EXPECT_EQ(Read(second_), "(other)xyz");
}

TEST_F(TwoClustersTest, ThePositionInADeletedTopicHidesNoExpiredRecords) {
  Fill(first_, "abcdefgh");
  EXPECT_EQ(Read(first_), "abcdefgh");
  first_.RemoveTopic("t");
  Fill(first_, "x");
  EXPECT_EQ(Read(first_), "x");
  second_.AddTopic("takes-the-first-id", 1);
  Fill(second_, "xyz");
  second_.SetLogStart({"t", 0}, 2);
  EXPECT_EQ(Read(second_), "(lost 1)z");
}

TEST_F(TwoClustersTest, RetentionOfTheLastProcessedRecordIsNoLoss) {
  Fill(first_, "ab");
  EXPECT_EQ(Read(first_), "ab");
  Fill(first_, "c");
  first_.SetLogStart({"t", 0}, 2);
  EXPECT_EQ(Read(first_), "c");
}

TEST_F(TwoClustersTest, AnOlderPositionSurvivesAProducersFastClock) {
  Fill(first_, "ab");
  EXPECT_EQ(Read(first_), "ab");
  DropNewTables();
  Execute("UPDATE quorate_seen SET seen_ms = 1");
  EXPECT_EQ(Read(first_), "");
  Fill(second_, "abc");
  EXPECT_EQ(Read(second_), "c");
}

TEST_F(TwoClustersTest, ExpiredRecordsAreReportedWithoutAnOwnPosition) {
  Fill(first_, "");
  EXPECT_EQ(Read(first_), "");
  Fill(first_, "abc");
  first_.SetLogStart({"t", 0}, 2);
  EXPECT_EQ(Read(first_), "(lost 2)c");
  Fill(second_, "abcde");
  second_.SetLogStart({"t", 0}, 4);
  EXPECT_EQ(Read(second_), "(lost 1)e");
}

}  // namespace
}  // namespace quorate::broker
