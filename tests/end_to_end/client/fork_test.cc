// A fork needs a process in which no other test has left a thread of gRPC.

#include <sys/wait.h>
#include <unistd.h>

#include <chrono>
#include <cstddef>
#include <filesystem>
#include <iterator>
#include <thread>

#include "coord/client/session.h"
#include "gtest/gtest.h"
#include "tests/end_to_end/client/ensemble.h"

namespace quorate::client {
namespace {

std::ptrdiff_t CountThreads() {
  return std::distance(std::filesystem::directory_iterator("/proc/self/task"),
                       std::filesystem::directory_iterator());
}

TEST(ForkTest, AChildOpensASessionAfterItsParentHasDestroyedOne) {
  const Ensemble ensemble(1);
  const auto reads = [&] {
    const auto session = Session::Open(ensemble.Options());
    return session.ok() && (*session)->Exists("/").ok();
  };
  const auto child_reads = [&] {
    const pid_t child = fork();
    if (child == 0) {
      alarm(90);
      _exit(reads() ? 0 : 1);
    }
    int status = -1;
    return waitpid(child, &status, 0) == child && status == 0;
  };
  // A child waits for the member, because gRPC keeps its threads until the
  // back-off of a failed connection is over.
  ASSERT_TRUE(child_reads());
  // A sanitizer starts a thread of its own together with the first other one.
  std::thread([] {}).join();
  const std::ptrdiff_t before = CountThreads();
  ASSERT_TRUE(reads());
  for (int round = 0; round < 3'000 && CountThreads() > before; ++round)
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  ASSERT_LE(CountThreads(), before);
  EXPECT_TRUE(child_reads());
}

}  // namespace
}  // namespace quorate::client
