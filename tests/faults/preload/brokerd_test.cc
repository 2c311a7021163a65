// Three real brokers, the disk of one of which is full.

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "broker/image/cluster_image.h"
#include "broker/image/znodes.h"
#include "broker/server/testing/test_broker.h"
#include "coord/client/session.h"
#include "coord/client/types.h"
#include "gtest/gtest.h"
#include "tests/end_to_end/client/ensemble.h"
#include "tests/faults/preload/control.h"

namespace quorate::broker {
namespace {

constexpr char kFull[] = "quorate_broker_disk_full";
constexpr char kLed[] = "quorate_broker_partitions_led";

class FullDiskTest : public testing::Test {
 protected:
  void SetUp() override {
    for (BrokerId id = 1; id <= 3; ++id) {
      brokers_.push_back(
          std::make_unique<TestBroker>(id, ensemble_.endpoints()));
      ASSERT_EQ(brokers_.back()->Bootstrap(), 0);
    }
    auto control = faults::Control::Make(testing::TempDir() + "/2.control");
    ASSERT_TRUE(control.ok()) << control.status();
    control_ = *std::move(control);
    for (const auto& broker : brokers_) {
      if (broker->id() == 2) {
        StartFaulty(*broker);
      } else {
        broker->Start({"--replica-lag-ms", "1000"});
      }
    }
    for (const auto& broker : brokers_) {
      ASSERT_TRUE(broker->WaitUntilReady()) << broker->process().Stderr();
    }
  }

  void StartFaulty(TestBroker& broker) {
    const std::string library = absl::StrCat(
        std::getenv("TEST_SRCDIR"), "/", std::getenv("TEST_WORKSPACE"),
        "/tests/faults/preload/libfaulty.so");
    std::vector<std::string> names;
    for (const std::string& setting :
         control_->Environment({library, broker.directory(), ""})) {
      const std::vector<std::string> parts =
          absl::StrSplit(setting, absl::MaxSplits('=', 1));
      setenv(parts[0].c_str(), parts[1].c_str(), /*overwrite=*/1);
      names.push_back(parts[0]);
    }
    broker.Start({"--replica-lag-ms", "1000"});
    for (const std::string& name : names) unsetenv(name.c_str());
  }

  PartitionState Partition(int32_t partition) {
    const std::string path = PartitionPath("t", partition);
    const absl::StatusOr<client::Data> data = session_->GetData(path);
    if (!data.ok()) return {};
    return ParsePartition(path, data->data, data->stat.version).value();
  }
  // By whoever leads, before long.
  bool Produce(int32_t partition, uint64_t producer, int32_t sequence) {
    return Eventually([&] {
      const BrokerId leader = Partition(partition).leader;
      return leader != kNoBroker &&
             brokers_[static_cast<size_t>(leader - 1)]
                 ->Produce("t", partition, producer, sequence, "x")
                 .ok();
    });
  }

  Ensemble ensemble_{1};
  std::unique_ptr<client::Session> session_ = ensemble_.Open();
  std::unique_ptr<faults::Control> control_;  // of broker 2's disk
  std::vector<std::unique_ptr<TestBroker>> brokers_;
};

TEST_F(FullDiskTest, OthersLeadUntilThereIsRoomAgain) {
  ASSERT_TRUE(Eventually([&] {
    for (const auto& broker : brokers_) {
      if (broker->CreateTopic("t", 3).ok()) return true;
    }
    return false;
  }));
  const uint64_t producer = brokers_[0]->InitProducer().value();
  for (int32_t i = 0; i < 3; ++i) ASSERT_TRUE(Produce(i, producer, 0));
  TestBroker& full = *brokers_[1];
  ASSERT_EQ(full.Metric(kLed), 1);

  control_->SetDiskFull(true);
  for (int32_t i = 0; i < 3; ++i) {
    EXPECT_TRUE(Produce(i, producer, 1)) << i << full.process().Stderr();
    EXPECT_NE(Partition(i).leader, full.id());
    EXPECT_TRUE(Eventually([&] { return !Partition(i).IsInSync(full.id()); }));
  }
  EXPECT_EQ(full.Metric(kFull), 1);
  EXPECT_TRUE(absl::StrContains(full.process().Stderr(), "\"disk full\""));

  control_->Heal();
  EXPECT_TRUE(Eventually([&] { return full.Metric(kFull) == 0; }));
  for (int32_t i = 0; i < 3; ++i) {
    EXPECT_TRUE(Eventually([&] { return Partition(i).IsInSync(full.id()); }));
    EXPECT_TRUE(Produce(i, producer, 2));
  }
}

}  // namespace
}  // namespace quorate::broker
