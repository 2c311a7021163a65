#include "coord/runtime/listener.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include <future>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "coord/runtime/file_system.h"
#include "coord/runtime/idle_connections.h"
#include "coord/runtime/posix_file_system.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace quorate {
namespace {

using ::testing::HasSubstr;

constexpr int kDescriptors = 200;

void LimitDescriptors(int count) {
  rlimit limit = {};
  ASSERT_EQ(getrlimit(RLIMIT_NOFILE, &limit), 0);
  limit.rlim_cur = count;
  ASSERT_EQ(setrlimit(RLIMIT_NOFILE, &limit), 0);
}

class ListenerTest : public testing::Test {
 protected:
  void SetUp() override {
    LimitDescriptors(kDescriptors);
    Open("127.0.0.1");
  }
  void TearDown() override {
    listener_.reset();
    for (const int descriptor : open_) close(descriptor);
  }

  void Open(const std::string& host) {
    auto listener = Listener::Open({host, 0});
    ASSERT_TRUE(listener.ok()) << listener.status();
    listener_ = *std::move(listener);
  }
  void Start() {
    listener_->Start(
        [this](int connection) { accepted_.set_value(connection); });
  }
  int Connect() {
    sockaddr_in address = {};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    address.sin_port = htons(listener_->port());
    open_.push_back(socket(AF_INET, SOCK_STREAM, 0));
    EXPECT_EQ(connect(open_.back(), reinterpret_cast<sockaddr*>(&address),
                      sizeof(address)),
              0);
    return open_.back();
  }
  int AwaitAccepted() {
    open_.push_back(accepted_.get_future().get());
    return open_.back();
  }

  std::promise<int> accepted_;
  std::unique_ptr<Listener> listener_;
  std::vector<int> open_;
};

TEST_F(ListenerTest, ClosesConnectionsThatWouldTakeTheLastDescriptors) {
  const int client = Connect();
  while (open_.back() < kDescriptors - 20) open_.push_back(dup(client));
  Start();
  char byte = 0;
  EXPECT_EQ(read(client, &byte, 1), 0);
}

TEST_F(ListenerTest, TheOldestIdleConnectionMakesWayForANewOne) {
  std::vector<std::promise<int>> accepted(4);
  listener_->Start([&accepted, count = 0](int connection) mutable {
    AddClosableConnection(connection);
    accepted[count++].set_value(connection);
  });
  const auto connect_and_accept = [&](size_t index) {
    Connect();
    return accepted[index].get_future().get();
  };
  const int busy = connect_and_accept(0);
  sockaddr_in peer = {};
  socklen_t size = sizeof(peer);
  ASSERT_EQ(getpeername(busy, reinterpret_cast<sockaddr*>(&peer), &size), 0);
  const ConnectionInUse in_use("127.0.0.1:" +
                               std::to_string(ntohs(peer.sin_port)));
  const int oldest = connect_and_accept(1);
  const int newer = connect_and_accept(2);
  while (open_.back() < kDescriptors - 20) open_.push_back(dup(busy));
  Connect();
  pollfd ended = {oldest, POLLIN, 0};
  ASSERT_EQ(poll(&ended, 1, -1), 1);
  close(oldest);
  EXPECT_EQ(accepted[3].get_future().get(), oldest);
  for (const int connection : {busy, newer, oldest}) {
    EXPECT_EQ(send(connection, "x", 1, MSG_NOSIGNAL), 1);
    open_.push_back(connection);
  }
  listener_.reset();
}

TEST_F(ListenerTest, FilesDoNotTakeTheLastDescriptorsFromConnections) {
  const auto files = storage::MakePosixFileSystem();
  std::vector<std::unique_ptr<storage::File>> held;
  Connect();
  while (storage::FilesHeld() < kDescriptors - 20) {
    auto file = files->Open("/dev/null", storage::OpenMode::kRead);
    ASSERT_TRUE(file.ok()) << file.status();
    held.push_back(*std::move(file));
  }
  Start();
  EXPECT_GE(AwaitAccepted(), kDescriptors - 20);
}

TEST_F(ListenerTest, AcceptsAgainAfterAcceptHasFailed) {
  // All descriptors below the client's are in use.
  LimitDescriptors(Connect());
  Start();
  std::future<int> accepted = accepted_.get_future();
  EXPECT_EQ(accepted.wait_for(std::chrono::milliseconds(200)),
            std::future_status::timeout);
  LimitDescriptors(kDescriptors);
  open_.push_back(accepted.get());
  EXPECT_GE(open_.back(), 0);
}

TEST_F(ListenerTest, TheKernelProbesSilentClientsMoreThanOnce) {
  Start();
  Connect();
  const auto option = [connection = AwaitAccepted()](int level, int name) {
    int value = 0;
    socklen_t length = sizeof(value);
    EXPECT_EQ(getsockopt(connection, level, name, &value, &length), 0);
    return value;
  };
  EXPECT_NE(option(IPPROTO_TCP, TCP_NODELAY), 0);
  EXPECT_NE(option(SOL_SOCKET, SO_KEEPALIVE), 0);
  EXPECT_GT(option(IPPROTO_TCP, TCP_USER_TIMEOUT),
            1'000 * (option(IPPROTO_TCP, TCP_KEEPIDLE) +
                     option(IPPROTO_TCP, TCP_KEEPINTVL)));
}

TEST_F(ListenerTest, TheIpv6WildcardAcceptsIpv4Too) {
  Open("::");
  Start();
  Connect();
  EXPECT_GE(AwaitAccepted(), 0);
}

TEST_F(ListenerTest, SaysWhyItCannotListen) {
  const auto reason = [](const server::HostPort& address) {
    return Listener::Open(address).status().ToString();
  };
  EXPECT_THAT(reason({"localhost", static_cast<uint16_t>(listener_->port())}),
              HasSubstr("another program listens on that port"));
  // An address that is reserved for documentation.
  EXPECT_THAT(reason({"192.0.2.1", 7400}),
              HasSubstr("192.0.2.1:7400: this machine does not have"));
}

}  // namespace
}  // namespace quorate
