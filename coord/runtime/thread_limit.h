// Lets a process that already serves outlive the system's limit on threads.

#ifndef QUORATE_COORD_RUNTIME_THREAD_LIMIT_H_
#define QUORATE_COORD_RUNTIME_THREAD_LIMIT_H_

#include <future>
#include <system_error>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/strings/str_cat.h"

namespace quorate {

// Runs `start`, which starts a thread. Returns ResourceExhausted if the system
// refuses it.
inline absl::Status TryToStartThread(absl::FunctionRef<void()> start) {
  try {
    start();
  } catch (const std::system_error& error) {
    return absl::ResourceExhaustedError(absl::StrCat(
        "cannot start a thread: ", error.what(),
        " (check `ulimit -u`, and a container's limit on processes)"));
  }
  return absl::OkStatus();
}

// With this policy, std::async uses a thread if it gets one. Otherwise the task
// runs in get(). Pass no temporaries that a move would empty, because the
// failed attempt has consumed them.
inline constexpr std::launch kOnThreadIfPossible =
    std::launch::async | std::launch::deferred;

}  // namespace quorate

#endif  // QUORATE_COORD_RUNTIME_THREAD_LIMIT_H_
