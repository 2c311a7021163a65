// Asks several servers at once, so that one that hangs delays no other.

#ifndef QUORATE_TOOLS_COMMON_PARALLEL_H_
#define QUORATE_TOOLS_COMMON_PARALLEL_H_

#include <cstddef>
#include <thread>
#include <type_traits>
#include <vector>

#include "coord/runtime/thread_limit.h"

namespace quorate::tools {

// Calls `ask` for each target on a thread of its own, if it gets one. Returns
// the answers in the order of `targets`.
template <typename Target, typename Ask>
auto AskInParallel(const std::vector<Target>& targets, const Ask& ask) {
  std::vector<std::invoke_result_t<Ask, const Target&>> answers(targets.size());
  std::vector<std::thread> threads;
  threads.reserve(targets.size());
  for (size_t i = 0; i < targets.size(); ++i) {
    const auto ask_one = [&, i] { answers[i] = ask(targets[i]); };
    if (!TryToStartThread([&] { threads.emplace_back(ask_one); }).ok())
      ask_one();
  }
  for (std::thread& thread : threads) thread.join();
  return answers;
}

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_COMMON_PARALLEL_H_
