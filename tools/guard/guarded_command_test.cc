#include "tools/guard/guarded_command.h"

#include <unistd.h>

#include "absl/time/clock.h"
#include "gtest/gtest.h"

// Plays QEMU, where vfork() is a plain fork(). Every other child starts late.
extern "C" pid_t vfork() noexcept {
  static bool is_late = false;
  is_late = !is_late;
  const pid_t pid = fork();
  if (pid == 0 && is_late) absl::SleepFor(absl::Milliseconds(100));
  return pid;
}

namespace quorate::tools {
namespace {

TEST(GuardedCommandTest, RunsCommandsWhereVforkDoesNotWait) {
  GuardedCommand command;
  ASSERT_EQ(command.Prepare({"true"}, GuardedCommand::Terminal::kNone),
            absl::OkStatus());
  for (int run = 0; run < 3; ++run) {
    ASSERT_EQ(command.Start({}), absl::OkStatus());
    EXPECT_EQ(command.Await(absl::Seconds(60)), 0);
  }
}

}  // namespace
}  // namespace quorate::tools
