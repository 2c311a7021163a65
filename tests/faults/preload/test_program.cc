// Does what its arguments say, one after the other, through the file system
// that coordd and brokerd use, and prints one line for each: "ok", an error, or
// what was asked for.

#include <arpa/inet.h>
#include <netinet/in.h>
#include <signal.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <cstdlib>
#include <iostream>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/synchronization/mutex.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "coord/base/check.h"
#include "coord/runtime/file_system.h"
#include "coord/runtime/posix_file_system.h"

namespace quorate::faults {
namespace {

using storage::File;
using storage::OpenMode;

uint64_t Number(const std::string& text) {
  uint64_t number = 0;
  QUORATE_CHECK(absl::SimpleAtoi(text, &number));
  return number;
}

// Waits for half a second on the wall clock, in each of the ways that there
// are; how many milliseconds of true time that took, at least and at most.
std::string WaitOnWallClock() {
  constexpr auto kWait = std::chrono::milliseconds(500);
  const auto timed = [](auto wait) {
    const auto begin = std::chrono::steady_clock::now();
    wait();
    return std::chrono::duration_cast<std::chrono::milliseconds>(
               std::chrono::steady_clock::now() - begin)
        .count();
  };
  const int64_t standard = timed([&] {
    std::mutex mutex;
    std::condition_variable never;
    std::unique_lock lock(mutex);
    never.wait_until(lock, std::chrono::system_clock::now() + kWait,
                     [] { return false; });
  });
  const int64_t abseil = timed([&] {
    absl::Mutex mutex;
    absl::MutexLock lock(&mutex);
    const bool never = false;
    mutex.AwaitWithTimeout(absl::Condition(&never), absl::FromChrono(kWait));
  });
  return absl::StrCat(std::min(standard, abseil), " ",
                      std::max(standard, abseil));
}

std::string Connect(const std::string& port, int family) {
  const int fd = socket(family, SOCK_STREAM, 0);
  sockaddr_in v4 = {};
  v4.sin_family = AF_INET;
  v4.sin_port = htons(static_cast<uint16_t>(Number(port)));
  v4.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  sockaddr_in6 v6 = {};
  v6.sin6_family = AF_INET6;
  v6.sin6_port = v4.sin_port;
  inet_pton(AF_INET6, "::ffff:127.0.0.1", &v6.sin6_addr);
  const bool is_connected =
      family == AF_INET
          ? connect(fd, reinterpret_cast<sockaddr*>(&v4), sizeof(v4)) == 0
          : connect(fd, reinterpret_cast<sockaddr*>(&v6), sizeof(v6)) == 0;
  return is_connected ? "ok" : "not connected";
}

class Program {
 public:
  std::string Do(const std::vector<std::string>& words) {
    const std::string& verb = words[0];
    if (verb == "create") return Open(words[1], OpenMode::kCreate);
    if (verb == "open") return Open(words[1], OpenMode::kReadWrite);
    if (verb == "write") {
      return Text(files_.at(words[1])->Write(Number(words[2]), words[3]));
    }
    if (verb == "grow") {
      return Text(files_.at(words[1])->Preallocate(Number(words[2])));
    }
    if (verb == "sync") return Text(files_.at(words[1])->SyncData());
    if (verb == "sync-directory") return Text(system_->SyncDirectory(words[1]));
    if (verb == "rename") return Text(system_->Rename(words[1], words[2]));
    if (verb == "remove") return Text(system_->Remove(words[1]));
    if (verb == "free") {
      const absl::StatusOr<uint64_t> free = system_->FreeBytes(words[1]);
      return free.ok() ? (*free == 0 ? "none" : "some") : Text(free.status());
    }
    if (verb == "time") return absl::StrCat(absl::ToUnixSeconds(absl::Now()));
    if (verb == "wait") return WaitOnWallClock();
    if (verb == "connect") return Connect(words[1], AF_INET);
    if (verb == "connect6") return Connect(words[1], AF_INET6);
    if (verb == "die") kill(getpid(), SIGKILL);
    return absl::StrCat("what is ", verb, "?");
  }

 private:
  static std::string Text(const absl::Status& status) {
    return status.ok() ? "ok" : std::string(status.message());
  }
  std::string Open(const std::string& path, OpenMode mode) {
    absl::StatusOr<std::unique_ptr<File>> file = system_->Open(path, mode);
    if (file.ok()) files_[path] = *std::move(file);
    return Text(file.status());
  }

  const std::unique_ptr<storage::FileSystem> system_ =
      storage::MakePosixFileSystem();
  std::map<std::string, std::unique_ptr<File>> files_;
};

}  // namespace
}  // namespace quorate::faults

int main(int argc, char** argv) {
  quorate::faults::Program program;
  for (int i = 1; i < argc; ++i) {
    std::cout << program.Do(absl::StrSplit(argv[i], ' ')) << std::endl;
  }
}
