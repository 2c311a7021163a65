// ProducerCore with a steady stream of messages, and a distant broker that is
// down for a while. All times are simulated.

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "broker/client/delivery.h"
#include "broker/client/producer_core.h"
#include "broker/client/testing/model_cluster.h"
#include "broker/client/testing/producer_history.h"
#include "gtest/gtest.h"

namespace quorate::broker {
namespace {

struct Outage {
  int64_t delivery_timeout_ms = 0;
  int64_t round_trip_ms = 0;
  int64_t length_ms = 0;
};

class SteadyProducer {
 public:
  static constexpr int64_t kOutageBeginMs = 1'000;
  static constexpr int64_t kMessageIntervalMs = 10;

  // Four messages fill a batch.
  explicit SteadyProducer(const Outage& outage)
      : outage_(outage),
        core_({.delivery_timeout_ms = outage.delivery_timeout_ms,
               .batch_bytes = 450,
               .breaker = {.max_letters = 0}},
              "0123456789abcdef0123456789abcdef", /*dead_letters=*/true,
              /*seed=*/1, /*now_ms=*/0) {}

  // Sends for three delivery timeouts after the outage, and awaits the rest.
  ProducerHistory Run() {
    const int64_t end_ms = outage_end_ms() + 3 * outage_.delivery_timeout_ms;
    core_.OnProducerId(1, 0, 0);
    for (; now_ms_ < end_ms || core_.unsettled() > 0; ++now_ms_) {
      while (!answers_.empty() && answers_.begin()->first <= now_ms_) {
        answers_.extract(answers_.begin()).mapped()();
      }
      if (now_ms_ < end_ms && now_ms_ % kMessageIntervalMs == 0) Send();
      if (now_ms_ >= core_.NextTick()) Handle(core_.TakeOutput(now_ms_, 0));
    }
    Handle(core_.TakeOutput(now_ms_, 0));
    history_.logs = cluster_.Logs();
    return std::move(history_);
  }

  int64_t outage_end_ms() const { return kOutageBeginMs + outage_.length_ms; }
  // These two describe the messages that were given up.
  int64_t last_failure_ms() const { return last_failure_ms_; }
  int64_t shortest_wait_ms() const { return shortest_wait_ms_; }

 private:
  void Send() {
    const std::string value = std::to_string(now_ms_);
    Message message = {.topic = "t", .record = {.key = "k", .value = value}};
    const uint64_t ticket = core_.Send(std::move(message), now_ms_, 0).value();
    history_.sent[ticket] = {.key = "k", .value = value};
  }

  void Handle(ProducerOutput output) {
    if (output.refresh_metadata) core_.OnImage(cluster_.Image(), now_ms_);
    for (const ProduceCall& call : output.calls) Call(call);
    for (Burial& burial : output.burials) {
      history_.letters.push_back(std::move(burial.letter));
      core_.OnBuried({burial.ticket}, absl::OkStatus(), now_ms_);
    }
    for (const auto& [ticket, delivery] : output.deliveries) {
      history_.told.emplace(ticket, delivery);
      if (delivery.outcome == DeliveryOutcome::kAcknowledged) continue;
      last_failure_ms_ = now_ms_;
      shortest_wait_ms_ = std::min(shortest_wait_ms_, delivery.elapsed_ms);
    }
  }

  void Call(const ProduceCall& call) {
    if (now_ms_ >= kOutageBeginMs && now_ms_ < outage_end_ms()) {
      return Answer(call, 0, absl::UnavailableError("connection refused"));
    }
    const ProduceAnswer answer = cluster_.Take(call.address, call.batches[0]);
    // The driver waits this much longer than the call's timeout.
    const int64_t wait_ms = call.timeout_ms + 250;
    if (outage_.round_trip_ms > wait_ms) {
      return Answer(call, wait_ms, absl::DeadlineExceededError("no answer"));
    }
    Answer(call, outage_.round_trip_ms, absl::OkStatus(), {answer});
  }

  void Answer(const ProduceCall& call, int64_t delay_ms,
              const absl::Status& status,
              const std::vector<ProduceAnswer>& answers = {}) {
    answers_.emplace(now_ms_ + delay_ms, [this, id = call.id, status, answers] {
      core_.OnProduced(id, status, answers, now_ms_, 0);
    });
  }

  const Outage outage_;
  ModelCluster cluster_{/*brokers=*/1, /*partitions=*/1, /*seed=*/1};
  ProducerCore core_;
  ProducerHistory history_;
  std::multimap<int64_t, std::function<void()>> answers_;  // by arrival time
  int64_t now_ms_ = 0;
  int64_t last_failure_ms_ = 0;
  int64_t shortest_wait_ms_ = INT64_MAX;
};

TEST(ProducerOutageTest, RecoversFromAnOutageBeyondTheDeliveryTimeout) {
  for (const Outage& outage :
       {Outage{5'000, 80, 8'000}, {10'000, 150, 12'000}}) {
    SCOPED_TRACE(outage.delivery_timeout_ms);
    SteadyProducer producer(outage);
    EXPECT_EQ(FindFault(producer.Run()), "");
    EXPECT_GT(producer.last_failure_ms(), 0);
    EXPECT_LT(producer.last_failure_ms(),
              producer.outage_end_ms() + outage.delivery_timeout_ms);
    EXPECT_GE(producer.shortest_wait_ms(),
              outage.delivery_timeout_ms * 19 / 20);
  }
}

// Immediate refusals do not show that a batch had too little time.
TEST(ProducerOutageTest, GivesUpNoBatchEarlyIfTheBrokerIsNear) {
  SteadyProducer producer({5'000, 1, 8'000});
  EXPECT_EQ(FindFault(producer.Run()), "");
  EXPECT_GT(producer.last_failure_ms(), 0);
  // A message can be this much younger than the first one of its batch.
  EXPECT_GE(producer.shortest_wait_ms(),
            5'000 - 3 * SteadyProducer::kMessageIntervalMs);
}

}  // namespace
}  // namespace quorate::broker
