// ProducerCore against brokers that fail in every way that a network and a
// cluster have, in many small runs from seeds.

#include <algorithm>
#include <cstdint>
#include <functional>
#include <limits>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/client/delivery.h"
#include "broker/client/producer_core.h"
#include "broker/client/testing/model_cluster.h"
#include "broker/client/testing/producer_history.h"
#include "broker/error/broker_error.h"
#include "broker/image/cluster_image.h"
#include "broker/image/rules.h"
#include "broker/record/gap.h"
#include "broker/record/record_batch.h"
#include "coord/base/seeded_random.h"
#include "gtest/gtest.h"
#include "tests/support/test_seed.h"

namespace quorate::broker {
namespace {

constexpr int kPartitions = 3;
constexpr int kBrokers = 3;
constexpr int64_t kEnd = 8'000;      // faults until then
constexpr int64_t kCallEndMs = 250;  // a call ends so long after its time-out

struct Weather {
  uint64_t lose_request = 0;  // in a million
  uint64_t lose_reply = 0;
  uint64_t refuse = 0;         // with an error that is worth a retry
  uint64_t change_leader = 0;  // at each step
  uint64_t fall_behind = 0;
  uint64_t make_again = 0;
  uint64_t hold = 0;  // a request until long after it was given up
  int64_t max_delay_ms = 0;
  int64_t delivery_timeout_ms = 0;
};

class Trial {
 public:
  explicit Trial(uint64_t seed)
      : random_(seed),
        weather_(Draw()),
        cluster_(kBrokers, kPartitions, random_.Next()),
        core_seed_(random_.Next()),
        core_(Limits(), "0123456789abcdef0123456789abcdef", true, core_seed_,
              0) {}

  ProducerHistory Play() {
    // When all had ended after the faults; then something must be delivered.
    int64_t before = -1;
    while (core_.unsettled() > 0 || before < 0 || acknowledged == before) {
      if (now_ < kEnd) {
        Disturb();
        SendSome();
      } else {
        Calm();
        if (core_.unsettled() == 0) {
          if (before < 0) before = acknowledged;
          SendSome();
        }
      }
      Pump();
      const int64_t step = now_ < kEnd ? random_.Between(1, 10) : 1'000;
      now_ = std::min(now_ + step, std::max(now_ + 1, NextEvent()));
      if (now_ > kEnd + 600'000) break;  // the history tells what is missing
    }
    EXPECT_GT(acknowledged, before);
    history_.logs = cluster_.Logs();
    history_.former = cluster_.former();
    EXPECT_EQ(core_.buffered_bytes(), 0u);
    return std::move(history_);
  }

  int64_t acknowledged = 0;
  int64_t retried = 0;
  int64_t duplicates = 0;
  int64_t dead = 0;

 private:
  Weather Draw() {
    const auto upto = [this](uint64_t most) {
      return random_.Chance(500'000) ? random_.Below(most) : 0;
    };
    return {.lose_request = upto(200'000),
            .lose_reply = upto(200'000),
            .refuse = upto(200'000),
            .change_leader = upto(20'000),
            .fall_behind = upto(20'000),
            .make_again = upto(5'000),
            .hold = upto(200'000),
            .max_delay_ms = random_.Between(0, 300),
            .delivery_timeout_ms = random_.Between(100, 5'000)};
  }

  ProducerLimits Limits() {
    return {.delivery_timeout_ms = weather_.delivery_timeout_ms,
            .request_timeout_ms = random_.Between(50, 1'000),
            .linger_ms = random_.Between(0, 20),
            .batch_bytes = static_cast<size_t>(random_.Between(100, 2'000)),
            .max_in_flight = static_cast<int>(random_.Between(1, 5)),
            .max_buffered_bytes = 1 << 20,
            .min_backoff_ms = 5,
            .max_backoff_ms = 200,
            .breaker = {.max_letters = 0}};
  }

  void At(int64_t delay_ms, std::function<void()> happens) {
    events_.emplace(now_ + delay_ms, std::move(happens));
  }
  int64_t NextEvent() const {
    const int64_t event = events_.empty() ? std::numeric_limits<int64_t>::max()
                                          : events_.begin()->first;
    return std::min(event, core_.NextTick());
  }

  void Disturb() {
    if (random_.Chance(weather_.make_again)) cluster_.MakeTopicAgain();
    for (int p = 0; p < kPartitions; ++p) {
      if (random_.Chance(weather_.change_leader)) {
        const auto leader = static_cast<BrokerId>(random_.Between(0, kBrokers));
        cluster_.ChangeLeader(p, leader == 0 ? kNoBroker : leader);
      }
      if (random_.Chance(weather_.fall_behind)) {
        cluster_.SetInSync(p, !cluster_.in_sync(p));
      }
    }
  }
  void Calm() {
    weather_ = {};
    for (int p = 0; p < kPartitions; ++p) {
      cluster_.ChangeLeader(p, 1);
      cluster_.SetInSync(p, true);
    }
  }

  void SendSome() {
    for (int64_t i = random_.Between(-2, 3); i > 0; --i) {
      Message message = {.topic = "t"};
      const std::string value = "m" + std::to_string(++last_value_);
      std::string key;
      if (random_.Chance(700'000)) {
        key = "k" + std::to_string(random_.Below(6));
        message.record.key = key;
      }
      message.record.value = value;
      if (random_.Chance(100'000)) {
        message.partition = static_cast<int32_t>(random_.Below(kPartitions));
        // Keys of its own: another partition is another order.
        key = "p" + std::to_string(*message.partition);
        message.record.key = key;
      }
      const absl::StatusOr<uint64_t> ticket =
          core_.Send(std::move(message), now_, 1'000'000 + now_);
      if (ticket.ok()) history_.sent[*ticket] = {.key = key, .value = value};
    }
  }

  void Pump() {
    for (;;) {
      while (!events_.empty() && events_.begin()->first <= now_) {
        events_.extract(events_.begin()).mapped()();
      }
      ProducerOutput output = core_.TakeOutput(now_, 1'000'000 + now_);
      const bool idle = output.calls.empty() && output.burials.empty() &&
                        output.deliveries.empty() && !output.refresh_metadata &&
                        !output.init_producer;
      for (const ToldDelivery& told : output.deliveries) Tell(told);
      for (Burial& burial : output.burials) Bury(std::move(burial));
      for (ProduceCall& call : output.calls) Make(std::move(call));
      if (output.refresh_metadata) Refresh();
      if (output.init_producer) InitProducer();
      if (idle && (events_.empty() || events_.begin()->first > now_) &&
          core_.NextTick() > now_) {
        return;
      }
    }
  }

  void Tell(const ToldDelivery& told) {
    history_.told.emplace(told.ticket, told.delivery);
    if (told.delivery.outcome != DeliveryOutcome::kAcknowledged) {
      ++dead;
      return;
    }
    ++acknowledged;
    retried += told.delivery.failures > 0;
    duplicates += told.delivery.duplicate;
  }

  void Bury(Burial burial) {
    const uint64_t ticket = burial.ticket;
    history_.letters.push_back(std::move(burial.letter));
    At(random_.Between(0, 20),
       [this, ticket] { core_.OnBuried({ticket}, absl::OkStatus(), now_); });
  }

  void Refresh() {
    if (random_.Chance(weather_.lose_reply)) {
      At(random_.Between(0, 500), [this] {
        core_.OnMetadataFailed(absl::UnavailableError("nobody"), now_,
                               1'000'000 + now_);
      });
      return;
    }
    // What it sees may be old when it arrives.
    At(random_.Between(0, weather_.max_delay_ms), [this] {
      const auto image = cluster_.Image();
      At(random_.Between(0, weather_.max_delay_ms),
         [this, image] { core_.OnImage(image, now_); });
    });
  }

  void InitProducer() {
    At(random_.Between(0, weather_.max_delay_ms), [this] {
      if (random_.Chance(weather_.lose_reply)) {
        core_.OnProducerIdFailed(absl::UnavailableError("nobody"), now_,
                                 1'000'000 + now_);
      } else {
        core_.OnProducerId(++last_producer_, 0, now_);
      }
    });
  }

  void Make(ProduceCall call) {
    // However long it takes, the call ends in time, and is mostly ignored by
    // brokers from then on.
    const int64_t end_ms = now_ + call.timeout_ms + kCallEndMs;
    const auto fail = [this, id = call.id, end_ms] {
      At(end_ms - now_, [this, id] {
        core_.OnProduced(id, absl::DeadlineExceededError("no answer"), {}, now_,
                         1'000'000 + now_);
      });
    };
    if (random_.Chance(weather_.refuse)) {
      At(random_.Between(0, weather_.max_delay_ms), [this, id = call.id] {
        core_.OnProduced(id, BrokerError(ErrorKind::kOverloaded, "later"), {},
                         now_, 1'000'000 + now_);
      });
      return;
    }
    if (random_.Chance(weather_.lose_request)) return fail();
    const bool is_held = random_.Chance(weather_.hold);
    const bool lose_reply = is_held || random_.Chance(weather_.lose_reply);
    if (lose_reply) fail();
    const int64_t most_ms =
        is_held ? 3 * weather_.delivery_timeout_ms : weather_.max_delay_ms;
    At(random_.Between(0, most_ms), [this, call = std::move(call), is_held,
                                     lose_reply, end_ms] {
      if (now_ >= end_ms && !is_held) {
        if (!lose_reply) {
          core_.OnProduced(call.id, absl::DeadlineExceededError("late"), {},
                           now_, 1'000'000 + now_);
        }
        return;
      }
      std::vector<ProduceAnswer> answers;
      for (const ProduceCall::Batch& batch : call.batches) {
        answers.push_back(cluster_.Take(call.address, batch));
      }
      if (lose_reply) return;
      const int64_t delay =
          std::min(random_.Between(0, weather_.max_delay_ms), end_ms - now_);
      At(delay, [this, id = call.id, answers] {
        core_.OnProduced(id, absl::OkStatus(), answers, now_, 1'000'000 + now_);
      });
    });
  }

  SeededRandom random_;
  Weather weather_;
  ModelCluster cluster_;
  const uint64_t core_seed_;
  ProducerCore core_;
  ProducerHistory history_;
  // By time; events with the same time stay in order of insertion.
  std::multimap<int64_t, std::function<void()>> events_;
  uint64_t last_producer_ = 0;
  int last_value_ = 0;
  int64_t now_ = 0;
};

TEST(ProducerCoreRandomTest, NothingIsLostOrDoubledAndKeysKeepTheirOrder) {
  SeededRandom seeds(TestSeed());
  int64_t acknowledged = 0;
  int64_t retried = 0;
  int64_t duplicates = 0;
  int64_t dead = 0;
  for (int i = 0; i < 150; ++i) {
    const uint64_t seed = seeds.Next();
    Trial run(seed);
    const ProducerHistory history = run.Play();
    ASSERT_EQ(FindFault(history), "") << "run " << i << " of seed " << seed;
    acknowledged += run.acknowledged;
    retried += run.retried;
    duplicates += run.duplicates;
    dead += run.dead;
  }
  // The weather was bad enough, and not too bad.
  EXPECT_GT(acknowledged, 20'000);
  EXPECT_GT(retried, 500);
  EXPECT_GT(duplicates, 100);
  EXPECT_GT(dead, 100);
  RecordProperty("acknowledged", std::to_string(acknowledged));
  RecordProperty("retried", std::to_string(retried));
  RecordProperty("dead", std::to_string(dead));
}

// --- The checks can fail -----------------------------------------------------

class FindFaultTest : public testing::Test {
 protected:
  FindFaultTest() {
    for (uint64_t i = 0; i < 3; ++i) {
      const std::string id = "id" + std::to_string(i);
      const std::string value = "m" + std::to_string(i);
      history_.sent[i] = {.key = "k", .value = value};
      Delivery delivery = {.outcome = DeliveryOutcome::kAcknowledged,
                           .message_id = id,
                           .topic = "t",
                           .partition = 0,
                           .offset = static_cast<int64_t>(i)};
      const Record record = {
          .key = "k", .value = value, .headers = {{"quorate-message-id", id}}};
      if (i == 2) {
        delivery.outcome = DeliveryOutcome::kDeadLettered;
        history_.letters.push_back(
            {.message_id = id, .topic = "t", .record = record, .cause = "x"});
      } else {
        history_.logs[0].push_back(record);
      }
      history_.told.emplace(i, delivery);
    }
  }
  ProducerHistory history_;
};

TEST_F(FindFaultTest, GoodHistory) { EXPECT_EQ(FindFault(history_), ""); }

TEST_F(FindFaultTest, Lost) {
  history_.logs[0].pop_back();
  EXPECT_EQ(FindFault(history_), "acknowledged and lost: m1");
}

TEST_F(FindFaultTest, WhatADeletedTopicHadIsNotLost) {
  history_.former.push_back(std::exchange(history_.logs, {}));
  EXPECT_EQ(FindFault(history_), "");
  TopicLogs& former = history_.former[0];
  former[1].push_back(former[0][0]);
  EXPECT_EQ(FindFault(history_), "twice in the logs: m0");
}

TEST_F(FindFaultTest, Twice) {
  history_.logs[1].push_back(history_.logs[0][0]);
  EXPECT_EQ(FindFault(history_), "twice in the logs: m0");
}

TEST_F(FindFaultTest, OutOfOrder) {
  std::swap(history_.logs[0][0], history_.logs[0][1]);
  history_.told.clear();
  for (uint64_t i = 0; i < 3; ++i) {
    history_.told.emplace(
        i, Delivery{.outcome = i == 2 ? DeliveryOutcome::kDeadLettered
                                      : DeliveryOutcome::kAcknowledged,
                    .message_id = "id" + std::to_string(i),
                    .partition = 0,
                    .offset = i == 0 ? 1 : 0});
  }
  EXPECT_EQ(FindFault(history_), "out of order: m0 of key k");
}

TEST_F(FindFaultTest, NeverEnded) {
  history_.told.erase(1);
  EXPECT_EQ(FindFault(history_), "has ended 0 times: m1");
}

TEST_F(FindFaultTest, NotAmongTheDead) {
  history_.letters.clear();
  EXPECT_EQ(FindFault(history_), "neither acknowledged nor a dead letter: m2");
}

TEST_F(FindFaultTest, TwoDeadLetters) {
  history_.letters.push_back(history_.letters[0]);
  EXPECT_EQ(FindFault(history_), "two dead letters: id2");
}

// --- Step by step ------------------------------------------------------------

ClusterImage ImageOf(size_t partitions,
                     const std::vector<std::string>& topics) {
  ClusterImage image;
  image.brokers[1] = {.id = 1, .address = "b1:1"};
  const PartitionState state = {.replicas = {1}, .leader = 1, .isr = {1}};
  for (const std::string& name : topics) {
    TopicState& topic = image.topics[name];
    topic.config.max_batch_bytes = 1 << 20;
    topic.partitions.assign(partitions, state);
  }
  return image;
}

// Messages without a key. The leader of partition 0 is alone, and takes none.
class ProducerCoreTest : public testing::Test {
 protected:
  void Begin(size_t partitions,
             const std::vector<std::string>& topics = {"t"}) {
    core_.OnImage(
        std::make_shared<const ClusterImage>(ImageOf(partitions, topics)), 0);
  }

  void Step(bool send) {
    now_ms_ += 10;
    if (send) {
      ASSERT_TRUE(core_.Send({.topic = "t"}, now_ms_, now_ms_).ok());
    }
    const ProducerOutput output = core_.TakeOutput(now_ms_, now_ms_);
    for (const ToldDelivery& told : output.deliveries) {
      if (told.delivery.outcome == DeliveryOutcome::kAcknowledged) {
        ++acknowledged_;
      } else {
        ++failed_;
        shortest_ms_ = std::min(shortest_ms_, told.delivery.elapsed_ms);
      }
    }
    if (output.init_producer) core_.OnProducerId(++last_id_, 0, now_ms_);
    for (const ProduceCall& call : output.calls) Answer(call);
  }

  void Answer(const ProduceCall& call) {
    std::vector<ProduceAnswer> answers;
    for (const ProduceCall::Batch& batch : call.batches) {
      ProduceAnswer& answer = answers.emplace_back();
      if (batch.partition.partition == 0) {
        answer.status = BrokerError(ErrorKind::kNotEnoughReplicas, "alone");
      }
    }
    core_.OnProduced(call.id, absl::OkStatus(), answers, now_ms_, now_ms_);
  }

  // Acknowledges calls at once until there are no more, and returns them.
  std::vector<ProduceCall> AcknowledgeAll() {
    std::vector<ProduceCall> all;
    for (;;) {
      const ProducerOutput output = core_.TakeOutput(0, 0);
      if (output.init_producer) core_.OnProducerId(++last_id_, 0, 0);
      if (output.calls.empty() && !output.init_producer) return all;
      for (const ProduceCall& call : output.calls) {
        core_.OnProduced(call.id, absl::OkStatus(),
                         std::vector<ProduceAnswer>(call.batches.size()), 0, 0);
        all.push_back(call);
      }
    }
  }

  ProducerCore core_{{.delivery_timeout_ms = 1'000,
                      .linger_ms = 0,
                      .min_backoff_ms = 5,
                      .max_backoff_ms = 5},
                     "0123456789abcdef0123456789abcdef",
                     /*dead_letters=*/false,
                     /*seed=*/1,
                     /*now_ms=*/0};
  int64_t now_ms_ = 0;
  uint64_t last_id_ = 0;
  int acknowledged_ = 0;
  int failed_ = 0;
  int64_t shortest_ms_ = 1'000;  // from Send() until one was given up
};

TEST_F(ProducerCoreTest, NoMessageIsGivenUpWithMuchOlderOnes) {
  Begin(1);
  for (int i = 0; i < 200; ++i) Step(/*send=*/true);
  for (int i = 0; i < 200; ++i) Step(/*send=*/false);
  EXPECT_EQ(failed_, 200);
  EXPECT_GE(shortest_ms_, 950);
}

TEST_F(ProducerCoreTest, APartitionThatFailsDoesNotKeepWhatHasNoKey) {
  Begin(2);
  for (int i = 0; i < 50; ++i) Step(/*send=*/true);
  EXPECT_GE(acknowledged_, 5);
}

TEST_F(ProducerCoreTest, BatchesThatOverflowRotate) {
  Begin(3);
  core_.OnProducerId(1, 0, 0);
  // Two of these fit into a batch.
  for (int i = 0; i < 6; ++i) {
    Message message = {.topic = "t",
                       .record = {.value = std::string(100'000, 'v')}};
    ASSERT_TRUE(core_.Send(std::move(message), 0, 0).ok());
  }
  std::multiset<int32_t> used;
  for (const ProduceCall& call : AcknowledgeAll()) {
    for (const auto& batch : call.batches)
      used.insert(batch.partition.partition);
  }
  EXPECT_EQ(used, std::multiset<int32_t>({0, 1, 2}));
}

TEST_F(ProducerCoreTest, ALeaderThatTimesOutMayHaveBeenReplaced) {
  Begin(1);
  core_.OnProducerId(1, 0, 0);
  ASSERT_TRUE(core_.Send({.topic = "t"}, 0, 0).ok());
  const ProducerOutput output = core_.TakeOutput(0, 0);
  ASSERT_EQ(output.calls.size(), 1u);
  core_.OnProduced(output.calls[0].id,
                   BrokerError(ErrorKind::kRequestTimedOut, ""), {}, 100, 100);
  EXPECT_TRUE(core_.TakeOutput(100, 100).refresh_metadata);
}

// Whoever waits for the answer would wait until something else happens.
TEST_F(ProducerCoreTest, WhatIsRefusedIsToldAtOnce) {
  Begin(1);
  Step(/*send=*/false);
  ASSERT_GT(core_.NextTick(), now_ms_);
  ASSERT_TRUE(core_.Send({.topic = "t", .partition = 7}, now_ms_, 0).ok());
  EXPECT_LE(core_.NextTick(), now_ms_);
  EXPECT_EQ(core_.TakeOutput(now_ms_, 0).deliveries.size(), 1u);
}

// Packets of the second one that come late must not make another one of it.
TEST(ProducerCoreGapTest, WhatFollowsABatchThatWasGivenUpStaysTheSame) {
  ProducerCore core({.delivery_timeout_ms = 1'000, .linger_ms = 0},
                    "0123456789abcdef0123456789abcdef", /*dead_letters=*/false,
                    /*seed=*/1, /*now_ms=*/0);
  core.OnImage(std::make_shared<const ClusterImage>(ImageOf(1, {"t"})), 0);
  core.OnProducerId(7, 0, 0);
  std::vector<ProduceCall> calls;
  for (const int64_t now_ms : {0, 900}) {
    ASSERT_TRUE(core.Send({.topic = "t"}, now_ms, 0).ok());
    for (ProduceCall& call : core.TakeOutput(now_ms, 0).calls) {
      calls.push_back(std::move(call));
    }
  }
  ASSERT_EQ(calls.size(), 2u);
  // The first one's time is over.
  ASSERT_EQ(core.TakeOutput(1'500, 0).deliveries.size(), 1u);
  core.OnProduced(calls[1].id, absl::OkStatus(),
                  {{.status = BrokerError(ErrorKind::kOutOfOrderSequence, "")}},
                  1'500, 0);
  const ProducerOutput output = core.TakeOutput(1'500, 0);
  ASSERT_EQ(output.calls.size(), 1u);
  const auto first = PeekBatchHeader(*calls[1].batches[0].bytes);
  const auto second = PeekBatchHeader(*output.calls[0].batches[0].bytes);
  EXPECT_EQ(second->checksum, first->checksum);
  EXPECT_FALSE(MayFollowGap(*first));
  EXPECT_TRUE(MayFollowGap(*second));
  // A leader that refuses it even so takes it only under a new producer id.
  EXPECT_FALSE(output.init_producer);
  core.OnProduced(output.calls[0].id, absl::OkStatus(),
                  {{.status = BrokerError(ErrorKind::kOutOfOrderSequence, "")}},
                  1'500, 0);
  EXPECT_TRUE(core.TakeOutput(1'500, 0).init_producer);
}

TEST(ProducerCoreStartTest, ProducersOfOneMessageUseAllPartitions) {
  const auto image = std::make_shared<const ClusterImage>(ImageOf(3, {"t"}));
  std::set<int32_t> used;
  for (uint64_t seed = 1; seed <= 100; ++seed) {
    ProducerCore core({.linger_ms = 0}, "0123456789abcdef0123456789abcdef",
                      /*dead_letters=*/false, seed, /*now_ms=*/0);
    core.OnImage(image, 0);
    ASSERT_TRUE(core.Send({.topic = "t"}, 0, 0).ok());
    ASSERT_TRUE(core.TakeOutput(0, 0).init_producer);
    core.OnProducerId(1, 0, 0);
    const ProducerOutput output = core.TakeOutput(0, 0);
    ASSERT_EQ(output.calls.size(), 1u);
    used.insert(output.calls[0].batches.at(0).partition.partition);
  }
  EXPECT_EQ(used.size(), 3u);
}

TEST_F(ProducerCoreTest, NoCallHasMoreBatchesThanBrokersTake) {
  const std::vector<std::string> topics = {"a", "b", "c", "d", "e", "f",
                                           "g", "h", "i", "j", "k"};
  Begin(1'000, topics);
  // This opens the link's window.
  const Record large = {.value = std::string(900'000, 'v')};
  ASSERT_TRUE(core_.Send({.topic = "a", .record = large}, 0, 0).ok());
  AcknowledgeAll();
  for (const std::string& topic : topics) {
    for (int32_t p = 0; p < 1'000; ++p) {
      ASSERT_TRUE(core_.Send({.topic = topic, .partition = p}, 0, 0).ok());
    }
  }
  const ProducerOutput output = core_.TakeOutput(0, 0);
  size_t batches = 0;
  for (const ProduceCall& call : output.calls) {
    EXPECT_LE(call.batches.size(), kMaxPartitions);
    batches += call.batches.size();
  }
  EXPECT_EQ(batches, 11'000u);
}

}  // namespace
}  // namespace quorate::broker
