#include "broker/controller/fenced_writer.h"

#include "broker/controller/testing/test_office.h"
#include "broker/image/znodes.h"
#include "gtest/gtest.h"

namespace quorate::broker {
namespace {

TEST(FencedWriterTest, OnlyAFailedCheckOfTheEpochDeposes) {
  TestOffice office;
  EXPECT_FALSE(office.writer.Write({client::Delete{"/missing"}}).ok());
  EXPECT_FALSE(office.writer.is_deposed());
  ASSERT_TRUE(
      office.session->Write(client::SetData{kControllerEpochPath, "2"}).ok());
  EXPECT_FALSE(office.writer.Write({client::Create{.path = "/late"}}).ok());
  EXPECT_TRUE(office.writer.is_deposed());
  EXPECT_FALSE(office.session->Exists("/late").ok());
}

}  // namespace
}  // namespace quorate::broker
