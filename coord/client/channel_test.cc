#include "coord/client/channel.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <chrono>
#include <cstdlib>
#include <memory>
#include <string>
#include <thread>

#include "absl/strings/str_cat.h"
#include "coord/base/check.h"
#include "grpcpp/channel.h"
#include "grpcpp/generic/generic_stub.h"
#include "gtest/gtest.h"

namespace quorate::client {
namespace {

// A member that is stopped: its system takes connections, it says nothing.
class SilentMember {
 public:
  SilentMember() : listener_(socket(AF_INET, SOCK_STREAM, 0)) {
    sockaddr_in address = {};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof(address);
    auto* const any = reinterpret_cast<sockaddr*>(&address);
    EXPECT_EQ(bind(listener_, any, size), 0);
    EXPECT_EQ(listen(listener_, 1), 0);
    EXPECT_EQ(getsockname(listener_, any, &size), 0);
    endpoint_ = absl::StrCat("127.0.0.1:", ntohs(address.sin_port));
  }
  ~SilentMember() { close(listener_); }

  const std::string& endpoint() const { return endpoint_; }
  int Accept() const { return accept(listener_, nullptr, nullptr); }
  // Makes Accept() fail, also if it is waiting.
  void StopListening() const { shutdown(listener_, SHUT_RDWR); }

 private:
  const int listener_;
  std::string endpoint_;
};

// What the other side sends until it closes the connection.
void ReadToEnd(int connection) {
  char bytes[512];
  while (read(connection, bytes, sizeof(bytes)) > 0) {
  }
}

TEST(ChannelTest, OneGivenUpWhileItConnectsLeavesNoConnection) {
  // Else gRPC looks at a connection without calls every 5 s only.
  setenv("GRPC_CLIENT_CHANNEL_BACKUP_POLL_INTERVAL_MS", "50", 1);
  const SilentMember member;
  std::shared_ptr<grpc::Channel> channel = NewChannel(member.endpoint());
  channel->GetState(/*try_to_connect=*/true);
  const int connection = member.Accept();
  char hello = 0;
  ASSERT_EQ(read(connection, &hello, 1), 1);
  channel.reset();
  // The member goes on: empty settings of HTTP/2 are its first word.
  const char settings[9] = {0, 0, 0, 4, 0, 0, 0, 0, 0};
  ASSERT_EQ(write(connection, settings, sizeof(settings)), 9);
  ReadToEnd(connection);  // for ever, if the client forgets it
  close(connection);
}

// Greets the client, and returns whether it then begins a large request.
bool ReceivesLargeRequest(int connection) {
  const char settings[9] = {0, 0, 0, 4, 0, 0, 0, 0, 0};
  char bytes[10'000];
  return send(connection, settings, sizeof(settings), MSG_NOSIGNAL) == 9 &&
         recv(connection, bytes, sizeof(bytes), MSG_WAITALL) == sizeof(bytes);
}

TEST(ChannelTest, ALargeCallThatTheMemberHasNotSeenIsResent) {
  const SilentMember member;
  bool is_resent = false;
  std::jthread server([&] {
    const int first = member.Accept();
    EXPECT_TRUE(ReceivesLargeRequest(first));
    // This GOAWAY says that no call was accepted.
    const char goaway[17] = {0, 0, 8, 7};
    EXPECT_EQ(send(first, goaway, sizeof(goaway), MSG_NOSIGNAL), 17);
    const int second = member.Accept();
    is_resent = ReceivesLargeRequest(second);
    close(first);
    close(second);
  });
  grpc::GenericStub stub(
      MakeGrpcChannel(member.endpoint(), ChannelKind::kClient));
  grpc::CompletionQueue queue;
  grpc::ClientContext context;
  const grpc::Slice data(std::string(1'000'000, 'x'));
  grpc::ByteBuffer reply;
  grpc::Status status;
  const auto call = stub.PrepareUnaryCall(&context, "/any/Method",
                                          grpc::ByteBuffer(&data, 1), &queue);
  call->StartCall();
  call->Finish(&reply, &status, /*tag=*/nullptr);
  void* tag = nullptr;
  bool ok = false;
  queue.Next(&tag, &ok);
  member.StopListening();
  server.join();
  EXPECT_TRUE(is_resent) << status.error_message();
}

// With gRPC's retry layer, some of these calls never end.
TEST(ChannelTest, AStreamEndsIfItIsCancelledWhileItsConnectionFails) {
  const std::string closed = SilentMember().endpoint();
  for (int round = 0; round < 3'000; ++round) {
    grpc::GenericStub stub(
        MakeGrpcChannel(closed, ChannelKind::kBetweenMembers));
    grpc::CompletionQueue queue;
    grpc::ClientContext context;
    grpc::ByteBuffer message;
    grpc::Status status;
    const auto stream = stub.PrepareCall(&context, "/any/Method", &queue);
    const auto await_operation = [&] {
      void* tag = nullptr;
      bool ok = false;
      // A lost call would also hang the destructors.
      QUORATE_CHECK(queue.AsyncNext(&tag, &ok,
                                    std::chrono::system_clock::now() +
                                        std::chrono::seconds(30)) ==
                    grpc::CompletionQueue::GOT_EVENT);
    };
    stream->StartCall(&context);
    stream->Read(&message, &message);
    const std::jthread canceller([&] {
      std::this_thread::sleep_for(std::chrono::microseconds(round % 300));
      context.TryCancel();
    });
    await_operation();
    await_operation();
    stream->Finish(&status, &status);
    await_operation();
    EXPECT_FALSE(status.ok());
  }
}

}  // namespace
}  // namespace quorate::client
