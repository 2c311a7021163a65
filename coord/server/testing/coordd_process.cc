#include "coord/server/testing/coordd_process.h"

#include <sys/resource.h>
#include <sys/stat.h>

#include <atomic>
#include <cstdint>
#include <cstdlib>
#include <fstream>
#include <optional>
#include <set>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "coord/base/check.h"
#include "tools/cluster/port.h"
#include "tools/cluster/process.h"

namespace quorate::server {
namespace {

// Only a failing test waits so long.
constexpr absl::Duration kPatience = absl::Seconds(30);
constexpr absl::Duration kPause = absl::Milliseconds(5);
constexpr int kFirstSignalCode = 128;

std::string Fresh(const char* what) {
  static std::atomic<int> number = 0;
  return absl::StrCat(std::getenv("TEST_TMPDIR"), "/", what, "-",
                      number.fetch_add(1));
}

std::string ReadAll(const std::string& path) {
  std::ostringstream text;
  text << std::ifstream(path).rdbuf();
  return text.str();
}

}  // namespace

int FreePort() {
  static auto* used = new std::set<int>();
  while (true) {
    const int port = tools::HeldPort::AnyFree().value().port();
    if (used->insert(port).second) return port;
  }
}

std::string FreshDirectory() {
  std::string path = Fresh("directory");
  QUORATE_CHECK(mkdir(path.c_str(), 0700) == 0);
  return path;
}

bool Eventually(absl::FunctionRef<bool()> is_so) {
  const absl::Time until = absl::Now() + kPatience;
  while (!is_so()) {
    if (absl::Now() > until) return false;
    absl::SleepFor(kPause);
  }
  return true;
}

CoorddProcess::CoorddProcess(std::string program,
                             std::vector<std::string> flags,
                             std::vector<std::string> environment)
    : stdout_path_(Fresh("stdout")),
      stderr_path_(Fresh("stderr")),
      child_(tools::ChildProcess::Start({.executable = std::move(program),
                                         .arguments = std::move(flags),
                                         .environment = std::move(environment),
                                         .log_path = stderr_path_,
                                         .output_path = stdout_path_})
                 .value()) {}

void CoorddProcess::Kill(int signal) {
  QUORATE_CHECK(child_->Signal(signal).ok());
}

void CoorddProcess::LimitOpenFiles(uint64_t most) {
  const rlimit limit = {.rlim_cur = most, .rlim_max = most};
  QUORATE_CHECK(prlimit(child_->pid(), RLIMIT_NOFILE, &limit, nullptr) == 0);
}

int CoorddProcess::Wait() {
  if (const std::optional<int> code = child_->Wait(kPatience)) {
    return *code > kFirstSignalCode ? kFirstSignalCode - *code : *code;
  }
  child_->Kill().IgnoreError();
  return -1000;
}

bool CoorddProcess::WaitFor(const std::string& text) {
  bool found = false;
  Eventually([&] {
    const bool ended = child_->state() == tools::ProcessState::kGone;
    found = Stderr().find(text) != std::string::npos;
    return found || ended;
  });
  return found;
}

std::string CoorddProcess::Stdout() const { return ReadAll(stdout_path_); }
std::string CoorddProcess::Stderr() const { return ReadAll(stderr_path_); }

}  // namespace quorate::server
