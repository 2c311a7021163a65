// Clients that meet brokers of two ensembles.

#include <atomic>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/synchronization/notification.h"
#include "absl/time/clock.h"
#include "broker/client/admin.h"
#include "broker/client/clock.h"
#include "broker/client/cluster.h"
#include "broker/client/consumer.h"
#include "broker/client/producer.h"
#include "broker/client/shared_pin.h"
#include "broker/client/testing/fake_cluster.h"
#include "broker/error/broker_error.h"
#include "gtest/gtest.h"

namespace quorate::broker {
namespace {

class StrayBrokerTest : public ::testing::Test {
 protected:
  using Call = FakeCluster::Method;
  static constexpr char kReal[] = "ensemble-id-0001";
  static constexpr char kStray[] = "ensemble-id-0002";

  StrayBrokerTest() {
    real_.AddTopic("t", 1);
    strays_.AddTopic("t", 1);
    both_.bootstrap = strays_.Addresses();
    both_.bootstrap.push_back(real_.AddressOf(1));
  }

  void KillStrays() {
    strays_.Kill(1);
    strays_.Kill(2);
  }

  static Delivery Send(Producer& producer) {
    return producer.SendAndWait({.topic = "t", .record = {.value = "v"}})
        .value();
  }

  // Polls until there is a record or, unless `ignores_errors`, an error.
  static absl::Status Read(Consumer& consumer, bool ignores_errors = false) {
    for (const absl::Time end = absl::Now() + absl::Minutes(1);
         absl::Now() < end;) {
      const auto records = consumer.Poll(100);
      if (records.ok() ? !records->empty() : !ignores_errors)
        return records.status();
    }
    return absl::DeadlineExceededError("no record has arrived");
  }

  absl::Notification thaw_;
  FakeCluster real_{1, kReal};
  FakeCluster strays_{2, kStray};  // They are the majority.
  ClientOptions both_;
};

TEST_F(StrayBrokerTest, AProducerWritesOnlyOnceTheStraysAreGone) {
  const auto producer = Producer::Create({.client = both_}).value();
  const absl::Status refusal = Send(*producer).cause;
  EXPECT_TRUE(Is(refusal, ErrorKind::kWrongEnsemble)) << refusal;
  for (const char* id : {kReal, kStray}) {
    EXPECT_TRUE(
        absl::StrContains(refusal.message(), absl::BytesToHexString(id)));
  }
  EXPECT_EQ(real_.Calls(Call::kInitProducer), 0);
  EXPECT_EQ(strays_.Calls(Call::kInitProducer), 0);
  KillStrays();
  // One lookup that has heard the strays may still be in flight.
  const bool was_refused = Is(Send(*producer).cause, ErrorKind::kWrongEnsemble);
  EXPECT_EQ(Send(*producer).outcome, DeliveryOutcome::kAcknowledged);
  EXPECT_EQ(real_.Log({"t", 0}).size(), was_refused ? 1u : 2u);
}

TEST_F(StrayBrokerTest, ConsumersReadOnlyOnceTheStraysAreGone) {
  Send(*Producer::Create({.client = {.bootstrap = real_.Addresses()}}).value());
  const auto member =
      Consumer::Create({.client = both_, .group = "g", .topics = {"t"}})
          .value();
  const auto single = Consumer::Create({.client = both_}).value();
  ASSERT_TRUE(single->Assign({{{"t", 0}, 0}}).ok());
  EXPECT_TRUE(Is(Read(*member), ErrorKind::kWrongEnsemble));
  EXPECT_TRUE(Is(Read(*single), ErrorKind::kWrongEnsemble));
  EXPECT_EQ(real_.Calls(Call::kJoin) + strays_.Calls(Call::kJoin), 0);
  KillStrays();
  EXPECT_TRUE(Read(*member, /*ignores_errors=*/true).ok());
  EXPECT_TRUE(Read(*single, /*ignores_errors=*/true).ok());
}

TEST_F(StrayBrokerTest, AnAdminChangesNeitherEnsemble) {
  const auto admin = Admin::Create(both_).value();
  EXPECT_TRUE(
      Is(admin->CreateTopic("u", 1, {}).status(), ErrorKind::kWrongEnsemble));
  EXPECT_TRUE(Is(admin->DeleteTopic("t"), ErrorKind::kWrongEnsemble));
  EXPECT_EQ(real_.Image().topics.size(), 1u);
  EXPECT_EQ(strays_.Image().topics.size(), 1u);
}

TEST_F(StrayBrokerTest, ASharedPinHoldsForLaterClients) {
  const auto pin = std::make_shared<SharedPin>();
  const auto ask = [&](std::vector<std::string> brokers) {
    return Admin::Create({.bootstrap = std::move(brokers), .shared_pin = pin})
        .value()
        ->Metadata();
  };
  ASSERT_TRUE(ask(real_.Addresses()).ok());
  EXPECT_EQ(ask(both_.bootstrap).value().ensemble_id, kReal);
  EXPECT_TRUE(Is(ask(strays_.Addresses()).status(), ErrorKind::kWrongEnsemble));
}

TEST_F(StrayBrokerTest, ASilentAddressLeavesTimeForTheRequest) {
  strays_.SetFaultHook([this](Call, BrokerId) {
    thaw_.WaitForNotification();
    return FakeCluster::Fault();
  });
  both_.call_timeout_ms = 600'000;
  EXPECT_TRUE(Admin::Create(both_).value()->CreateTopic("u", 1, {}).ok());
  const auto hurried = Producer::Create(
      {.client = both_, .limits = {.delivery_timeout_ms = 1'000}});
  EXPECT_GT(Send(*hurried.value()).attempts, 0);
  thaw_.Notify();
}

// The image still lists the address, because the session has not expired yet.
TEST_F(StrayBrokerTest, AStrayAtTheLeadersAddressIsWaitedOut) {
  const auto refuse_once = [this](Call call) {
    real_.Inject(call,
                 {.before = BrokerError(ErrorKind::kWrongEnsemble, "a stray")},
                 [calls = std::make_shared<std::atomic<int>>()] {
                   return ++*calls == 1;
                 });
  };
  both_.ensemble_id = kReal;
  refuse_once(Call::kProduce);
  EXPECT_EQ(Send(*Producer::Create({.client = both_}).value()).outcome,
            DeliveryOutcome::kAcknowledged);
  refuse_once(Call::kCreateTopic);
  EXPECT_TRUE(Admin::Create(both_).value()->CreateTopic("u", 1, {}).ok());
  refuse_once(Call::kFetch);
  const auto consumer = Consumer::Create({.client = both_}).value();
  ASSERT_TRUE(consumer->Assign({{{"t", 0}, 0}}).ok());
  EXPECT_TRUE(Read(*consumer).ok());
}

TEST_F(StrayBrokerTest, AConsumerEndsIfItsOnlyLiveBrokerHasAnotherEnsemble) {
  const ClientOptions client = {.bootstrap = strays_.Addresses()};
  Send(*Producer::Create({.client = client}).value());
  const auto consumer = Consumer::Create({.client = client}).value();
  ASSERT_TRUE(consumer->Assign({{{"t", 0}, 0}}).ok());
  ASSERT_TRUE(Read(*consumer).ok());
  strays_.Kill(2);
  strays_.SetFaultHook([](Call, BrokerId) {
    return FakeCluster::Fault{
        .before = BrokerError(ErrorKind::kWrongEnsemble, "adopted")};
  });
  EXPECT_TRUE(Is(Read(*consumer), ErrorKind::kWrongEnsemble));
}

TEST_F(StrayBrokerTest, AnOutageBesideAStrayIsWorthARetry) {
  both_.ensemble_id = kReal;
  const auto cluster = Cluster::Create(both_).value();
  ASSERT_TRUE(cluster->RefreshUntil(MonotonicMs() + 60'000).ok());
  real_.Kill(1);
  EXPECT_TRUE(
      absl::IsUnavailable(cluster->Refresh(MonotonicMs() + 60'000).status()));
}

TEST_F(StrayBrokerTest, APinThatWasStoredMeanwhileWins) {
  const auto pin = std::make_shared<SharedPin>();
  std::vector<std::string> offered;
  pin->SetStore([&](const std::string& id) {
    offered.push_back(id);
    return kReal;
  });
  const auto admin =
      Admin::Create({.bootstrap = strays_.Addresses(), .shared_pin = pin})
          .value();
  EXPECT_TRUE(Is(admin->DeleteTopic("t"), ErrorKind::kWrongEnsemble));
  EXPECT_EQ(offered, std::vector<std::string>{kStray});
}

}  // namespace
}  // namespace quorate::broker
