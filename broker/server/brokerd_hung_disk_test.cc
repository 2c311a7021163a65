// A real broker whose syncs never return.

#include <csignal>
#include <cstdint>
#include <memory>

#include "absl/strings/match.h"
#include "absl/strings/str_join.h"
#include "absl/time/time.h"
#include "broker/image/znodes.h"
#include "broker/server/testing/test_broker.h"
#include "coord/client/types.h"
#include "gtest/gtest.h"
#include "tests/end_to_end/client/ensemble.h"
#include "tests/faults/preload/control.h"

namespace quorate::broker {
namespace {

TEST(BrokerdHungDiskTest, TheControllerWorksOnButDoesNotRegisterAgain) {
  Ensemble ensemble(1);
  TestBroker controller(1, ensemble.endpoints());
  TestBroker newcomer(2, ensemble.endpoints());
  ASSERT_EQ(controller.Bootstrap(), 0);
  ASSERT_EQ(newcomer.Format(), 0);
  const auto disk =
      faults::Control::Make(testing::TempDir() + "/hung.control").value();
  controller.Serve(
      {"--endpoints", absl::StrJoin(ensemble.endpoints(), ",")},
      disk->Environment({.library = "tests/faults/preload/libfaulty.so",
                         .directory = controller.directory(),
                         .source_address = ""}));
  ASSERT_TRUE(controller.WaitUntilReady()) << controller.process().Stderr();

  // Without topics, the pin is the only file that a ready broker syncs.
  disk->SetSyncDelay(absl::Hours(1));
  const auto session = ensemble.Open();
  ASSERT_TRUE(session->Write(client::Create{"/raises-the-pin"}).ok());
  ASSERT_TRUE(Eventually([&] { return disk->struck().syncs_delayed > 0; }));

  // A broker becomes ready only with an image from the controller.
  newcomer.Start();
  ASSERT_TRUE(newcomer.WaitUntilReady()) << newcomer.process().Stderr();

  // Its session expires. It then gets as much time to register again as the
  // other broker needs for a whole restart.
  const auto is_registered = [&] {
    return session->GetData(BrokerPath(1)).ok();
  };
  controller.process().Kill(SIGSTOP);
  ASSERT_TRUE(Eventually([&] { return !is_registered(); }));
  controller.process().Kill(SIGCONT);
  ASSERT_TRUE(Eventually(
      [&] { return controller.Metric("quorate_broker_is_controller") == 0; }));
  newcomer.Start();
  ASSERT_TRUE(newcomer.WaitUntilReady()) << newcomer.process().Stderr();
  EXPECT_FALSE(is_registered());
}

TEST(BrokerdHungDiskTest, ALeaderGivesUpItsPartitionsAndLogsWhy) {
  Ensemble ensemble(1);
  TestBroker healthy(1, ensemble.endpoints());
  TestBroker hung(2, ensemble.endpoints());
  ASSERT_EQ(healthy.Bootstrap(), 0);
  ASSERT_EQ(hung.Format(), 0);
  healthy.Start();
  ASSERT_TRUE(healthy.WaitUntilReady()) << healthy.process().Stderr();
  const auto disk =
      faults::Control::Make(testing::TempDir() + "/leader.control").value();
  hung.Serve({"--endpoints", absl::StrJoin(ensemble.endpoints(), ","),
              "--replica-lag-ms", "5000"},
             disk->Environment({.library = "tests/faults/preload/libfaulty.so",
                                .directory = hung.directory(),
                                .source_address = ""}));
  ASSERT_TRUE(hung.WaitUntilReady()) << hung.process().Stderr();
  const TopicState topic = healthy.CreateTopic("t", 2).value();
  const int32_t partition = topic.partitions[0].leader == hung.id() ? 0 : 1;
  const uint64_t producer = hung.InitProducer().value();
  ASSERT_TRUE(Eventually(
      [&] { return hung.Produce("t", partition, producer, 0, "a").ok(); }));

  disk->SetSyncDelay(absl::Hours(1));
  EXPECT_FALSE(hung.Produce("t", partition, producer, 1, "b").ok());
  EXPECT_TRUE(Eventually(
      [&] { return healthy.Metric("quorate_broker_partitions_led") == 2; }));
  EXPECT_TRUE(Eventually([&] {
    return absl::StrContains(hung.process().Stderr(), "the disk hangs");
  }));
}

}  // namespace
}  // namespace quorate::broker
