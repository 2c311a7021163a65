// The client against gRPC's own server, and against peers that are none.

#include "tools/bench/net/grpc_connection.h"

#include <arpa/inet.h>
#include <grpc/grpc.h>
#include <grpcpp/generic/async_generic_service.h>
#include <grpcpp/security/server_credentials.h>
#include <grpcpp/server.h>
#include <grpcpp/server_builder.h>
#include <grpcpp/support/byte_buffer.h>
#include <grpcpp/support/slice.h>
#include <grpcpp/support/status.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "coord/runtime/monotonic_clock.h"
#include "gtest/gtest.h"
#include "tools/bench/net/endpoint.h"
#include "tools/bench/net/poller.h"

namespace quorate::tools {
namespace {

constexpr absl::string_view kEcho = "/test.Test/Echo";
constexpr absl::string_view kFail = "/test.Test/Fail";
constexpr int32_t kUnavailable = 14;
const std::string kDetails("\0\1\xff details", 11);

// Sends each message back until the client has said its last one.
class Echo final : public grpc::ServerGenericBidiReactor {
 public:
  Echo() { StartRead(&message_); }
  void OnReadDone(bool ok) override {
    if (!ok) return Finish(grpc::Status::OK);
    StartWrite(&message_);
  }
  void OnWriteDone(bool ok) override {
    if (!ok) return Finish(grpc::Status::OK);
    StartRead(&message_);
  }
  void OnDone() override { delete this; }

 private:
  grpc::ByteBuffer message_;
};

class Fail final : public grpc::ServerGenericBidiReactor {
 public:
  Fail() { Finish(grpc::Status(grpc::StatusCode::NOT_FOUND, "no", kDetails)); }
  void OnDone() override { delete this; }
};

class EchoServer final : grpc::CallbackGenericService {
 public:
  EchoServer() {
    grpc::ServerBuilder builder;
    int port = 0;
    builder.AddListeningPort("127.0.0.1:0", grpc::InsecureServerCredentials(),
                             &port);
    builder.RegisterCallbackGenericService(this);
    server_ = builder.BuildAndStart();
    endpoint_ = Resolve({absl::StrCat("127.0.0.1:", port)})[0];
  }

  const Endpoint& endpoint() const { return endpoint_; }
  // Takes no more calls, and returns when the last one has ended.
  void Shutdown() { server_->Shutdown(); }

 private:
  grpc::ServerGenericBidiReactor* CreateReactor(
      grpc::GenericCallbackServerContext* context) override {
    if (context->method() == kFail) return new Fail;
    return new Echo;
  }

  std::unique_ptr<grpc::Server> server_;
  Endpoint endpoint_;
};

// A port of this machine where no gRPC server is.
class Port {
 public:
  Port() : socket_(socket(AF_INET, SOCK_STREAM, 0)) {
    sockaddr_in address = {};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof(address);
    auto* const any = reinterpret_cast<sockaddr*>(&address);
    EXPECT_EQ(bind(socket_, any, size), 0);
    EXPECT_EQ(getsockname(socket_, any, &size), 0);
    endpoint_ =
        Resolve({absl::StrCat("127.0.0.1:", ntohs(address.sin_port))})[0];
  }
  Port(const Port&) = delete;
  Port& operator=(const Port&) = delete;
  ~Port() { close(socket_); }

  const Endpoint& endpoint() const { return endpoint_; }
  // Without it, connections are refused.
  void Listen() { EXPECT_EQ(listen(socket_, 1), 0); }
  int Accept() const { return accept(socket_, nullptr, nullptr); }

 private:
  const int socket_;
  Endpoint endpoint_;
};

struct Call final : GrpcCall {
  void OnMessage(absl::string_view message) override {
    messages.emplace_back(message);
    if (cancels) Cancel();
  }
  void OnEnd(int32_t with, const std::string& and_details) override {
    code = with;
    details = and_details;
  }
  void Say(absl::string_view text, bool is_last = false) {
    message().append(text.data(), text.size());
    EndMessage(is_last);
  }

  std::vector<std::string> messages;
  std::optional<int32_t> code;  // once it has ended
  std::string details;
  bool cancels = false;  // at the first message
};

class GrpcConnectionTest : public testing::Test {
 protected:
  // Without it, gRPC ends with each server, and may then wait 10 s for a thread
  // that looks at closed connections.
  static void SetUpTestSuite() { grpc_init(); }

  std::shared_ptr<GrpcConnection> To(const Endpoint& endpoint) {
    return std::make_shared<GrpcConnection>(poller_, endpoint);
  }
  template <typename Condition>
  void PollUntil(const Condition& condition) {
    while (!condition()) poller_.Poll(MonotonicNs() + 20'000'000);
  }
  void PollUntilEnd(const Call& call) {
    PollUntil([&call] { return call.code.has_value(); });
  }

  Poller poller_;
};

TEST_F(GrpcConnectionTest, CallsShareAConnection) {
  EchoServer server;
  const auto connection = To(server.endpoint());
  Call one;
  Call other;
  one.Start(connection, kEcho);
  other.Start(connection, kEcho);
  one.Say("1");
  one.Say("");
  other.Say("2", /*is_last=*/true);
  connection->Flush();
  PollUntilEnd(other);
  PollUntil([&one] { return one.messages.size() == 2; });
  EXPECT_EQ(other.code, 0);
  EXPECT_EQ(other.messages, std::vector<std::string>({"2"}));
  EXPECT_FALSE(one.code.has_value());
  one.Say("3", /*is_last=*/true);
  connection->Flush();
  PollUntilEnd(one);
  EXPECT_EQ(one.messages, std::vector<std::string>({"1", "", "3"}));
}

TEST_F(GrpcConnectionTest, AnErrorHasDetails) {
  EchoServer server;
  const auto connection = To(server.endpoint());
  Call call;
  call.Start(connection, kFail);
  connection->Flush();
  PollUntilEnd(call);
  EXPECT_EQ(call.code, 5);
  EXPECT_EQ(call.details, kDetails);
  // The same object may call again.
  call.code.reset();
  call.Start(connection, kEcho);
  call.Say("again", /*is_last=*/true);
  connection->Flush();
  PollUntilEnd(call);
  EXPECT_EQ(call.code, 0);
  EXPECT_EQ(call.details, "");
}

// Many frames each way, and more than the server's windows.
TEST_F(GrpcConnectionTest, LargeMessages) {
  EchoServer server;
  const auto connection = To(server.endpoint());
  std::string large;
  for (int i = 0; large.size() < 3'000'000; ++i) absl::StrAppend(&large, i);
  Call call;
  call.Start(connection, kEcho);
  call.Say(large);
  call.Say("small");
  call.Say(large, /*is_last=*/true);
  connection->Flush();
  PollUntilEnd(call);
  EXPECT_EQ(call.code, 0);
  ASSERT_EQ(call.messages.size(), 3);
  EXPECT_TRUE(call.messages[0] == large);
  EXPECT_EQ(call.messages[1], "small");
  EXPECT_TRUE(call.messages[2] == large);
}

TEST_F(GrpcConnectionTest, NothingIsToldOfACallThatWasGivenUp) {
  EchoServer server;
  const auto connection = To(server.endpoint());
  Call given_up;
  Call other;
  given_up.cancels = true;
  given_up.Start(connection, kEcho);
  other.Start(connection, kEcho);
  given_up.Say("1");
  given_up.Say("2");
  connection->Flush();
  PollUntil([&given_up] { return !given_up.is_under_way(); });
  other.Say("3", /*is_last=*/true);
  connection->Flush();
  PollUntilEnd(other);
  EXPECT_EQ(given_up.messages, std::vector<std::string>({"1"}));
  EXPECT_FALSE(given_up.code.has_value());
}

TEST_F(GrpcConnectionTest, AServerThatStopsLetsCallsEnd) {
  EchoServer server;
  const auto connection = To(server.endpoint());
  Call call;
  call.Start(connection, kEcho);
  call.Say("1");
  connection->Flush();
  PollUntil([&call] { return !call.messages.empty(); });
  std::thread stopping([&server] { server.Shutdown(); });
  PollUntil([&connection] { return !connection->TakesCalls(); });
  EXPECT_FALSE(call.code.has_value());
  call.Say("2", /*is_last=*/true);
  connection->Flush();
  PollUntilEnd(call);
  stopping.join();
  EXPECT_EQ(call.code, 0);
  EXPECT_EQ(call.messages, std::vector<std::string>({"1", "2"}));
}

TEST_F(GrpcConnectionTest, AServerThatStopsTakesNoMoreCalls) {
  Port port;
  port.Listen();
  const auto connection = To(port.endpoint());
  Call call;
  call.Start(connection, kEcho);  // not sent yet
  const int peer = port.Accept();
  // Empty SETTINGS, and a GOAWAY that knows of no stream.
  const std::array<char, 26> frames = {0, 0, 0, 4, 0, 0, 0, 0, 0,
                                       0, 0, 8, 7, 0, 0, 0, 0, 0};
  ASSERT_EQ(write(peer, frames.data(), frames.size()), frames.size());
  PollUntilEnd(call);
  EXPECT_EQ(call.code, kUnavailable);
  EXPECT_FALSE(connection->TakesCalls());
  close(peer);
}

TEST_F(GrpcConnectionTest, NobodyListens) {
  const Port port;
  const std::vector<Endpoint> endpoints = {
      port.endpoint(), Resolve({"no port"})[0], Resolve({"[::1:5"})[0]};
  for (const Endpoint& endpoint : endpoints) {
    Call call;
    const auto connection = To(endpoint);
    call.Start(connection, kEcho);
    connection->Flush();
    PollUntilEnd(call);
    EXPECT_EQ(call.code, kUnavailable) << endpoint.name;
    EXPECT_FALSE(connection->TakesCalls());
  }
}

TEST_F(GrpcConnectionTest, TheNextAddressIsTried) {
  const Port port;
  EchoServer server;
  Endpoint endpoint = port.endpoint();
  endpoint.addresses.push_back(server.endpoint().addresses[0]);
  const auto connection = To(endpoint);
  Call call;
  call.Start(connection, kEcho);
  call.Say("1", /*is_last=*/true);
  connection->Flush();
  PollUntilEnd(call);
  EXPECT_EQ(call.code, 0);
}

TEST_F(GrpcConnectionTest, TheConnectionIsCut) {
  Port port;
  port.Listen();
  Call call;
  call.Start(To(port.endpoint()), kEcho);
  call.connection().Flush();
  close(port.Accept());
  PollUntilEnd(call);
  EXPECT_EQ(call.code, kUnavailable);
}

TEST_F(GrpcConnectionTest, ThePeerSpeaksAnotherLanguage) {
  Port port;
  port.Listen();
  Call call;
  call.Start(To(port.endpoint()), kEcho);
  call.connection().Flush();
  const int peer = port.Accept();
  const absl::string_view answer = "HTTP/1.1 400 Bad Request\r\n\r\n";
  ASSERT_EQ(write(peer, answer.data(), answer.size()), answer.size());
  PollUntilEnd(call);
  EXPECT_EQ(call.code, kUnavailable);
  close(peer);
}

}  // namespace
}  // namespace quorate::tools
