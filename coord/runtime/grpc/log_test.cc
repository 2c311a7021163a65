#include "coord/runtime/grpc/log.h"

#include <sstream>

#include "coord/runtime/logger.h"
#include "gmock/gmock.h"
#include "google/protobuf/wrappers.pb.h"
#include "grpcpp/create_channel.h"
#include "grpcpp/security/credentials.h"
#include "grpcpp/support/channel_arguments.h"
#include "gtest/gtest.h"

namespace quorate {
namespace {

void MakeGrpcComplain() {
  grpc::ChannelArguments arguments;
  arguments.SetString(GRPC_ARG_ENABLE_HTTP_PROXY, "not a number");
  grpc::CreateCustomChannel("127.0.0.1:1", grpc::InsecureChannelCredentials(),
                            arguments);
}

TEST(GrpcLogTest, TheLibrariesWriteToTheLoggerAndNotToStderr) {
  std::ostringstream out;
  server::Logger logger(server::LogLevel::kInfo, server::LogFormat::kText, out);
  testing::internal::CaptureStderr();
  {
    const GrpcLog log(logger);
    MakeGrpcComplain();
    EXPECT_FALSE(
        google::protobuf::StringValue().ParseFromString("\x0a\x01\xff"));
  }
  MakeGrpcComplain();
  EXPECT_EQ(testing::internal::GetCapturedStderr(), "");
  EXPECT_THAT(out.str(), testing::HasSubstr(GRPC_ARG_ENABLE_HTTP_PROXY));
}

}  // namespace
}  // namespace quorate
