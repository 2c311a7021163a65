// A timeout bounds the whole call, and every value is safe.

#include "broker/client/timeouts.h"

#include <chrono>
#include <cstdint>
#include <future>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "broker/client/admin.h"
#include "broker/client/client_options.h"
#include "broker/client/clock.h"
#include "broker/client/consumer.h"
#include "broker/client/delivery.h"
#include "broker/client/producer.h"
#include "broker/client/testing/fake_cluster.h"
#include "coord/base/status_macros.h"
#include "gtest/gtest.h"

namespace quorate::broker {
namespace {

static_assert(ClampedMs(INT64_MIN) == 0 && ClampedMs(500) == 500);

Message OneKilobyte() {
  return {.topic = "t", .record = {.value = std::string(1'000, 'v')}};
}

// Sends one message, and checks that `wait` lasts until it is acknowledged.
absl::Status SendAnd(absl::Status (Producer::*wait)(int64_t),
                     const ClientOptions& client, int64_t timeout_ms) {
  ASSIGN_OR_RETURN(const auto producer, Producer::Create({.client = client}));
  RETURN_IF_ERROR(producer->Send(OneKilobyte(), nullptr));
  RETURN_IF_ERROR((*producer.*wait)(timeout_ms));
  EXPECT_EQ(producer->stats().acknowledged, 1);
  return absl::OkStatus();
}

absl::Status Deliver(const ProducerOptions& options) {
  ASSIGN_OR_RETURN(const auto producer, Producer::Create(options));
  ASSIGN_OR_RETURN(const Delivery end, producer->SendAndWait(OneKilobyte()));
  return end.cause;
}

struct TimedCall {
  const char* name;
  absl::Status (*run)(const ClientOptions& client, int64_t timeout_ms);
};

constexpr TimedCall kTimedCalls[] = {
    {"Producer::Flush",
     [](const ClientOptions& client, int64_t ms) {
       return SendAnd(&Producer::Flush, client, ms);
     }},
    {"Producer::Close",
     [](const ClientOptions& client, int64_t ms) {
       return SendAnd(&Producer::Close, client, ms);
     }},
    {"delivery_timeout_ms",
     [](const ClientOptions& client, int64_t ms) {
       return Deliver({.client = client,
                       .limits = {.delivery_timeout_ms = ms,
                                  .unknown_topic_ms = ms,
                                  .metadata_max_age_ms = ms}});
     }},
    {"max_block_ms",
     [](const ClientOptions& client, int64_t ms) -> absl::Status {
       ASSIGN_OR_RETURN(
           const auto producer,
           Producer::Create({.client = client,
                             .limits = {.max_buffered_bytes = 2'000},
                             .max_block_ms = ms}));
       RETURN_IF_ERROR(producer->Send(OneKilobyte(), nullptr));
       return producer->Send(OneKilobyte(), nullptr);
     }},
    {"Consumer::Poll",
     [](const ClientOptions& client, int64_t ms) -> absl::Status {
       ASSIGN_OR_RETURN(const auto consumer,
                        Consumer::Create({.client = client}));
       RETURN_IF_ERROR(consumer->Assign({{{"t", 0}, 0}}));
       ASSIGN_OR_RETURN(const auto records, consumer->Poll(ms));
       return records.empty() ? absl::DeadlineExceededError("no records")
                              : absl::OkStatus();
     }},
    {"Admin::Metadata",
     [](const ClientOptions& client, int64_t ms) -> absl::Status {
       ASSIGN_OR_RETURN(const auto admin, Admin::Create(client, ms));
       return admin->Metadata().status();
     }},
    {"Admin::ListGroups",
     [](const ClientOptions& client, int64_t ms) -> absl::Status {
       ASSIGN_OR_RETURN(const auto admin, Admin::Create(client, ms));
       return admin->ListGroups().status();
     }},
    {"Admin::ListEnds",
     [](const ClientOptions& client, int64_t ms) -> absl::Status {
       ASSIGN_OR_RETURN(const auto admin, Admin::Create(client, ms));
       return admin->ListEnds({{"t", 0}}).at({"t", 0}).status();
     }},
};

class BrokerTimeoutTest : public testing::Test {
 protected:
  struct Outcome {
    absl::Status status;
    int64_t took_ms = 0;
  };
  struct Running {
    std::string name;
    int64_t timeout_ms = 0;
    std::future<Outcome> outcome;
  };

  BrokerTimeoutTest() {
    cluster_.AddTopic("t", 1);
    EXPECT_EQ(Deliver({.client = client_}), absl::OkStatus());
  }

  // Makes every call with every timeout, each on a thread of its own.
  std::vector<Running> StartAll() {
    std::vector<Running> calls;
    for (const TimedCall& call : kTimedCalls) {
      for (const int64_t ms : {int64_t{0}, int64_t{500}, INT64_MAX}) {
        const auto make = [this, call, ms] {
          const int64_t began_ms = MonotonicMs();
          absl::Status status = call.run(client_, ms);
          return Outcome{std::move(status), MonotonicMs() - began_ms};
        };
        calls.push_back({absl::StrCat(call.name, " with ", ms), ms,
                         std::async(std::launch::async, make)});
      }
    }
    return calls;
  }

  FakeCluster cluster_{1};
  // Only the timeout under test can end a call.
  const ClientOptions client_ = {.bootstrap = cluster_.Addresses(),
                                 .call_timeout_ms = 600'000};
};

TEST_F(BrokerTimeoutTest, NoCallToAHealthyBrokerFailsEarly) {
  for (Running& call : StartAll()) {
    const Outcome outcome = call.outcome.get();
    if (outcome.took_ms < call.timeout_ms / 2) {
      EXPECT_EQ(outcome.status, absl::OkStatus()) << call.name;
    }
  }
}

TEST_F(BrokerTimeoutTest, ASilentBrokerHoldsUpOnlyEndlessCalls) {
  std::promise<void> resume;
  cluster_.SetFaultHook([resumed = resume.get_future().share()](auto, auto) {
    resumed.wait();
    return FakeCluster::Fault();
  });
  std::vector<Running> calls = StartAll();
  const auto limit =
      std::chrono::steady_clock::now() + std::chrono::seconds(10);
  for (const Running& call : calls) {
    if (call.timeout_ms == INT64_MAX) continue;
    EXPECT_EQ(call.outcome.wait_until(limit), std::future_status::ready)
        << call.name;
  }
  resume.set_value();
  for (Running& call : calls) {
    const absl::Status status = call.outcome.get().status;
    EXPECT_EQ(status.ok(), call.timeout_ms == INT64_MAX)
        << call.name << ": " << status;
  }
}

TEST_F(BrokerTimeoutTest, BothClosersLearnThatMessagesWereAbandoned) {
  cluster_.SetLeader({"t", 0}, kNoBroker);
  const auto producer = *Producer::Create({.client = client_});
  ASSERT_TRUE(producer->Send(OneKilobyte(), nullptr).ok());
  auto first = std::async(std::launch::async,
                          [&] { return producer->Close(INT64_MAX); });
  // A message without a topic is never taken, but shows that Close() has begun.
  ASSERT_TRUE(cluster_.WaitUntil(
      [&] { return absl::IsFailedPrecondition(producer->Send({}, nullptr)); }));
  EXPECT_TRUE(absl::IsDeadlineExceeded(producer->Close(0)));
  EXPECT_TRUE(absl::IsDeadlineExceeded(first.get()));
}

}  // namespace
}  // namespace quorate::broker
