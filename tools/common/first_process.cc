#include "tools/common/first_process.h"

#include <unistd.h>

#include <csignal>
#include <initializer_list>

namespace quorate::tools {

void ObeySignalsAsFirstProcess() {
  if (getpid() != 1) return;
  for (const int number : {SIGHUP, SIGINT, SIGTERM}) {
    const auto before = std::signal(number, [](int n) { _exit(128 + n); });
    if (before == SIG_IGN) std::signal(number, SIG_IGN);
  }
}

}  // namespace quorate::tools
