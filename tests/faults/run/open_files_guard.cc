#include "tests/faults/run/open_files_guard.h"

#include <sys/eventfd.h>
#include <sys/resource.h>
#include <unistd.h>

#include <functional>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "tools/common/failure.h"

namespace quorate::faults {
namespace {

constexpr double kChecksPerSecond = 50;
constexpr rlim_t kSpareDescriptors = 64;

absl::Status CheckOpenFiles() {
  rlimit limit = {};
  if (getrlimit(RLIMIT_NOFILE, &limit) != 0) return absl::OkStatus();
  // A new descriptor gets the lowest free number, so all below it are in use.
  const int lowest_free = eventfd(0, EFD_CLOEXEC);
  if (lowest_free >= 0) {
    close(lowest_free);
    if (static_cast<rlim_t>(lowest_free) + kSpareDescriptors < limit.rlim_cur) {
      return absl::OkStatus();
    }
  }
  return tools::WithHint(
      tools::LocalError(
          absl::StrCat("the run needs more than its limit of ", limit.rlim_cur,
                       " open files, and ends without a verdict")),
      "raise the hard limit (ulimit -Hn) to 4096, or name fewer --workloads");
}

}  // namespace

OpenFilesGuard::OpenFilesGuard(
    const std::function<void(const absl::Status&)>& on_shortage) {
  const auto check = [on_shortage] {
    const absl::Status status = CheckOpenFiles();
    if (!status.ok()) on_shortage(status);
  };
  check();
  thread_.Add(kChecksPerSecond, check);
}

}  // namespace quorate::faults
