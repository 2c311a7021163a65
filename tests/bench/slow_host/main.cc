// Runs a server as if its disk were slower and its peers further away. The
// server keeps the process id, and a child process adds the delays.

#include <sys/prctl.h>
#include <unistd.h>

#include <chrono>
#include <csignal>
#include <cstdio>
#include <string_view>
#include <thread>
#include <vector>

#include "absl/strings/numbers.h"
#include "tests/bench/slow_host/relay.h"
#include "tests/bench/slow_host/slow_syncs.h"

int main(int argc, char** argv) {
  std::vector<int> numbers;
  int next = 1;
  for (int number = 0; next < argc && absl::SimpleAtoi(argv[next], &number);
       ++next) {
    numbers.push_back(number);
  }
  if (numbers.empty() || numbers.size() % 2 != 0 || next + 1 >= argc ||
      std::string_view(argv[next]) != "--") {
    std::fputs(
        "Usage: slow_host ROUND_TRIP_US SYNC_US [PUBLIC_PORT PORT]... -- "
        "COMMAND...\n"
        "A SYNC_US of 0 leaves the disk alone. Otherwise nothing is durable, "
        "and\n"
        "syncs hang while the working directory has a file named 'stalled'.\n",
        stderr);
    return 2;
  }
  const std::chrono::microseconds one_way(numbers[0] / 2);
  const std::chrono::microseconds sync_time(numbers[1]);
  const bool slows_syncs = sync_time.count() > 0;
  const int syncs = slows_syncs ? quorate::bench::InterceptSyncs() : -1;
  if (slows_syncs && syncs < 0) {
    std::perror("slow_host: cannot intercept syncs with seccomp");
    return 1;
  }
  const pid_t server = getpid();
  if (const pid_t child = fork(); child != 0) {
    if (child > 0) execvp(argv[next + 1], &argv[next + 1]);
    std::perror(argv[next + 1]);
    return 1;
  }
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (getppid() != server) return 0;
  prctl(PR_SET_TIMERSLACK, 1);
  for (size_t i = 2; i < numbers.size(); i += 2) {
    std::thread(quorate::bench::RunRelay, numbers[i], numbers[i + 1], one_way)
        .detach();
  }
  if (slows_syncs) quorate::bench::AnswerSyncs(syncs, sync_time, "stalled");
  pause();
}
