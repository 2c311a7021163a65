#include "tools/quorate/context.h"

#include <memory>
#include <sstream>
#include <string>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "coord/client/types.h"
#include "gmock/gmock.h"
#include "grpcpp/security/server_credentials.h"
#include "grpcpp/server.h"
#include "grpcpp/server_builder.h"
#include "gtest/gtest.h"
#include "proto/coord/v1/coord.grpc.pb.h"
#include "tools/common/console.h"
#include "tools/common/failure.h"
#include "tools/quorate/pin_file.h"

namespace quorate::tools {
namespace {

TEST(ContextTest, WhatBecameOfAWriteIsSaidBesideAPin) {
  // A member that takes a write and does not say what became of it.
  struct : coord::v1::Coord::Service {
    grpc::Status Call(grpc::ServerContext*, const coord::v1::CallRequest*,
                      coord::v1::CallResponse*) override {
      return {grpc::UNAVAILABLE, "the connection broke"};
    }
  } silent;
  int port = 0;
  grpc::ServerBuilder builder;
  builder.AddListeningPort("127.0.0.1:0", grpc::InsecureServerCredentials(),
                           &port);
  builder.RegisterService(&silent);
  const std::unique_ptr<grpc::Server> member = builder.BuildAndStart();
  const std::string pin_file = testing::TempDir() + "/pin";
  ASSERT_TRUE(SavePin(pin_file,
                      {.ensemble_id = std::string(16, 'e'), .highest_zxid = 7})
                  .ok());

  std::ostringstream out;
  std::ostringstream err;
  Console console{.out = out, .err = err};
  Context context(console, /*shell=*/false);
  context.options().endpoints = {absl::StrCat("127.0.0.1:", port)};
  context.options().pin_file = pin_file;
  const absl::Status status =
      context.Write(client::Create{.path = "/a"}).status();
  EXPECT_EQ(KindOf(status), "UnknownOutcome") << status;
  EXPECT_THAT(std::string(status.message()), testing::HasSubstr(pin_file));
}

}  // namespace
}  // namespace quorate::tools
