// What must hold for channels and servers with every version of gRPC.

#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <future>
#include <memory>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "coord/base/check.h"
#include "coord/runtime/grpc/channel.h"
#include "coord/runtime/grpc/server.h"
#include "coord/runtime/listener.h"
#include "coord/runtime/logger.h"
#include "coord/runtime/tls/gatekeeper.h"
#include "grpcpp/generic/async_generic_service.h"
#include "grpcpp/generic/generic_stub.h"
#include "gtest/gtest.h"

namespace quorate {
namespace {

constexpr char kMethod[] = "/Test/Call";
// Less than the minute that current versions of gRPC wait for a ping by
// default.
constexpr int kGiveUpMs = 45'000;

enum FrameType : char { kData = 0, kHeaders = 1, kSettings = 4 };
constexpr char kEndStream = 1;
constexpr char kEndHeaders = 4;

void Send(int socket, const std::string& bytes) {
  // It fails if the other end has hung up, which the tests notice by
  // themselves.
  (void)send(socket, bytes.data(), bytes.size(), MSG_NOSIGNAL);
}

// Returns a short HTTP/2 frame of the connection, or of its first call.
std::string Frame(FrameType type, char flags, const std::string& payload) {
  const char size = static_cast<char>(payload.size());
  const char stream = type == kSettings ? 0 : 1;
  return std::string{0, 0, size, type, flags, 0, 0, 0, stream} + payload;
}

std::string Header(const std::string& name, const std::string& value) {
  return std::string{0, static_cast<char>(name.size())} + name +
         static_cast<char>(value.size()) + value;
}

void ReadUntil(int socket, const std::string& text) {
  for (std::string read; !absl::StrContains(read, text);) {
    pollfd readable = {socket, POLLIN, 0};
    std::array<char, 256> bytes = {};
    ASSERT_EQ(poll(&readable, 1, kGiveUpMs), 1);
    const ssize_t count = recv(socket, bytes.data(), bytes.size(), 0);
    ASSERT_GT(count, 0);
    read.append(bytes.data(), count);
  }
}

// Calls a server that answers no ping. `answer` gets its socket once the call
// has arrived.
grpc::Status CallDeafServer(ChannelKind kind,
                            absl::FunctionRef<void(int socket)> answer) {
  std::promise<int> accepted;
  const auto listener = Listener::Open({"127.0.0.1", 0}).value();
  listener->Start([&accepted, is_first = true](int socket) mutable {
    if (std::exchange(is_first, false)) return accepted.set_value(socket);
    close(socket);  // The channel reconnects after it has dropped the server.
  });

  grpc::GenericStub stub(
      MakeGrpcChannel(absl::StrCat("127.0.0.1:", listener->port()), kind));
  grpc::ClientContext context;
  context.set_deadline(std::chrono::system_clock::now() +
                       std::chrono::milliseconds(kGiveUpMs));
  const grpc::Slice nothing;
  const grpc::ByteBuffer request(&nothing, 1);
  grpc::ByteBuffer response;
  grpc::CompletionQueue queue;
  grpc::Status status;
  const auto call = stub.PrepareUnaryCall(&context, kMethod, request, &queue);
  call->StartCall();
  call->Finish(&response, &status, &status);
  int socket = -1;
  std::thread server([&] {
    socket = accepted.get_future().get();
    Send(socket, Frame(kSettings, 0, ""));
    ReadUntil(socket, kMethod);
    answer(socket);
  });
  void* tag = nullptr;
  bool ok = false;
  QUORATE_CHECK(queue.Next(&tag, &ok));
  server.join();
  close(socket);
  return status;
}

TEST(ChannelTest, AFrozenPeerIsDropped) {
  const grpc::Status status =
      CallDeafServer(ChannelKind::kBetweenMembers, [](int) {});
  EXPECT_EQ(status.error_code(), grpc::StatusCode::UNAVAILABLE)
      << status.error_message();
}

// On a slow link, the answer to a ping waits behind the data.
TEST(ChannelTest, APeerThatIsStillSendingIsNotDropped) {
  const auto trickle = [](int socket) {
    constexpr char kBytes = 65;  // for longer than the ping timeout of 5 s
    Send(socket, Frame(kHeaders, kEndHeaders,
                       Header(":status", "200") +
                           Header("content-type", "application/grpc")));
    Send(socket, Frame(kData, 0, {0, 0, 0, 0, kBytes}));
    for (int i = 0; i < kBytes; ++i) {
      std::this_thread::sleep_for(std::chrono::milliseconds(100));
      Send(socket, Frame(kData, 0, "x"));
    }
    Send(socket,
         Frame(kHeaders, kEndHeaders | kEndStream, Header("grpc-status", "0")));
  };
  const grpc::Status status =
      CallDeafServer(ChannelKind::kBetweenBrokers, trickle);
  EXPECT_TRUE(status.ok()) << status.error_message();
}

class GrpcServerTest : public testing::Test {
 protected:
  void Start(bool ping_clients,
             absl::FunctionRef<void(grpc::ServerBuilder&)> add_services) {
    server_ = GrpcServer::Start({.address = "127.0.0.1:0",
                                 .max_receive_bytes = 1'000,
                                 .ping_clients = ping_clients,
                                 .gatekeeper = &gatekeeper_},
                                add_services)
                  .value();
  }

  std::string Address() const {
    return absl::StrCat("127.0.0.1:", server_->port());
  }

  server::Logger logger_{server::LogLevel::kError, server::LogFormat::kText};
  Gatekeeper gatekeeper_{nullptr, logger_};
  grpc::CallbackGenericService no_methods_;
  std::unique_ptr<GrpcServer> server_;
};

TEST_F(GrpcServerTest, AFrozenClientIsDropped) {
  Start(/*ping_clients=*/true, [&](grpc::ServerBuilder& builder) {
    builder.RegisterCallbackGenericService(&no_methods_);
  });
  sockaddr_in address = {};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  address.sin_port = htons(static_cast<uint16_t>(server_->port()));
  pollfd client = {socket(AF_INET, SOCK_STREAM, 0), POLLRDHUP, 0};
  ASSERT_EQ(connect(client.fd, reinterpret_cast<sockaddr*>(&address),
                    sizeof(address)),
            0);
  Send(client.fd, "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + Frame(kSettings, 0, ""));
  ReadUntil(client.fd, {kSettings, 0, 0, 0, 0, 0});
  EXPECT_EQ(poll(&client, 1, kGiveUpMs), 1);
  close(client.fd);
}

TEST_F(GrpcServerTest, CallsThatArriveTogetherAreAllAnswered) {
  constexpr int kCalls = 4'000;
  constexpr int kConnections = 8;
  grpc::AsyncGenericService service;
  std::unique_ptr<grpc::ServerCompletionQueue> queue;
  Start(/*ping_clients=*/false, [&](grpc::ServerBuilder& builder) {
    builder.RegisterAsyncGenericService(&service);
    queue = builder.AddCompletionQueue();
  });
  struct Call {
    grpc::ClientContext client;
    std::unique_ptr<grpc::GenericClientAsyncReaderWriter> sent;
    grpc::Status status;
    grpc::GenericServerContext server;
    grpc::GenericServerAsyncReaderWriter taken{&server};
  };
  std::vector<Call> calls(kCalls);
  std::vector<grpc::GenericStub> stubs;
  stubs.reserve(kConnections);
  for (int i = 0; i < kConnections; ++i)
    stubs.emplace_back(MakeGrpcChannel(Address(), ChannelKind::kSlowClient));
  for (int i = 0; i < kCalls; ++i) {
    Call& call = calls[i];
    call.client.set_deadline(std::chrono::system_clock::now() +
                             std::chrono::milliseconds(kGiveUpMs));
    call.sent =
        stubs[i % kConnections].PrepareCall(&call.client, kMethod, queue.get());
    call.sent->StartCall(&call);
  }
  void* tag = nullptr;
  bool ok = false;
  for (int i = 0; i < kCalls; ++i) ASSERT_TRUE(queue->Next(&tag, &ok));

  // Only now that all are sent does the server take them, one at a time.
  int ended = 0;
  auto next = calls.begin();
  const auto take_next = [&] {
    if (next == calls.end()) return;
    service.RequestCall(&next->server, &next->taken, queue.get(), queue.get(),
                        &service);
  };
  for (Call& call : calls) call.sent->Finish(&call.status, &ended);
  take_next();
  while (ended < kCalls && queue->Next(&tag, &ok)) {
    if (tag == &ended) ++ended;
    if (tag != &service) continue;
    (next++)->taken.Finish(grpc::Status::OK, &calls);
    take_next();
  }
  EXPECT_EQ(std::ranges::count_if(
                calls, [](const Call& call) { return call.status.ok(); }),
            kCalls);
  // With gRPC 1.51, only a thread that reads the queue closes the connections.
  std::thread reader([&] {
    while (queue->Next(&tag, &ok)) continue;
  });
  server_->Shutdown();
  queue->Shutdown();
  reader.join();
  calls.clear();
  server_.reset();
}

}  // namespace
}  // namespace quorate
