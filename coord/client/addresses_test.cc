#include "coord/client/addresses.h"

#include "absl/status/status.h"
#include "coord/client/admin.h"
#include "coord/client/session.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace quorate::client {
namespace {

TEST(EndpointLists, AnAdminClientAcceptsAPrintedList) {
  const auto admin = AdminClient::Create(
      {.endpoints = {"127.0.0.1:1, 127.0.0.1:2", "[::1]:3"}});
  ASSERT_TRUE(admin.ok()) << admin.status();
  EXPECT_THAT((*admin)->endpoints(),
              testing::ElementsAre("127.0.0.1:1", "127.0.0.1:2", "[::1]:3"));
}

TEST(EndpointLists, ASessionChecksEachEndpointOfAList) {
  const absl::Status status =
      Session::Open({.endpoints = {"127.0.0.1,127.0.0.1:2"}}).status();
  EXPECT_EQ(status.code(), absl::StatusCode::kInvalidArgument) << status;
}

}  // namespace
}  // namespace quorate::client
