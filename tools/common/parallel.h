// Asks several servers at once, so that one that hangs delays no other.

#ifndef QUORATE_TOOLS_COMMON_PARALLEL_H_
#define QUORATE_TOOLS_COMMON_PARALLEL_H_

#include <cstddef>
#include <thread>
#include <type_traits>
#include <vector>

namespace quorate::tools {

// Calls `ask` for each target on a thread of its own. Returns the answers in
// the order of `targets`.
template <typename Target, typename Ask>
auto AskInParallel(const std::vector<Target>& targets, const Ask& ask) {
  std::vector<std::invoke_result_t<Ask, const Target&>> answers(targets.size());
  std::vector<std::thread> threads;
  threads.reserve(targets.size());
  for (size_t i = 0; i < targets.size(); ++i) {
    threads.emplace_back([&, i] { answers[i] = ask(targets[i]); });
  }
  for (std::thread& thread : threads) thread.join();
  return answers;
}

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_COMMON_PARALLEL_H_
