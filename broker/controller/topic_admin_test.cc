#include "broker/controller/topic_admin.h"

#include "broker/controller/testing/test_office.h"
#include "broker/image/znodes.h"
#include "gtest/gtest.h"

namespace quorate::broker {
namespace {

TEST(TopicAdminTest, WaitsForAStartingBrokerAndThenForTheLeader) {
  TestOffice office;
  ASSERT_TRUE(office.store.Load());
  TopicAdmin topics(office.store, office.publisher, office.logger);
  bool is_created = false;
  topics.Create({"t", 1, {}}, [&](const absl::StatusOr<TopicState>& topic) {
    is_created = topic.ok();
  });
  EXPECT_FALSE(office.session->Exists(TopicPath("t")).ok());
  office.Acknowledge();
  EXPECT_TRUE(office.session->Exists(TopicPath("t")).ok());
  EXPECT_FALSE(is_created);
  office.Acknowledge();
  EXPECT_TRUE(is_created);
}

TEST(TopicAdminTest, ImagesNameADeletedTopicUntilAllBrokersHaveAppliedOne) {
  TestOffice office;
  ASSERT_TRUE(office.store.Load());
  TopicAdmin topics(office.store, office.publisher, office.logger);
  topics.Create({"t", 1, {}}, [](const auto&) {});
  office.Acknowledge();
  office.Acknowledge();
  const uint64_t topic_id = office.store.image().topics.at("t").topic_id;
  topics.Delete("t", 0, [](const auto&) {});
  topics.ReleaseNames();
  EXPECT_EQ(office.store.image().deleted_topics.at("t"), topic_id);
  office.Acknowledge();
  topics.ReleaseNames();
  EXPECT_TRUE(office.store.image().deleted_topics.empty());
}

}  // namespace
}  // namespace quorate::broker
