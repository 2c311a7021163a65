#include "broker/controller/image_publisher.h"

#include "broker/controller/testing/test_office.h"
#include "gtest/gtest.h"

namespace quorate::broker {
namespace {

TEST(ImagePublisherTest, AWaitEndsWithTheAnswerOrItsTimeout) {
  TestOffice office;
  ASSERT_TRUE(office.store.Load());
  std::vector<bool> results;
  for (const int64_t timeout_ms : {600'000, 0}) {
    office.publisher.AwaitBrokers(
        {1}, timeout_ms,
        [&](const absl::Status& status) { results.push_back(status.ok()); });
  }
  office.publisher.AnswerWaiters();
  EXPECT_EQ(results, std::vector<bool>{false});
  EXPECT_TRUE(office.publisher.Behind(1).contains(1));
  office.Acknowledge();
  EXPECT_EQ(results, (std::vector<bool>{false, true}));
}

}  // namespace
}  // namespace quorate::broker
