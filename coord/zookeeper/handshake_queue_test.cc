#include "coord/zookeeper/handshake_queue.h"

#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <string>
#include <vector>

#include "gtest/gtest.h"

namespace quorate::zookeeper {
namespace {

TEST(HandshakeQueueTest, FinishesHandshakesFirstAndSignsForNoClientThatLeft) {
  HandshakeQueue queue;
  std::vector<std::string> ran;
  const auto add = [&](const char* name, bool is_first, bool closes) {
    std::array<int, 2> ends = {};
    ASSERT_EQ(socketpair(AF_UNIX, SOCK_STREAM, 0, ends.data()), 0);
    ASSERT_EQ(write(ends[1], "hello", 5), 5);
    if (closes) shutdown(ends[1], SHUT_WR);
    queue.Add({ends[0], is_first, [&ran, name, ends](bool has_left) {
                 ran.push_back(std::string(name) +
                               (has_left ? " has left" : ""));
                 for (const int end : ends) close(end);
               }});
  };
  add("old", /*is_first=*/true, /*closes=*/false);
  add("impatient", /*is_first=*/true, /*closes=*/true);
  add("begun", /*is_first=*/false, /*closes=*/true);
  add("new", /*is_first=*/true, /*closes=*/false);
  for (int i = 0; i < 4; ++i) queue.RunNext();
  EXPECT_EQ(ran, (std::vector<std::string>{"begun", "impatient has left", "new",
                                           "old"}));
}

}  // namespace
}  // namespace quorate::zookeeper
