#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <memory>
#include <utility>
#include <vector>

#include "coord/runtime/file_system.h"
#include "coord/runtime/posix_file_system.h"
#include "gtest/gtest.h"

namespace quorate::server {
namespace {

// A listener whom nobody waits for does not block.
class AcceptTest : public testing::Test {
 protected:
  void SetUp() override {
    rlimit limit = {};
    ASSERT_EQ(getrlimit(RLIMIT_NOFILE, &limit), 0);
    limit.rlim_cur = 200;
    ASSERT_EQ(setrlimit(RLIMIT_NOFILE, &limit), 0);
    listener_ = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
    ASSERT_EQ(listen(listener_, 200), 0);
    socklen_t length = sizeof(address_);
    ASSERT_EQ(getsockname(listener_, AsSockaddr(), &length), 0);
  }
  ~AcceptTest() override {
    close(listener_);
    for (const int open : open_) close(open);
  }
  sockaddr* AsSockaddr() { return reinterpret_cast<sockaddr*>(&address_); }

  void Dial() {
    open_.push_back(socket(AF_INET, SOCK_STREAM, 0));
    ASSERT_EQ(connect(open_.back(), AsSockaddr(), sizeof(address_)), 0);
  }
  // Uses up descriptors, but for `left`.
  void Leave(int left) {
    do {
      open_.push_back(dup(listener_));
      ASSERT_GE(open_.back(), 0);
    } while (open_.back() < 199 - left);
  }

  sockaddr_in address_ = {};
  int listener_ = -1;
  std::vector<int> open_;
};

TEST_F(AcceptTest, ConnectionsDoNotTakeTheLastEighth) {
  Dial();
  open_.push_back(accept4(listener_, nullptr, nullptr, 0));
  EXPECT_GE(open_.back(), 0);
  Dial();
  open_.push_back(accept(listener_, nullptr, nullptr));
  EXPECT_GE(open_.back(), 0);

  Dial();
  Dial();
  Leave(20);
  EXPECT_EQ(accept(listener_, nullptr, nullptr), -1);
  EXPECT_EQ(errno, EMFILE);
  EXPECT_EQ(accept4(listener_, nullptr, nullptr, 0), -1);
  EXPECT_EQ(errno, EAGAIN) << "the other one is closed, too";
}

TEST_F(AcceptTest, FilesDoNotTakeTheLastOfConnections) {
  const auto files = storage::MakePosixFileSystem();
  std::vector<std::unique_ptr<storage::File>> held;
  Dial();
  do {
    auto file = files->Open("/dev/null", storage::OpenMode::kRead);
    ASSERT_TRUE(file.ok()) << file.status();
    held.push_back(*std::move(file));
  } while (storage::FilesHeld() < 180);
  open_.push_back(accept4(listener_, nullptr, nullptr, 0));
  EXPECT_GE(open_.back(), 0);
}

TEST_F(AcceptTest, TheKernelFindsOutWhoVanished) {
  Dial();
  open_.push_back(accept4(listener_, nullptr, nullptr, 0));
  const auto option = [this](int level, int name) {
    int value = 0;
    socklen_t length = sizeof(value);
    EXPECT_EQ(getsockopt(open_.back(), level, name, &value, &length), 0);
    return value;
  };
  EXPECT_NE(option(SOL_SOCKET, SO_KEEPALIVE), 0);
  // It asks more than once before it gives up.
  EXPECT_GT(option(IPPROTO_TCP, TCP_USER_TIMEOUT),
            1'000 * (option(IPPROTO_TCP, TCP_KEEPIDLE) +
                     option(IPPROTO_TCP, TCP_KEEPINTVL)));
}

}  // namespace
}  // namespace quorate::server
