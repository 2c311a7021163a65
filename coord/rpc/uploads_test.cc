#include "coord/rpc/uploads.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "coord/base/check.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace quorate::rpc {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

class UploadsTest : public testing::Test {
 protected:
  struct Link {
    int client = -1;
    int server = -1;
    std::string peer;
  };

  ~UploadsTest() override {
    for (const int socket : sockets_) close(socket);
  }

  Link Connect() {
    sockaddr_in address = {};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    auto* generic = reinterpret_cast<sockaddr*>(&address);
    socklen_t size = sizeof(address);
    const int port = socket(AF_INET, SOCK_STREAM, 0);
    const int client = socket(AF_INET, SOCK_STREAM, 0);
    const int on = 1;
    QUORATE_CHECK(
        bind(port, generic, size) == 0 && listen(port, 1) == 0 &&
        getsockname(port, generic, &size) == 0 &&
        connect(client, generic, size) == 0 &&
        setsockopt(client, IPPROTO_TCP, TCP_NODELAY, &on, sizeof(on)) == 0);
    const int server = accept(port, nullptr, nullptr);
    sockets_.insert(sockets_.end(), {port, client, server});
    uploads_.Add(server);
    return {client, server, BorrowedSocket(server).peer()};
  }

  // The client sends the bytes, and the server reads them as gRPC would.
  static void Upload(const Link& link, size_t bytes) {
    std::string piece(20'000, 'x');
    while (bytes > 0) {
      const size_t size = std::min(bytes, piece.size());
      const auto all = static_cast<ssize_t>(size);
      ASSERT_EQ(send(link.client, piece.data(), size, MSG_NOSIGNAL), all);
      ASSERT_EQ(recv(link.server, piece.data(), size, MSG_WAITALL), all);
      bytes -= size;
    }
  }

  std::vector<std::string> ClosedAt(int64_t now_ms) {
    std::vector<std::string> peers;
    for (const auto& closed : uploads_.Enforce(now_ms))
      peers.push_back(closed.peer);
    return peers;
  }

  Uploads uploads_{1'000'000};
  std::vector<int> sockets_;
};

TEST_F(UploadsTest, ClosesTheLongestStalledOnlyWhenMemoryRunsOut) {
  const Link slow = Connect();
  const Link frozen = Connect();
  Upload(slow, 400'000);
  Upload(frozen, 400'000);
  EXPECT_THAT(ClosedAt(0), IsEmpty());
  Upload(slow, 20'000);
  Upload(frozen, 17);  // A ping is no progress.
  EXPECT_THAT(ClosedAt(60'000), IsEmpty());
  Upload(Connect(), 400'000);
  EXPECT_THAT(ClosedAt(60'100), ElementsAre(frozen.peer));
  char byte = 0;
  EXPECT_EQ(recv(frozen.client, &byte, 1, 0), 0);
  EXPECT_THAT(ClosedAt(60'200), IsEmpty());
}

TEST_F(UploadsTest, ASmallUploadOutlastsLargeOnesUnlessItIsFrozen) {
  const Link small = Connect();
  Upload(small, 200'000);
  EXPECT_THAT(ClosedAt(0), IsEmpty());
  const Link large = Connect();
  Upload(large, 900'000);
  EXPECT_THAT(ClosedAt(100), ElementsAre(large.peer));
  Upload(Connect(), 900'000);
  EXPECT_THAT(ClosedAt(5'000), ElementsAre(small.peer));
}

TEST_F(UploadsTest, CountsNeitherDeliveredMessagesNorMembersNorTheDeparted) {
  const Link served = Connect();
  Upload(served, 490'000);
  const Link departed = Connect();
  Upload(departed, 490'000);
  EXPECT_THAT(ClosedAt(0), IsEmpty());
  uploads_.MeterOf(served.peer)->CountMessage(490'000);
  close(departed.server);
  std::erase(sockets_, departed.server);
  const Link member = Connect();
  uploads_.MeterOf(member.peer)->Exempt();
  Upload(member, 2'000'000);
  Upload(Connect(), 900'000);
  EXPECT_THAT(ClosedAt(5'000), IsEmpty());
}

}  // namespace
}  // namespace quorate::rpc
