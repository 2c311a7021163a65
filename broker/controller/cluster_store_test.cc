#include "broker/controller/cluster_store.h"

#include "broker/controller/testing/test_office.h"
#include "broker/error/broker_error.h"
#include "gtest/gtest.h"

namespace quorate::broker {
namespace {

TEST(ClusterStoreTest, YieldsAnImageForEachChangeAndReloadsAfterAFailure) {
  TestOffice office;
  ClusterStore& store = office.store;
  ASSERT_TRUE(store.Load());
  EXPECT_EQ(store.TakeChangedImage()->version, 1);
  EXPECT_EQ(store.TakeChangedImage(), nullptr);

  EXPECT_FALSE(store.SetIsolated(false).ok()) << "the znode does not exist";
  EXPECT_TRUE(Is(store.CheckReady(), ErrorKind::kNotReady));
  ASSERT_TRUE(store.Load());
  EXPECT_TRUE(store.CheckReady().ok());
  EXPECT_EQ(store.TakeChangedImage()->version, 2);
}

}  // namespace
}  // namespace quorate::broker
