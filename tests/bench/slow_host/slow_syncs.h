// Replaces a program's syncs by a wait, through seccomp's notifications.
// Nothing is durable then, and the machine's own disk plays no part.

#ifndef QUORATE_TESTS_BENCH_SLOW_HOST_SLOW_SYNCS_H_
#define QUORATE_TESTS_BENCH_SLOW_HOST_SLOW_SYNCS_H_

#include <chrono>
#include <string>

namespace quorate::bench {

// Intercepts the syncs of this process and of the programs that it executes.
// Returns the descriptor for AnswerSyncs(), or -1 with errno set.
int InterceptSyncs();

// Lets each sync take `duration`, and none end while `stall_file` exists. It
// serves until the process ends.
void AnswerSyncs(int listener, std::chrono::microseconds duration,
                 const std::string& stall_file);

}  // namespace quorate::bench

#endif  // QUORATE_TESTS_BENCH_SLOW_HOST_SLOW_SYNCS_H_
