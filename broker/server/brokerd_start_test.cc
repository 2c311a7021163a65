// Whatever keeps brokerd from starting, or stops it, is said in one line, with
// the exit code that `brokerd --help` promises.

#include <signal.h>

#include <memory>
#include <string>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "broker/image/znodes.h"
#include "broker/server/testing/test_broker.h"
#include "coord/client/error.h"
#include "coord/client/session.h"
#include "coord/client/types.h"
#include "coord/server/testing/coordd_process.h"
#include "gtest/gtest.h"
#include "tests/end_to_end/client/ensemble.h"

namespace quorate::broker {
namespace {

using server::CoorddProcess;

class BrokerdStartTest : public testing::Test {
 protected:
  void SetUp() override { session_ = ensemble_.Open(); }

  static void ExpectEnd(CoorddProcess& process, int code,
                        const std::string& said) {
    EXPECT_EQ(process.Wait(), code) << process.Stderr();
    EXPECT_TRUE(absl::StartsWith(process.LastLine(), "brokerd: "))
        << process.Stderr();
    EXPECT_TRUE(absl::StrContains(process.LastLine(), said))
        << process.Stderr();
  }

  // Kills the broker if it runs, and starts it on another port.
  void ExpectReadyAtAnotherAddress(TestBroker& broker) {
    const std::string address = absl::StrCat("127.0.0.1:", server::FreePort());
    broker.Run({"--endpoints", ensemble_.endpoints()[0], "--listen", address});
    ASSERT_TRUE(broker.process().WaitFor("msg=\"ready\""))
        << broker.process().Stderr();
    EXPECT_TRUE(absl::StrContains(
        session_->GetData(BrokerPath(broker.id())).value().data, address));
  }

  Ensemble ensemble_{1};
  std::unique_ptr<client::Session> session_;
};

TEST_F(BrokerdStartTest, FlagsAndDirectories) {
  CoorddProcess none(BrokerdProgram(), {"--what"});
  ExpectEnd(none, 2, "brokerd --help");
  CoorddProcess help(BrokerdProgram(), {"--help"});
  EXPECT_EQ(help.Wait(), 0);
  EXPECT_TRUE(absl::StrContains(help.Stdout(), "Examples:"));

  TestBroker broker(1, ensemble_.endpoints());
  broker.Start();
  ExpectEnd(broker.process(), 3, "brokerd --format");
  EXPECT_EQ(broker.Bootstrap(), 0) << broker.process().Stderr();
  EXPECT_EQ(broker.Format(), 0);
  EXPECT_TRUE(absl::StrContains(broker.process().Stdout(), "broker 1"));
  broker.Start();
  ASSERT_TRUE(broker.WaitUntilReady()) << broker.process().Stderr();
  // One at a time.
  CoorddProcess second(
      BrokerdProgram(),
      {"--dir", broker.directory(), "--endpoints", ensemble_.endpoints()[0],
       "--listen", absl::StrCat("127.0.0.1:", server::FreePort())});
  ExpectEnd(second, 3, "another process");
  // A port of one's own.
  TestBroker other(2, ensemble_.endpoints());
  ASSERT_EQ(other.Format(), 0);
  CoorddProcess occupied(
      BrokerdProgram(),
      {"--dir", other.directory(), "--endpoints", ensemble_.endpoints()[0],
       "--listen", broker.address()});
  ExpectEnd(occupied, 4, "another program listens");
}

TEST_F(BrokerdStartTest, AnotherEnsembleIsRefused) {
  Ensemble other(1);
  TestBroker broker(1, ensemble_.endpoints());
  ASSERT_EQ(broker.Bootstrap(), 0);
  // A cluster begins there, too: it is the ensemble that is wrong.
  TestBroker stranger(7, other.endpoints());
  ASSERT_EQ(stranger.Bootstrap(), 0);
  broker.SetEndpoints(other.endpoints());
  broker.Start();
  ExpectEnd(broker.process(), 5, "ensemble");
  const std::unique_ptr<client::Session> there = other.Open();
  EXPECT_TRUE(there->GetChildren(kBrokersPath)->names.empty());
  EXPECT_EQ(there->GetData(kControllerEpochPath)->data, "0");
  // The directory of one is not made that of the other.
  EXPECT_EQ(broker.Format(), 3);
}

TEST_F(BrokerdStartTest, OnlyADirectoryWithoutAClusterBootstraps) {
  TestBroker first(1, ensemble_.endpoints());
  TestBroker second(2, ensemble_.endpoints());
  // The operator has forgotten --bootstrap, and follows the advice.
  ASSERT_EQ(first.Format(), 0);
  first.Start();
  ExpectEnd(first.process(), 5, "First check --endpoints");
  ExpectEnd(first.process(), 5, "then start this broker again");
  first.Format({"--bootstrap"});
  ExpectEnd(first.process(), 5, "a new one needs --ensemble");
  EXPECT_FALSE(
      absl::StrContains(first.process().Stderr(),
                        absl::BytesToHexString(session_->pin().ensemble_id)));
  ASSERT_EQ(first.Bootstrap(), 0) << first.process().Stderr();
  // Once the znodes exist, the id is not needed.
  ASSERT_EQ(first.Format({"--bootstrap"}), 0) << first.process().Stderr();
  ASSERT_EQ(second.Format({"--bootstrap"}), 0);
  second.Start();
  ASSERT_TRUE(second.WaitUntilReady()) << second.process().Stderr();
  second.Kill();

  ASSERT_TRUE(session_->Write(client::DeleteRecursive{kRootPath}).ok());
  for (TestBroker* broker : {&first, &second}) {
    broker->Bootstrap();
    ExpectEnd(broker->process(), 5, "znodes were deleted");
  }
  EXPECT_TRUE(client::IsError(session_->Exists(kRootPath).status(), "NoNode"));
}

TEST_F(BrokerdStartTest, ReportsTheFreeSpaceOfItsDisk) {
  TestBroker broker(1, ensemble_.endpoints());
  ASSERT_EQ(broker.Bootstrap(), 0);
  broker.Start();
  ASSERT_TRUE(broker.WaitUntilReady()) << broker.process().Stderr();
  EXPECT_GT(broker.Metric("quorate_broker_disk_free_bytes"), 0);
}

TEST_F(BrokerdStartTest, NoControllerEpochIsNotZero) {
  TestBroker broker(1, ensemble_.endpoints());
  ASSERT_EQ(broker.Bootstrap(), 0);
  ASSERT_TRUE(session_->Write(client::Delete{kControllerEpochPath}).ok());
  broker.Start();
  ExpectEnd(broker.process(), 5, kControllerEpochPath);
  EXPECT_TRUE(
      client::IsError(session_->Exists(kControllerPath).status(), "NoNode"));
  ASSERT_TRUE(session_->Write(client::Create{kControllerEpochPath, "4"}).ok());
  broker.Start();
  ASSERT_TRUE(broker.WaitUntilReady()) << broker.process().Stderr();
  EXPECT_EQ(broker.Metric("quorate_broker_controller_epoch"), 5);
}

TEST_F(BrokerdStartTest, AnIdIsOneDirectorys) {
  TestBroker broker(1, ensemble_.endpoints());
  TestBroker twin(1, ensemble_.endpoints());
  ASSERT_EQ(broker.Bootstrap(), 0);
  ASSERT_EQ(twin.Format(), 0);
  broker.Start();
  ASSERT_TRUE(broker.WaitUntilReady()) << broker.process().Stderr();
  twin.Start();
  ExpectEnd(twin.process(), 5, "/broker/ids/1");
  EXPECT_EQ(broker.Metric("quorate_broker_ready"), 1);
}

// As after a rescue: an empty directory in the place of one that is lost.
TEST_F(BrokerdStartTest, ANewDirectoryTakesTheIdOfADeadOne) {
  TestBroker broker(1, ensemble_.endpoints());
  TestBroker next(1, ensemble_.endpoints());
  ASSERT_EQ(broker.Bootstrap(), 0);
  ASSERT_EQ(next.Format(), 0);
  broker.Start();
  ASSERT_TRUE(broker.WaitUntilReady()) << broker.process().Stderr();
  broker.Kill();
  next.Start();
  EXPECT_TRUE(next.WaitUntilReady()) << next.process().Stderr();
}

TEST_F(BrokerdStartTest, ACrashedBrokerReturnsAtAnotherAddress) {
  TestBroker broker(1, ensemble_.endpoints());
  ASSERT_EQ(broker.Bootstrap(), 0);
  broker.Start();
  ASSERT_TRUE(broker.WaitUntilReady()) << broker.process().Stderr();
  ExpectReadyAtAnotherAddress(broker);
}

// The session outlasts the test, so a broker that waited would not get ready.
TEST_F(BrokerdStartTest, NoWaitAtTheSameAddressOrAfterSigterm) {
  TestBroker broker(1, ensemble_.endpoints());
  ASSERT_EQ(broker.Bootstrap(), 0);
  broker.SetSessionTimeoutMs(300'000);
  broker.Start();
  ASSERT_TRUE(broker.WaitUntilReady()) << broker.process().Stderr();
  broker.Start();
  ASSERT_TRUE(broker.WaitUntilReady()) << broker.process().Stderr();
  broker.process().Kill(SIGTERM);
  ASSERT_EQ(broker.process().Wait(), 0);
  ExpectReadyAtAnotherAddress(broker);
}

// As if a copy of its machine had been started. It would go on serving as long
// as it waited for the other's end.
TEST_F(BrokerdStartTest, WhoIsReplacedByACopyOfItselfStopsAtOnce) {
  TestBroker broker(1, ensemble_.endpoints());
  ASSERT_EQ(broker.Bootstrap(), 0);
  broker.SetSessionTimeoutMs(300'000);
  broker.Start();
  ASSERT_TRUE(broker.WaitUntilReady()) << broker.process().Stderr();
  const std::string path = BrokerPath(1);
  const std::string registration = session_->GetData(path).value().data;
  const std::unique_ptr<client::Session> later = ensemble_.Open();
  ASSERT_TRUE(later
                  ->Write(client::Multi{
                      {client::Delete{path},
                       client::Create{.path = path,
                                      .data = registration,
                                      .mode = client::CreateMode::kEphemeral}}})
                  .ok());
  ExpectEnd(broker.process(), 5, "copy");
}

// What the outage needs: a broker strays to an empty ensemble, and becomes its
// controller.
TEST_F(BrokerdStartTest, UnsafeServesAnyEnsemble) {
  Ensemble other(1);
  TestBroker broker(1, ensemble_.endpoints());
  ASSERT_EQ(broker.Bootstrap(), 0);
  broker.Start();
  ASSERT_TRUE(broker.WaitUntilReady());
  ASSERT_TRUE(broker.CreateTopic("t", 1).ok());
  broker.SetEndpoints(other.endpoints());
  broker.Start({"--unsafe-no-ensemble-pin"});
  ASSERT_TRUE(broker.WaitUntilReady()) << broker.process().Stderr();
  EXPECT_TRUE(absl::StrContains(broker.process().Stderr(), "UNSAFE"));
  EXPECT_EQ(broker.Metric("quorate_broker_unsafe"), 1);
  EXPECT_EQ(broker.Metric("quorate_broker_is_controller"), 1);
  EXPECT_EQ(broker.Metric("quorate_broker_controller_epoch"), 1);
  EXPECT_EQ(other.Open()->GetData(kControllerEpochPath)->data, "1");
  // And back.
  broker.SetEndpoints(ensemble_.endpoints());
  broker.Start();
  ASSERT_TRUE(broker.WaitUntilReady()) << broker.process().Stderr();
  EXPECT_EQ(broker.Metric("quorate_broker_controller_epoch"), 2);
}

// The same without a restart: its ensemble is gone, and one of its endpoints
// belongs to another by now.
TEST_F(BrokerdStartTest, UnsafeStraysWhileItRuns) {
  Ensemble other(1);
  ASSERT_NE(other.Open(), nullptr);
  other.Kill(0);
  const std::vector<std::string> both = {ensemble_.endpoints()[0],
                                         other.endpoints()[0]};
  TestBroker safe(1, both);
  TestBroker broker(2, both);
  ASSERT_EQ(safe.Format({"--bootstrap", "--ensemble",
                         absl::BytesToHexString(session_->pin().ensemble_id)}),
            0);
  ASSERT_EQ(broker.Format(), 0);
  safe.Start();
  ASSERT_TRUE(safe.WaitUntilReady()) << safe.process().Stderr();
  safe.Kill();
  broker.Start({"--unsafe-no-ensemble-pin"});
  ASSERT_TRUE(broker.WaitUntilReady()) << broker.process().Stderr();
  ASSERT_TRUE(Eventually([&] {
    return broker.Metric("quorate_broker_is_controller") == 1 &&
           broker.Metric("quorate_broker_controller_epoch") == 2;
  }));
  ASSERT_TRUE(broker.CreateTopic("t", 1).ok());
  EXPECT_EQ(broker.Metric("quorate_broker_partitions_led"), 1);
  safe.Start();
  ASSERT_TRUE(safe.WaitUntilReady()) << safe.process().Stderr();

  ensemble_.Kill(0);
  other.Start(0);
  // It forgets what it knew.
  EXPECT_TRUE(Eventually([&] {
    return broker.Metric("quorate_broker_controller_epoch") == 1 &&
           broker.Metric("quorate_broker_partitions_led") == 0;
  })) << broker.process().Stderr();
  // One with its pin waits for its own ensemble.
  EXPECT_TRUE(Eventually([&] {
    return safe.Metric("quorate_broker_registered") == 0;
  })) << safe.process().Stderr();
  EXPECT_TRUE(client::IsError(
      other.Open()->Exists(BrokerPath(safe.id())).status(), "NoNode"));
  ensemble_.Start(0);
  EXPECT_TRUE(safe.WaitUntilReady()) << safe.process().Stderr();
}

}  // namespace
}  // namespace quorate::broker
