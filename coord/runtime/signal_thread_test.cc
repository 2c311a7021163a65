#include "coord/runtime/signal_thread.h"

#include <signal.h>
#include <unistd.h>

#include <atomic>
#include <future>
#include <vector>

#include "gtest/gtest.h"

namespace quorate::server {
namespace {

// Which of these signals is taken first. Leaves none of them blocked.
int FirstOf(const std::vector<int>& numbers) {
  sigset_t before;
  pthread_sigmask(SIG_SETMASK, nullptr, &before);
  std::promise<int> first;
  std::future<int> taken = first.get_future();
  {
    std::atomic<bool> is_first = true;
    const SignalThread thread([&](int number) {
      if (is_first.exchange(false)) first.set_value(number);
    });
    for (const int number : numbers) kill(getpid(), number);
    taken.wait();
  }
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
  return taken.get();
}

TEST(SignalThreadTest, TakesWhatEndsAProgram) {
  signal(SIGHUP, SIG_DFL);
  for (const int number : {SIGTERM, SIGINT, SIGHUP}) {
    EXPECT_EQ(FirstOf({number}), number);
  }
}

TEST(SignalThreadTest, LeavesAHangUpAloneThatNohupHasItIgnore) {
  signal(SIGHUP, SIG_IGN);
  EXPECT_EQ(FirstOf({SIGHUP, SIGTERM}), SIGTERM);
}

}  // namespace
}  // namespace quorate::server
