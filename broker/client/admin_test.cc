#include "broker/client/admin.h"

#include <atomic>
#include <cstdint>
#include <memory>
#include <stop_token>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/match.h"
#include "broker/client/client_options.h"
#include "broker/client/offset_at.h"
#include "broker/client/testing/fake_cluster.h"
#include "broker/error/broker_error.h"
#include "broker/image/cluster_image.h"
#include "gtest/gtest.h"

namespace quorate::broker {
namespace {

using Method = FakeCluster::Method;

std::unique_ptr<Admin> NewAdmin(const std::vector<std::string>& bootstrap,
                                std::string ensemble_id = "",
                                int64_t timeout_ms = 10'000) {
  auto admin = Admin::Create({.bootstrap = bootstrap,
                              .ensemble_id = std::move(ensemble_id),
                              .max_backoff_ms = 50},
                             timeout_ms);
  EXPECT_TRUE(admin.ok()) << admin.status();
  return *std::move(admin);
}

TEST(AdminTest, RefusesBadOptions) {
  EXPECT_TRUE(absl::IsInvalidArgument(Admin::Create({}).status()));
  EXPECT_TRUE(absl::IsInvalidArgument(
      Admin::Create({.bootstrap = {"nonsense"}}).status()));
  EXPECT_TRUE(absl::IsInvalidArgument(
      Admin::Create({.bootstrap = {"h:1"}, .ensemble_id = "x"}).status()));
  EXPECT_TRUE(absl::IsInvalidArgument(
      Admin::Create({.bootstrap = {"h:1"}}, 0).status()));
}

TEST(AdminTest, ALoneControllerMustProveItsOfficeToConfirmAnEnd) {
  FakeCluster cluster(2);
  cluster.AddTopic("t", 1);
  cluster.SetLeader({"t", 0}, 2);
  std::atomic<bool> is_deposed = false;
  const auto admin = NewAdmin(cluster.Addresses(), "", 3'000);
  // The only replica does not say which image it has.
  cluster.SetFaultHook([&](FakeCluster::Method method, BrokerId broker) {
    const bool fails =
        (method == FakeCluster::Method::kMetadata && broker == 2) ||
        (method == FakeCluster::Method::kFetchOffsets && is_deposed);
    return FakeCluster::Fault{
        .before = fails ? absl::UnavailableError("cut off") : absl::OkStatus()};
  });
  EXPECT_EQ(admin->ListOffset({"t", 0}, OffsetAt::kLatest).status(),
            absl::OkStatus());
  is_deposed = true;
  const absl::Status refused =
      admin->ListOffset({"t", 0}, OffsetAt::kLatest).status();
  EXPECT_TRUE(Is(refused, ErrorKind::kNotReady)) << refused;
  cluster.SetFaultHook(nullptr);
}

TEST(AdminTest, FindsTheControllerThroughAnyBroker) {
  FakeCluster cluster(3);
  cluster.SetController(3);
  const auto admin = NewAdmin({cluster.AddressOf(2)});
  const absl::StatusOr<TopicState> topic = admin->CreateTopic("t", 4, {});
  ASSERT_TRUE(topic.ok()) << topic.status();
  EXPECT_EQ(topic->partitions.size(), 4u);
  EXPECT_TRUE(
      Is(admin->CreateTopic("t", 4, {}).status(), ErrorKind::kTopicExists));
  const absl::StatusOr<MetadataView> view = admin->Metadata();
  ASSERT_TRUE(view.ok()) << view.status();
  EXPECT_EQ(view->image.topics.count("t"), 1u);
  EXPECT_EQ(view->ensemble_id, "ensemble-id-0001");
  EXPECT_EQ(*admin->ElectPreferred(), 3);
  // The controller moves; the old one still answers.
  cluster.SetController(1);
  EXPECT_TRUE(admin->DeleteTopic("t").ok());
  EXPECT_TRUE(Is(admin->DeleteTopic("t"), ErrorKind::kNoTopic));
}

TEST(AdminTest, AsksOneBrokerByItself) {
  FakeCluster cluster(3);
  const auto admin = NewAdmin({cluster.AddressOf(1)});
  EXPECT_EQ(admin->MetadataOf(cluster.AddressOf(3))->broker_id, 3);
}

TEST(AdminTest, FindsTheOnlyLiveBroker) {
  FakeCluster cluster(3);
  cluster.Kill(2);
  cluster.Kill(3);
  const auto admin = NewAdmin(cluster.Addresses());
  for (int i = 0; i < 3; ++i) EXPECT_TRUE(admin->Metadata().ok());
}

TEST(AdminTest, LostAnswersAreNoErrors) {
  FakeCluster cluster(2);
  std::atomic<int> lost = 0;
  cluster.SetFaultHook([&lost](Method method, BrokerId) {
    FakeCluster::Fault fault;
    if ((method == Method::kCreateTopic || method == Method::kDeleteTopic) &&
        lost++ % 2 == 0) {
      fault.after = absl::UnavailableError("lost");
    }
    return fault;
  });
  const auto admin = NewAdmin(cluster.Addresses());
  const absl::StatusOr<TopicState> topic = admin->CreateTopic("t", 2, {});
  ASSERT_TRUE(topic.ok()) << topic.status();
  EXPECT_EQ(topic->partitions.size(), 2u);
  EXPECT_TRUE(admin->DeleteTopic("t").ok());
  EXPECT_GE(lost, 4);
}

// Else records that the new topic has taken would be lost.
TEST(AdminTest, ADeletionThatIsRepeatedSparesATopicMadeSince) {
  FakeCluster cluster(1);
  cluster.AddTopic("t", 1);
  std::atomic<int> calls = 0;
  cluster.SetFaultHook([&](Method method, BrokerId) {
    FakeCluster::Fault fault;
    if (method != Method::kDeleteTopic) return fault;
    if (calls++ == 0) {
      fault.after = absl::UnavailableError("lost");
    } else {
      cluster.AddTopic("t", 1);
    }
    return fault;
  });
  EXPECT_TRUE(NewAdmin(cluster.Addresses())->DeleteTopic("t").ok());
  EXPECT_EQ(calls, 2);
  EXPECT_EQ(cluster.Image().topics.count("t"), 1u);
}

// So does one that begins with the view of a broker that does not know the
// topic yet.
TEST(AdminTest, ADeletionByAnOldViewSparesATopicMadeSince) {
  FakeCluster cluster(1);
  std::vector<uint64_t> made;
  std::atomic<int> calls = 0;
  cluster.SetFaultHook([&](Method method, BrokerId) {
    FakeCluster::Fault fault;
    if (method != Method::kDeleteTopic) return fault;
    if (cluster.Image().topics.count("t") == 0) {
      cluster.AddTopic("t", 1);
      made.push_back(cluster.Image().topics.at("t").topic_id);
    }
    if (calls++ % 2 == 0) fault.after = absl::UnavailableError("lost");
    return fault;
  });
  EXPECT_TRUE(NewAdmin(cluster.Addresses())->DeleteTopic("t").ok());
  ASSERT_EQ(made.size(), 2u);
  const ClusterImage image = cluster.Image();
  ASSERT_EQ(image.topics.count("t"), 1u);
  EXPECT_EQ(image.topics.at("t").topic_id, made.back());
}

// As brokers of an older version do, if they were away.
TEST(AdminTest, ABrokerThatShowsAFormerTopicHidesNone) {
  FakeCluster cluster(1);
  cluster.AddTopic("t", 1);
  std::atomic<int> calls = 0;
  cluster.SetFaultHook([&](Method method, BrokerId) {
    if (method == Method::kDeleteTopic && calls++ == 0) {
      cluster.RemoveTopic("t");
      cluster.AddTopic("t", 1);
    }
    return FakeCluster::Fault();
  });
  EXPECT_TRUE(NewAdmin(cluster.Addresses())->DeleteTopic("t").ok());
  EXPECT_EQ(cluster.Image().topics.count("t"), 0u);
}

TEST(AdminTest, AnothersTopicIsNotOurs) {
  FakeCluster cluster(1);
  cluster.AddTopic("t", 7);
  std::atomic<int> calls = 0;
  cluster.Inject(Method::kCreateTopic,
                 {.after = absl::UnavailableError("lost")},
                 [&calls] { return calls++ == 0; });
  const auto admin = NewAdmin(cluster.Addresses());
  EXPECT_TRUE(
      Is(admin->CreateTopic("t", 2, {}).status(), ErrorKind::kTopicExists));
}

TEST(AdminTest, RetriesUntilTheDeadline) {
  FakeCluster cluster(1);
  std::atomic<int> calls = 0;
  cluster.Inject(Method::kListGroups,
                 {.before = BrokerError(ErrorKind::kNotReady, "starting")},
                 [&calls] { return ++calls < 4; });
  EXPECT_TRUE(NewAdmin(cluster.Addresses())->ListGroups().ok());
  EXPECT_EQ(calls, 4);
  calls = -1'000'000;
  EXPECT_TRUE(Is(NewAdmin(cluster.Addresses(), "", 300)->ListGroups().status(),
                 ErrorKind::kNotReady));
}

TEST(AdminTest, AnotherEnsembleIsRefused) {
  FakeCluster cluster(2);
  const auto admin = NewAdmin(cluster.Addresses(), std::string(16, 'z'));
  EXPECT_TRUE(
      Is(admin->CreateTopic("t", 1, {}).status(), ErrorKind::kWrongEnsemble));
  EXPECT_TRUE(Is(admin->Metadata().status(), ErrorKind::kWrongEnsemble));
}

TEST(AdminTest, NobodyThere) {
  std::string address;
  {
    FakeCluster cluster(1);
    address = cluster.AddressOf(1);
  }
  const absl::Status status =
      NewAdmin({address}, "", 300)->ListGroups().status();
  EXPECT_TRUE(absl::IsUnavailable(status)) << status;
}

// The address of a dead broker alone says nothing of what is missing.
TEST(AdminTest, SaysThatThereIsNoController) {
  FakeCluster cluster(2);
  const auto admin = NewAdmin(cluster.Addresses(), "", 1'000);
  cluster.Kill(1);
  const absl::Status status = admin->ListGroups().status();
  EXPECT_TRUE(absl::IsUnavailable(status)) << status;
  EXPECT_TRUE(absl::StrContains(status.message(), "the controller")) << status;
}

TEST(AdminTest, CommitsAndDescribesOffsets) {
  FakeCluster cluster(2);
  cluster.AddTopic("t", 2);
  const auto admin = NewAdmin(cluster.Addresses());
  const uint64_t id = cluster.Image().topics.at("t").topic_id;
  ASSERT_TRUE(admin->CommitOffsets("g", {{{"t", 1}, 42}}, {{"t", id}}).ok());
  const absl::StatusOr<GroupView> group = admin->DescribeGroup("g");
  ASSERT_TRUE(group.ok()) << group.status();
  EXPECT_EQ(group->offsets.at({"t", 1}), 42);
  EXPECT_EQ(group->state, "empty");
  EXPECT_EQ(*admin->ListGroups(), std::vector<std::string>{"g"});
  // Back only if it is said.
  ASSERT_TRUE(admin->CommitOffsets("g", {{{"t", 1}, 7}}, {{"t", id}}).ok());
  EXPECT_EQ(cluster.CommittedOffset("g", {"t", 1}), 42);
  ASSERT_TRUE(
      admin->CommitOffsets("g", {{{"t", 1}, 7}}, {{"t", id}}, true).ok());
  EXPECT_EQ(cluster.CommittedOffset("g", {"t", 1}), 7);
  // An offset of the former topic says nothing of the new one.
  cluster.RemoveTopic("t");
  cluster.AddTopic("t", 2);
  const absl::Status former =
      admin->CommitOffsets("g", {{{"t", 1}, 5}}, {{"t", id}}, true);
  EXPECT_TRUE(Is(former, ErrorKind::kNoTopic)) << former;
  EXPECT_EQ(cluster.CommittedOffset("g", {"t", 1}), -1);
  EXPECT_TRUE(admin->DeleteGroup("g").ok());
  EXPECT_TRUE(Is(admin->DeleteGroup("g"), ErrorKind::kNoGroup));
  EXPECT_TRUE(Is(admin->DescribeGroup("g").status(), ErrorKind::kNoGroup));
  EXPECT_EQ(*admin->ListOffset({"t", 1}, OffsetAt::kLatest), 0);
}

TEST(AdminTest, ABrokerThatIsCutOffHidesNoTopic) {
  FakeCluster cluster(3);
  cluster.CutOff(1);
  cluster.SetController(2);
  cluster.AddTopic("t", 1);
  for (int i = 0; i < 20; ++i) {
    const auto view = NewAdmin(cluster.Addresses())->Metadata();
    ASSERT_TRUE(view.ok()) << view.status();
    EXPECT_TRUE(view->image.topics.contains("t"));
    EXPECT_TRUE(view->is_confirmed);
  }
}

TEST(AdminTest, TheEndOfALogNeedsAConfirmedLeader) {
  FakeCluster cluster(2);
  cluster.AddTopic("t", 2, {.replication_factor = 1});
  cluster.CutOff(1);
  cluster.SetFaultHook([](Method method, BrokerId broker) {
    FakeCluster::Fault fault;
    if (method == Method::kMetadata && broker == 2) {
      fault.before = absl::UnavailableError("cut off");
    }
    return fault;
  });
  const auto admin = NewAdmin(cluster.Addresses(), "", 2'000);
  EXPECT_FALSE(admin->Metadata().value().is_confirmed);
  EXPECT_TRUE(admin->ListOffset({"t", 0}, OffsetAt::kLatest).ok());
  EXPECT_TRUE(admin->ListOffset({"t", 1}, OffsetAt::kEarliest).ok());
  const absl::Status end =
      admin->ListOffset({"t", 1}, OffsetAt::kLatest).status();
  EXPECT_TRUE(Is(end, ErrorKind::kNotReady)) << end;
  const auto ends = admin->ListEnds({{"t", 0}, {"t", 1}});
  EXPECT_TRUE(ends.at({"t", 0}).ok());
  EXPECT_FALSE(ends.at({"t", 1}).ok());
}

TEST(AdminTest, SearchesForBrokersUntilThereAreSome) {
  FakeCluster cluster(1);
  std::atomic<int> searches = 0;
  const auto admin = Admin::Create({.find_brokers = [&] {
    return ++searches < 3 ? std::vector<std::string>() : cluster.Addresses();
  }});
  ASSERT_TRUE(admin.ok()) << admin.status();
  EXPECT_TRUE((*admin)->ListGroups().ok());
  EXPECT_EQ(searches, 3);
}

TEST(AdminTest, SearchesAgainWhenNoBrokerAnswers) {
  FakeCluster before(1);
  FakeCluster after(1);
  const auto admin =
      Admin::Create({.bootstrap = before.Addresses(),
                     .find_brokers = [&] { return after.Addresses(); }})
          .value();
  ASSERT_TRUE(admin->Metadata().ok());
  before.Kill(1);
  EXPECT_TRUE(admin->Metadata().ok());
}

TEST(AdminTest, OneRoundConfirmsAllLeaders) {
  FakeCluster cluster(1);
  cluster.AddTopic("t", 3);
  const auto ends =
      NewAdmin(cluster.Addresses())->ListEnds({{"t", 0}, {"t", 1}, {"t", 2}});
  for (int32_t p = 0; p < 3; ++p) EXPECT_TRUE(ends.at({"t", p}).ok());
  EXPECT_EQ(cluster.Calls(Method::kMetadata), 1);
}

TEST(AdminTest, SendsNothingAfterAStopRequest) {
  FakeCluster cluster(1);
  std::stop_source source;
  const auto admin = Admin::Create({.bootstrap = {cluster.AddressOf(1)},
                                    .stop = source.get_token()})
                         .value();
  ASSERT_TRUE(admin->CreateTopic("t", 1, {}).ok());
  source.request_stop();
  EXPECT_TRUE(absl::IsCancelled(admin->DeleteTopic("t")));
  EXPECT_TRUE(NewAdmin({cluster.AddressOf(1)})->DeleteTopic("t").ok());
}

}  // namespace
}  // namespace quorate::broker
