// Clients reach a server whose first address accepts no connection in time.

#include <chrono>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "coord/client/caller.h"
#include "coord/client/channel.h"
#include "coord/runtime/listener.h"
#include "grpcpp/channel.h"
#include "grpcpp/security/server_credentials.h"
#include "grpcpp/server.h"
#include "grpcpp/server_builder.h"
#include "gtest/gtest.h"
#include "proto/coord/v1/coord.grpc.pb.h"

namespace quorate::client {
namespace {

class SilentAddressTest : public testing::Test {
 protected:
  SilentAddressTest() {
    int port = 0;
    grpc::ServerBuilder builder;
    builder.AddListeningPort("127.0.0.1:0", grpc::InsecureServerCredentials(),
                             &port);
    builder.RegisterService(&service_);
    server_ = builder.BuildAndStart();
    // gRPC's notation for a list of addresses replaces a name server.
    name_ =
        absl::StrCat("ipv4:127.0.0.1:", silent_->port(), ",127.0.0.1:", port);
  }
  ~SilentAddressTest() override {
    server_->Shutdown(std::chrono::system_clock::now());
  }

  // It is never started, so it never answers.
  std::unique_ptr<Listener> silent_ = *Listener::Open({"127.0.0.1", 0});
  coord::v1::Coord::Service service_;
  std::unique_ptr<grpc::Server> server_;
  std::string name_;
};

TEST_F(SilentAddressTest, ACallerConnects) {
  Caller caller({name_});
  std::shared_ptr<grpc::Channel> channel;
  EXPECT_EQ(caller.Connect(name_, absl::Now() + absl::Seconds(30), channel),
            absl::OkStatus());
}

TEST_F(SilentAddressTest, AChannelThatTriesAllAddressesConnects) {
  for (const ChannelKind kind :
       {ChannelKind::kSlowClient, ChannelKind::kBrokerClient}) {
    EXPECT_TRUE(NewChannel(name_, {}, nullptr, kind)
                    ->WaitForConnected(std::chrono::system_clock::now() +
                                       std::chrono::seconds(30)));
  }
}

TEST_F(SilentAddressTest, AChannelConnectsToResolvedAddressesOfBothFamilies) {
  const std::string address = name_.substr(name_.find(',') + 1);
  for (const std::vector<std::string>& resolved :
       {std::vector<std::string>{address},
        {"[::1]:1", "[fe80::1%lo]:1", address}}) {
    EXPECT_TRUE(MakeResolvedChannel("nowhere.invalid:1", resolved,
                                    ChannelKind::kClient, nullptr)
                    ->WaitForConnected(std::chrono::system_clock::now() +
                                       std::chrono::seconds(30)));
  }
}

}  // namespace
}  // namespace quorate::client
