#include "coord/zookeeper/delivery_queue.h"

#include <cstdint>
#include <vector>

#include "gtest/gtest.h"

namespace quorate::zookeeper {
namespace {

DeliveryQueue::Batch BatchFor(uint64_t connection) {
  return {{{connection}, replica::Reply()}};
}

TEST(DeliveryQueueTest, AsksForOneWakeUpUntilAllIsTakenInOrder) {
  DeliveryQueue queue;
  for (int time = 0; time < 2; ++time) {
    EXPECT_TRUE(queue.Push(BatchFor(1)));
    EXPECT_FALSE(queue.Push(BatchFor(2)));
    const std::vector<DeliveryQueue::Batch> taken = queue.TakeAll();
    ASSERT_EQ(taken.size(), 2U);
    EXPECT_EQ(taken[0][0].connection.value, 1U);
    EXPECT_EQ(taken[1][0].connection.value, 2U);
  }
}

TEST(DeliveryQueueTest, APromiseCoversOnlyWhatComesBeforeItIsKept) {
  DeliveryQueue queue;
  queue.PromiseToTake();
  EXPECT_FALSE(queue.Push(BatchFor(1)));
  EXPECT_EQ(queue.TakeAll().size(), 1U);
  queue.PromiseToTake();
  EXPECT_TRUE(queue.TakeAll().empty());
  EXPECT_TRUE(queue.Push(BatchFor(2)));
}

}  // namespace
}  // namespace quorate::zookeeper
