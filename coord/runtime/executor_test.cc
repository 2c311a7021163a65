#include "coord/runtime/executor.h"

#include <algorithm>
#include <future>
#include <latch>
#include <memory>
#include <string>
#include <vector>

#include "gtest/gtest.h"

namespace quorate {
namespace {

TEST(ExecutorTest, TimersAndTheQueueTakeTurns) {
  std::vector<std::string> ran;
  std::promise<void> all;
  std::promise<void> begun;
  std::promise<void> posted;
  // The last: its thread ends before what the tasks use.
  Executor tasks(1);
  const auto note = [&](const std::string& name) {
    return [&, name] {
      ran.push_back(name);
      if (ran.size() == 6) all.set_value();
    };
  };
  tasks.Run([&] {
    begun.set_value();
    posted.get_future().wait();
  });
  begun.get_future().wait();
  for (const std::string number : {"1", "2", "3"}) {
    tasks.Run(note("queue " + number));
    tasks.After(0, note("timer " + number));
  }
  posted.set_value();
  all.get_future().wait();
  EXPECT_EQ(ran, (std::vector<std::string>{"timer 1", "queue 1", "timer 2",
                                           "queue 2", "timer 3", "queue 3"}));
}

TEST(ExecutorTest, OneThreadKeepsTheOrder) {
  std::vector<int> order;
  std::promise<void> done;
  Executor executor(1);
  for (int i = 0; i < 100; ++i) {
    executor.Run([&order, i] { order.push_back(i); });
  }
  // A task may post others.
  executor.Run([&] { executor.Run([&done] { done.set_value(); }); });
  done.get_future().wait();
  EXPECT_EQ(order.size(), 100u);
  EXPECT_TRUE(std::is_sorted(order.begin(), order.end()));
}

TEST(ExecutorTest, SeveralThreadsRunAtOnce) {
  std::latch together(4);
  Executor executor(3);
  for (int i = 0; i < 3; ++i) executor.Run([&] { together.arrive_and_wait(); });
  together.arrive_and_wait();
}

TEST(ExecutorTest, DelayedTasksRunInTheOrderOfTheirTimes) {
  std::vector<int> order;
  std::promise<void> done;
  Executor executor(1);
  // From within a task, so that all are there before one of them runs.
  executor.After(0, [&] {
    executor.After(200, [&] {
      order.push_back(3);
      done.set_value();
    });
    executor.After(1, [&] { order.push_back(2); });
    executor.Cancel(executor.After(0, [&] { order.push_back(0); }));
    order.push_back(1);
  });
  done.get_future().wait();
  EXPECT_EQ(order, (std::vector<int>{1, 2, 3}));
}

TEST(ExecutorTest, StopDropsWhatHasNotRun) {
  auto kept = std::make_shared<int>(1);
  Executor executor(1);
  executor.After(3'600'000, [kept] { *kept = 2; });
  executor.Stop();
  executor.Stop();
  executor.After(0, [kept] { *kept = 3; });
  executor.Run([kept] { *kept = 4; });
  EXPECT_EQ(*kept, 1);
  EXPECT_EQ(kept.use_count(), 1);
}

}  // namespace
}  // namespace quorate
