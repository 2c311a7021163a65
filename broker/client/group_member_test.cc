#include "broker/client/group_member.h"

#include <future>
#include <memory>

#include "broker/client/client_options.h"
#include "broker/client/clock.h"
#include "broker/client/cluster.h"
#include "broker/client/testing/fake_cluster.h"
#include "broker/image/cluster_image.h"
#include "gtest/gtest.h"

namespace quorate::broker {
namespace {

using Method = FakeCluster::Method;
using State = GroupMember::State;

// A client that takes broker 1 for the controller. Nobody but the member looks
// for another one.
class GroupMemberTest : public testing::Test {
 protected:
  void SetUp() override {
    brokers_.AddTopic("t", 1);
    const auto cluster = Cluster::Create({.bootstrap = brokers_.Addresses()});
    ASSERT_TRUE(cluster.ok()) << cluster.status();
    cluster_ = *cluster;
    ASSERT_TRUE(cluster_->Refresh(MonotonicMs() + 10'000).ok());
  }
  // The brokers end when all calls have.
  void TearDown() override { over_.set_value(); }

  // Broker 1 does not answer to these calls.
  void Silence(Method silent) {
    brokers_.SetFaultHook([silent, over = over_.get_future().share()](
                              Method method, BrokerId broker) {
      if (method == silent && broker == 1) over.wait();
      return FakeCluster::Fault();
    });
  }
  bool WaitFor(const GroupMember& member, State state) {
    return brokers_.WaitUntil([&] { return member.state() == state; });
  }

  FakeCluster brokers_{2};
  std::promise<void> over_;
  std::shared_ptr<Cluster> cluster_;
};

TEST_F(GroupMemberTest, JoinsThoughTheOldControllerIsSilent) {
  Silence(Method::kJoin);
  brokers_.SetController(2);
  GroupMember member(
      cluster_, {.group = "g", .topics = {"t"}, .rebalance_timeout_ms = 1'000},
      [] {});
  EXPECT_TRUE(WaitFor(member, State::kJoined));
}

// A join would wait for the whole rebalance timeout.
TEST_F(GroupMemberTest, SendsNoJoinToAFrozenBroker) {
  brokers_.SetFaultHook(
      [over = over_.get_future().share()](Method, BrokerId broker) {
        if (broker == 1) over.wait();
        return FakeCluster::Fault();
      });
  brokers_.SetController(2);
  GroupMember member(cluster_, {.group = "g", .topics = {"t"}}, [] {});
  EXPECT_TRUE(WaitFor(member, State::kJoined));
  EXPECT_EQ(brokers_.Calls(Method::kJoin), 1);
}

TEST_F(GroupMemberTest, HearsThatItIsLostThoughTheOldControllerIsSilent) {
  Silence(Method::kHeartbeat);
  GroupMember member(
      cluster_, {.group = "g", .topics = {"t"}, .session_timeout_ms = 1'000},
      [] {});
  ASSERT_TRUE(WaitFor(member, State::kJoined));
  brokers_.SetController(2);
  brokers_.ForgetMembers("g");
  EXPECT_TRUE(WaitFor(member, State::kLost));
}

}  // namespace
}  // namespace quorate::broker
