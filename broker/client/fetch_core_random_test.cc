// FetchCore against leaders that move, answers that are lost, late or in
// another order, and a user who seeks, in many small runs from seeds.

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/client/consumed_record.h"
#include "broker/client/fetch_core.h"
#include "broker/client/topic_partition.h"
#include "broker/error/broker_error.h"
#include "broker/image/cluster_image.h"
#include "broker/record/record_batch.h"
#include "coord/base/check.h"
#include "coord/base/seeded_random.h"
#include "gtest/gtest.h"
#include "tests/support/test_seed.h"

namespace quorate::broker {
namespace {

constexpr int kPartitions = 4;
constexpr int kBrokers = 3;

// What is read of one partition: from each position on without gap or double.
class Reader {
 public:
  void Seek(int64_t offset) { next_ = offset; }
  // Empty: it is the one that had to come.
  std::string OnRecord(const ConsumedRecord& record) {
    const std::string expected = "v" + std::to_string(record.offset);
    if (record.record.value != expected) return "another record";
    if (record.offset != next_) {
      return "expected " + std::to_string(next_) + ", found " +
             std::to_string(record.offset);
    }
    ++next_;
    return "";
  }
  int64_t next() const { return next_; }

 private:
  int64_t next_ = 0;
};

class Trial {
 public:
  explicit Trial(uint64_t seed)
      : random_(seed),
        lose_(random_.Chance(500'000) ? random_.Below(300'000) : 0),
        seek_(random_.Chance(500'000) ? random_.Below(20'000) : 0),
        core_seed_(random_.Next()),
        core_({.max_bytes = 4'000,
               .max_buffered_bytes =
                   static_cast<size_t>(random_.Between(1, 2'000)),
               .min_backoff_ms = 5,
               .max_backoff_ms = 100,
               .max_total_bytes = core_seed_ % 2 == 0 ? SIZE_MAX : 2'000},
              core_seed_) {
    image_.controller.controller_epoch = 1;
    image_.version = 1;
    for (BrokerId id = 1; id <= kBrokers; ++id) {
      image_.brokers[id] = {.id = id, .address = Address(id)};
    }
    std::map<TopicPartition, std::optional<int64_t>> assigned;
    for (int p = 0; p < kPartitions; ++p) {
      const BrokerId leader = 1 + p % kBrokers;
      image_.topics["t"].partitions.push_back(
          {.replicas = {leader}, .leader = leader, .isr = {leader}});
      // Some from the beginning, some from a place.
      std::optional<int64_t> position;
      if (random_.Chance(500'000)) position = 0;
      assigned[{"t", p}] = position;
      logs_.emplace_back();
      ends_.push_back(0);
    }
    core_.Assign(assigned);
  }

  void Play() {
    while (now_ < 5'000 || !IsDone()) {
      if (now_ < 5'000) {
        Append();
        Disturb();
      } else {
        lose_ = 0;
        for (PartitionState& state : image_.topics["t"].partitions) {
          if (state.leader == kNoBroker) {
            state.leader = 1;
            ++image_.version;
          }
        }
      }
      Pump();
      for (const ConsumedRecord& record :
           core_.TakeRecords(static_cast<size_t>(random_.Between(1, 50)))) {
        const auto p = static_cast<size_t>(record.partition.partition);
        fault_ = readers_[p].OnRecord(record);
        if (!fault_.empty()) return;
        ++taken;
      }
      now_ += random_.Between(1, 10);
      if (now_ > 300'000) {
        fault_ = "it does not end";
        return;
      }
    }
  }

  const std::string& fault() const { return fault_; }
  int64_t taken = 0;

 private:
  static std::string Address(BrokerId id) {
    return "b" + std::to_string(id) + ":1";
  }
  bool IsDone() const {
    for (size_t p = 0; p < kPartitions; ++p) {
      if (readers_[p].next() != ends_[p]) return false;
    }
    return true;
  }

  void Append() {
    if (!random_.Chance(300'000)) return;
    const auto p = static_cast<size_t>(random_.Below(kPartitions));
    std::vector<Record> records;
    const int64_t count = random_.Between(1, 8);
    for (int64_t i = 0; i < count; ++i) {
      records.push_back({.value = "v" + std::to_string(ends_[p] + i)});
    }
    absl::StatusOr<std::string> batch = EncodeBatch({}, records);
    QUORATE_CHECK(batch.ok());
    StampBatch(&*batch, ends_[p], 1);
    logs_[p].push_back(*std::move(batch));
    ends_[p] += count;
  }

  void Disturb() {
    for (int p = 0; p < kPartitions; ++p) {
      const auto i = static_cast<size_t>(p);
      if (random_.Chance(10'000)) {
        const auto leader = static_cast<BrokerId>(random_.Between(0, kBrokers));
        image_.topics["t"].partitions[i].leader =
            leader == 0 ? kNoBroker : leader;
        ++image_.topics["t"].partitions[i].leader_epoch;
        ++image_.version;
      }
      if (random_.Chance(seek_)) {
        const int64_t offset = random_.Between(0, ends_[i]);
        ASSERT_TRUE(core_.Seek({"t", p}, offset));
        readers_[i].Seek(offset);
      }
    }
  }

  void At(int64_t delay_ms, std::function<void()> happens) {
    events_.emplace(now_ + delay_ms, std::move(happens));
  }

  void Pump() {
    while (!events_.empty() && events_.begin()->first <= now_) {
      events_.extract(events_.begin()).mapped()();
    }
    FetchOutput output = core_.TakeOutput(now_);
    if (output.refresh_metadata) {
      const auto image = std::make_shared<const ClusterImage>(image_);
      At(random_.Between(0, 50), [this, image] { core_.OnImage(image, now_); });
    }
    for (const OffsetQuestion& question : output.questions) {
      At(random_.Between(0, 50), [this, question] {
        if (random_.Chance(lose_)) {
          core_.OnOffset(question, absl::UnavailableError("lost"), now_);
        } else {
          core_.OnOffset(question, int64_t{0}, now_);
        }
      });
    }
    for (FetchCall& call : output.calls) {
      At(random_.Between(0, 100), [this, call = std::move(call)] {
        if (random_.Chance(lose_)) {
          core_.OnFetched(call.id, absl::UnavailableError("lost"), {}, now_);
          return;
        }
        std::vector<FetchAnswer> answers = Answers(call);
        At(random_.Between(0, 100), [this, id = call.id, answers] {
          core_.OnFetched(id, absl::OkStatus(), answers, now_);
        });
      });
    }
  }

  std::vector<FetchAnswer> Answers(const FetchCall& call) {
    std::vector<FetchAnswer> answers;
    for (const FetchCall::Wanted& wanted : call.partitions) {
      const auto p = static_cast<size_t>(wanted.partition.partition);
      const PartitionState& state = image_.topics["t"].partitions[p];
      if (Address(state.leader) != call.address) {
        answers.push_back(
            {.status = BrokerError(ErrorKind::kNotLeader, "another leads")});
        continue;
      }
      FetchAnswer answer = {.high_watermark = ends_[p]};
      // Whole batches; the first may begin below what was asked for.
      for (const std::string& batch : logs_[p]) {
        if (ReadBatchHeader(batch)->next_offset() <= wanted.offset) continue;
        if (answer.batches.size() > 1'000) break;
        answer.batches += batch;
      }
      answers.push_back(std::move(answer));
    }
    return answers;
  }

  SeededRandom random_;
  uint64_t lose_;
  const uint64_t seek_;
  const uint64_t core_seed_;
  FetchCore core_;
  ClusterImage image_;
  std::vector<std::vector<std::string>> logs_;
  std::vector<int64_t> ends_;
  std::vector<Reader> readers_ = std::vector<Reader>(kPartitions);
  // By time; events with the same time stay in order of insertion.
  std::multimap<int64_t, std::function<void()>> events_;
  int64_t now_ = 0;
  std::string fault_;
};

TEST(FetchCoreRandomTest, ReadsEachPartitionWithoutGapOrDouble) {
  SeededRandom seeds(TestSeed());
  int64_t taken = 0;
  for (int i = 0; i < 200; ++i) {
    const uint64_t seed = seeds.Next();
    Trial trial(seed);
    trial.Play();
    ASSERT_EQ(trial.fault(), "") << "run " << i << " of seed " << seed;
    taken += trial.taken;
  }
  EXPECT_GT(taken, 100'000);
}

TEST(FetchCoreRandomTest, TheReaderSeesFaults) {
  const auto record = [](int64_t offset, const std::string& value) {
    ConsumedRecord consumed = {.partition = {"t", 0}, .offset = offset};
    consumed.record.value = value;
    return consumed;
  };
  Reader reader;
  EXPECT_EQ(reader.OnRecord(record(0, "v0")), "");
  EXPECT_EQ(reader.OnRecord(record(0, "v0")), "expected 1, found 0");
  EXPECT_EQ(reader.OnRecord(record(2, "v2")), "expected 1, found 2");
  EXPECT_EQ(reader.OnRecord(record(1, "v7")), "another record");
}

std::shared_ptr<const ClusterImage> OnePartition() {
  ClusterImage image;
  image.brokers[1] = {.id = 1, .address = "b1:1"};
  image.topics["t"].partitions = {{.replicas = {1}, .leader = 1, .isr = {1}}};
  return std::make_shared<const ClusterImage>(image);
}

TEST(FetchCoreTest, ADamagedBatchIsToldAndTriedAgain) {
  FetchCore core({.min_backoff_ms = 5, .max_backoff_ms = 5}, 1);
  core.Assign({{{"t", 0}, 0}});
  core.OnImage(OnePartition(), 0);
  absl::StatusOr<std::string> batch = EncodeBatch({}, {{.value = "v0"}});
  std::string damaged = *batch;
  damaged.back() ^= 1;
  FetchOutput output = core.TakeOutput(0);
  ASSERT_EQ(output.calls.size(), 1u);
  core.OnFetched(output.calls[0].id, absl::OkStatus(), {{.batches = damaged}},
                 1);
  EXPECT_TRUE(Is(core.error(), ErrorKind::kDamagedBatch)) << core.error();
  output = core.TakeOutput(6);  // after the longest back-off
  ASSERT_EQ(output.calls.size(), 1u);
  EXPECT_EQ(output.calls[0].partitions[0].offset, 0);
  core.OnFetched(output.calls[0].id, absl::OkStatus(), {{.batches = *batch}},
                 101);
  EXPECT_TRUE(core.error().ok());
  EXPECT_EQ(core.TakeRecords(10).size(), 1u);
}

// Retention has overtaken a consumer that is busy with what it has.
TEST(FetchCoreTest, AMissingOffsetIsNotAskedForWithoutPause) {
  FetchCore core({.min_backoff_ms = 5, .max_backoff_ms = 5}, 1);
  core.Assign({{{"t", 0}, 0}});
  core.OnImage(OnePartition(), 0);
  FetchOutput output = core.TakeOutput(0);
  ASSERT_EQ(output.calls.size(), 1u);
  core.OnFetched(output.calls[0].id, absl::OkStatus(),
                 {{.batches = *EncodeBatch({}, {{.value = "v0"}})}}, 1);
  const std::vector<FetchAnswer> missing = {
      {.status = BrokerError(ErrorKind::kOffsetOutOfRange, ""),
       .log_start_offset = 7}};
  output = core.TakeOutput(1);
  ASSERT_EQ(output.calls.size(), 1u);
  core.OnFetched(output.calls[0].id, absl::OkStatus(), missing, 2);
  EXPECT_TRUE(core.TakeOutput(2).calls.empty());
  EXPECT_EQ(core.TakeRecords(10).size(), 1u);
  EXPECT_TRUE(core.error().ok()) << core.error();
  output = core.TakeOutput(100);
  ASSERT_EQ(output.calls.size(), 1u);
  core.OnFetched(output.calls[0].id, absl::OkStatus(), missing, 3);
  EXPECT_TRUE(Is(core.error(), ErrorKind::kOffsetOutOfRange)) << core.error();
}

// A broker that was cut off from the ensemble and the others goes on as leader,
// for those consumers that still reach it.
class FormerLeaderTest : public testing::Test {
 protected:
  // Broker 1 leads in version 1, broker 2 in version 2.
  static std::shared_ptr<const ClusterImage> Image(uint64_t version) {
    ClusterImage image = *OnePartition();
    image.version = version;
    image.brokers[2] = {.id = 2, .address = "b2:1"};
    image.topics["t"].partitions[0].leader = static_cast<BrokerId>(version);
    return std::make_shared<const ClusterImage>(image);
  }

  // Asks until it has had to ask for metadata twice; the former leader answers
  // all fetches so. The first time that leader is asked, too.
  void AskWhoLeads(const FetchAnswer& answer) {
    int asked = 0;
    while (asked < 2 && now_ms_ < 600'000) {
      const FetchOutput output = core_.TakeOutput(now_ms_);
      if (output.refresh_metadata) {
        core_.OnImage(Image(static_cast<uint64_t>(++asked)), now_ms_);
      }
      now_ms_ += 500;
      for (const FetchCall& call : output.calls) {
        ASSERT_EQ(call.address, "b1:1");
        core_.OnFetched(call.id, absl::OkStatus(), {answer}, now_ms_);
      }
    }
    ASSERT_EQ(asked, 2) << "nobody was asked who leads";
  }

  FetchCore core_{{}, 1};
  int64_t now_ms_ = 0;
};

TEST_F(FormerLeaderTest, IsLeftThoughAllGoesWell) {
  core_.Assign({{{"t", 0}, 5}});
  core_.OnImage(Image(1), 0);
  AskWhoLeads({.high_watermark = 5});
  const FetchOutput output = core_.TakeOutput(now_ms_ += 1'000);
  ASSERT_EQ(output.calls.size(), 1u);
  EXPECT_EQ(output.calls[0].address, "b2:1");
}

TEST_F(FormerLeaderTest, IsLeftWithinSecondsEvenIfItIsSilent) {
  core_.Assign({{{"t", 0}, 5}});
  core_.OnImage(Image(1), 0);
  ASSERT_EQ(core_.TakeOutput(0).calls.size(), 1u);
  ASSERT_TRUE(core_.TakeOutput(3'000).refresh_metadata);
  core_.OnImage(Image(2), 3'000);
  const FetchOutput output = core_.TakeOutput(3'000);
  ASSERT_EQ(output.calls.size(), 1u);
  EXPECT_EQ(output.calls[0].address, "b2:1");
}

TEST_F(FormerLeaderTest, IsNotBelievedThatRecordsWereLost) {
  const std::map<std::string, uint64_t> topic_ids = {{"t", 0}};
  core_.Assign({{{"t", 0}, 9}}, &topic_ids);
  core_.OnImage(Image(1), 0);
  const FetchAnswer missing = {
      .status = BrokerError(ErrorKind::kOffsetOutOfRange, ""),
      .high_watermark = 5};
  AskWhoLeads(missing);
  EXPECT_TRUE(core_.error().ok()) << core_.error();
  FetchOutput output = core_.TakeOutput(now_ms_ += 1'000);
  ASSERT_EQ(output.calls.size(), 1u);
  EXPECT_EQ(output.calls[0].address, "b2:1");
  EXPECT_EQ(output.calls[0].partitions[0].offset, 9);
  const auto say_so_again = [&] {
    for (const FetchCall& call : output.calls) {
      core_.OnFetched(call.id, absl::OkStatus(), {missing}, now_ms_);
    }
    output = core_.TakeOutput(now_ms_ += 1'000);
  };
  // Nor as long as nobody tells who leads.
  for (int i = 0; i < 20; ++i) say_so_again();
  EXPECT_TRUE(core_.error().ok()) << core_.error();
  // If the present one says so again and again, they were.
  for (int i = 0; i < 20 && core_.error().ok(); ++i) {
    core_.OnImage(Image(2), now_ms_);
    say_so_again();
  }
  EXPECT_TRUE(Is(core_.error(), ErrorKind::kOffsetOutOfRange)) << core_.error();
}

// A lagging leader cannot vouch for an offset, and a former one has an older
// epoch than the records that were read.
TEST(FetchCoreTest, AnOffsetGetsOnlyAnEpochThatCoversIt) {
  FetchCore core({}, 1);
  core.Assign({{{"t", 0}, 5}});
  core.OnImage(OnePartition(), 0);
  const auto epoch_after = [&](int64_t high_watermark, int32_t leader_epoch) {
    core.OnFetched(
        core.TakeOutput(0).calls.at(0).id, absl::OkStatus(),
        {{.high_watermark = high_watermark, .leader_epoch = leader_epoch}}, 0);
    return core.ReadInEpoch({"t", 0}, 5);
  };
  EXPECT_EQ(epoch_after(4, 2), -1);
  EXPECT_EQ(epoch_after(5, 7), 7);
  EXPECT_EQ(epoch_after(5, 3), 7);
  ASSERT_TRUE(core.Seek({"t", 0}, 2));
  EXPECT_EQ(core.TakeOutput(0).calls.at(0).partitions.at(0).read_in_epoch, 7);
  ASSERT_TRUE(core.Seek({"t", 0}, 9));
  EXPECT_EQ(core.ReadInEpoch({"t", 0}, 9), -1);
}

TEST(FetchCoreTest, APartitionKeepsItsShareOfTheTotalAndFetchesTheRestLater) {
  const Record record = {.value = std::string(100, 'v')};
  FetchCore core({.max_total_bytes = 10 * EncodedSize(record)}, 1);
  core.Assign({{{"t", 0}, 0}});
  core.OnImage(OnePartition(), 0);
  const FetchAnswer answer = {
      .batches = *EncodeBatch({}, std::vector<Record>(100, record))};
  core.OnFetched(core.TakeOutput(0).calls.at(0).id, absl::OkStatus(), {answer},
                 0);
  EXPECT_EQ(core.TakeRecords(5).size(), 5u);
  EXPECT_TRUE(core.TakeOutput(0).calls.empty());
  EXPECT_EQ(core.TakeRecords(100).size(), 6u);
  EXPECT_EQ(core.TakeOutput(0).calls.at(0).partitions.at(0).offset, 11);
}

void AssignPartitions(int32_t count, FetchCore& core) {
  ClusterImage image = *OnePartition();
  std::vector<PartitionState>& states = image.topics["t"].partitions;
  states.resize(count, PartitionState(states[0]));
  std::map<TopicPartition, std::optional<int64_t>> starts;
  for (int32_t i = 0; i < count; ++i) starts[{"t", i}] = 0;
  core.Assign(starts);
  core.OnImage(std::make_shared<const ClusterImage>(image), 0);
}

TEST(FetchCoreTest, ABusyPartitionUsesTheReserveButStarvesNoLaterOne) {
  constexpr int32_t kCount = 50;
  constexpr size_t kBatchRecords = 150;
  const Record record = {.value = std::string(100, 'v')};
  FetchCore core({.max_total_bytes = 1'000 * EncodedSize(record)}, 1);
  AssignPartitions(kCount, core);
  // A backlog arrives in one partition after another, and nothing is taken.
  for (int32_t i = 0; i < kCount - 5; ++i) {
    const FetchOutput output = core.TakeOutput(0);
    ASSERT_EQ(output.calls.size(), 1u) << "partition " << i << " starves";
    std::vector<FetchAnswer> answers(output.calls[0].partitions.size());
    answers[0].batches =
        *EncodeBatch({}, std::vector<Record>(kBatchRecords, record));
    core.OnFetched(output.calls[0].id, absl::OkStatus(), answers, 0);
  }
  core.TakeRecords(2'000);
  const FetchOutput next = core.TakeOutput(0);
  EXPECT_EQ(
      std::ranges::count(next.calls.at(0).partitions, int64_t{kBatchRecords},
                         &FetchCall::Wanted::offset),
      1);
}

TEST(FetchCoreTest, WithLargeRecordsEveryPartitionGetsItsTurns) {
  constexpr int32_t kCount = 20;
  const Record record = {.value = std::string(100, 'v')};
  FetchCore core({.max_total_bytes = 4 * EncodedSize(record)}, 1);
  AssignPartitions(kCount, core);
  // The broker has room for one batch, and begins one place further each time.
  size_t rotation = 0;
  std::vector<int> turns(kCount);
  for (int job = 0; job < 100 * kCount; ++job) {
    for (FetchOutput output = core.TakeOutput(0); !output.calls.empty();
         output = core.TakeOutput(0)) {
      const FetchCall& call = output.calls[0];
      std::vector<FetchAnswer> answers(call.partitions.size());
      const size_t at = rotation++ % answers.size();
      answers[at].batches = *EncodeBatch({}, {record});
      StampBatch(&answers[at].batches, call.partitions[at].offset, 1);
      core.OnFetched(call.id, absl::OkStatus(), answers, 0);
    }
    ++turns[core.TakeRecords(1).at(0).partition.partition];
  }
  EXPECT_GT(std::ranges::min(turns), 25);
}

TEST(FetchCoreTest, ARecordThatExceedsTheTotalStopsAllFetchesUntilItIsTaken) {
  FetchCore core({.max_total_bytes = 100}, 1);
  core.Assign({{{"t", 0}, 0}, {{"t", 1}, 0}});
  ClusterImage image = *OnePartition();
  std::vector<PartitionState>& states = image.topics["t"].partitions;
  states.push_back(PartitionState(states[0]));
  core.OnImage(std::make_shared<const ClusterImage>(image), 0);
  const FetchAnswer large = {
      .batches = *EncodeBatch({}, {{.value = std::string(200, 'v')}})};
  core.OnFetched(core.TakeOutput(0).calls.at(0).id, absl::OkStatus(),
                 {large, FetchAnswer()}, 0);
  EXPECT_TRUE(core.TakeOutput(0).calls.empty());
  EXPECT_EQ(core.TakeRecords(1).size(), 1u);
  EXPECT_EQ(core.TakeOutput(0).calls.at(0).partitions.size(), 2u);
}

TEST(FetchCoreTest, AFullPartitionDoesNotWaitForAnIdleOne) {
  FetchCore core({.wait_ms = 500, .max_buffered_bytes = 1}, 1);
  core.Assign({{{"t", 0}, 0}, {{"t", 1}, 0}});
  ClusterImage image = *OnePartition();
  std::vector<PartitionState>& states = image.topics["t"].partitions;
  states.push_back(PartitionState(states[0]));
  core.OnImage(std::make_shared<const ClusterImage>(image), 0);
  // One call, of so many partitions; returns how long it may wait.
  uint64_t call = 0;
  const auto fetch = [&](int64_t now_ms, size_t partitions) {
    const FetchOutput output = core.TakeOutput(now_ms);
    EXPECT_EQ(output.calls.size(), 1u);
    EXPECT_EQ(output.calls.at(0).partitions.size(), partitions);
    call = output.calls.at(0).id;
    return output.calls.at(0).wait_ms;
  };
  EXPECT_EQ(fetch(0, 2), 500);
  const FetchAnswer idle;
  const FetchAnswer busy = {.batches = *EncodeBatch({}, {{.value = "v0"}})};
  core.OnFetched(call, absl::OkStatus(), {busy, idle}, 1);
  EXPECT_EQ(fetch(1, 1), 10);
  core.OnFetched(call, absl::OkStatus(), {idle}, 11);
  // Whoever takes nothing for long does not ask without pause.
  EXPECT_EQ(fetch(60'000, 1), 500);
  core.OnFetched(call, absl::OkStatus(), {idle}, 60'500);
  EXPECT_EQ(core.TakeRecords(10).size(), 1u);
  EXPECT_EQ(fetch(60'500, 2), 500);
}

// One question is asked after the other, and the first would find no answer.
TEST(FetchCoreTest, APartitionWithoutLeaderHoldsUpNoOther) {
  FetchCore core({.min_backoff_ms = 5, .max_backoff_ms = 5}, 1);
  core.Assign({{{"t", 0}, std::nullopt}, {{"t", 1}, std::nullopt}});
  ClusterImage image = *OnePartition();
  std::vector<PartitionState>& states = image.topics["t"].partitions;
  states.insert(states.begin(), {.replicas = {2}, .isr = {2}});
  core.OnImage(std::make_shared<const ClusterImage>(image), 0);
  FetchOutput output = core.TakeOutput(0);
  ASSERT_EQ(output.questions.size(), 1u);
  EXPECT_EQ(output.questions[0].partition.partition, 1);
  states[0].leader = 1;
  core.OnImage(std::make_shared<const ClusterImage>(image), 10);
  output = core.TakeOutput(10);
  ASSERT_EQ(output.questions.size(), 1u);
  EXPECT_EQ(output.questions[0].partition.partition, 0);
}

// The end of the former topic is no place in the new one.
TEST(FetchCoreTest, AnOffsetIsOfTheTopicThatWasAskedForIt) {
  FetchCore core({.reset = OffsetReset::kLatest}, 1);
  core.Assign({{{"t", 0}, std::nullopt}});
  ClusterImage image = *OnePartition();
  image.topics["t"].topic_id = 7;
  core.OnImage(std::make_shared<const ClusterImage>(image), 0);
  const FetchOutput output = core.TakeOutput(0);
  ASSERT_EQ(output.questions.size(), 1u);
  EXPECT_EQ(output.questions[0].topic_id, 7u);
  core.OnOffset(output.questions[0], int64_t{5}, 1);
  image.topics["t"].topic_id = 8;
  core.OnImage(std::make_shared<const ClusterImage>(image), 2);
  for (int64_t now_ms = 2; core.error().ok() && now_ms < 60'000;
       now_ms = core.NextTick()) {
    EXPECT_TRUE(core.TakeOutput(now_ms).calls.empty());
  }
  EXPECT_TRUE(Is(core.error(), ErrorKind::kNoTopic)) << core.error();
}

}  // namespace
}  // namespace quorate::broker
