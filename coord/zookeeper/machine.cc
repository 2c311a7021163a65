#include "coord/zookeeper/machine.h"

#include <pwd.h>
#include <sys/utsname.h>
#include <unistd.h>

#include <array>
#include <filesystem>
#include <system_error>

#include "absl/strings/str_cat.h"

namespace quorate::zookeeper {

std::string DescribeEnvironment() {
  std::string text;
  if (utsname names = {}; uname(&names) == 0) {
    const std::string machine = names.machine;
    // Java has its own name for this one.
    absl::StrAppend(&text, "host.name=", names.nodename,
                    "\nos.name=", names.sysname,
                    "\nos.arch=", machine == "x86_64" ? "amd64" : machine,
                    "\nos.version=", names.release, "\n");
  }
  passwd user = {};
  passwd* found = nullptr;
  std::array<char, 4096> buffer = {};
  (void)getpwuid_r(geteuid(), &user, buffer.data(), buffer.size(), &found);
  if (found != nullptr) {
    absl::StrAppend(&text, "user.name=", user.pw_name,
                    "\nuser.home=", user.pw_dir, "\n");
  }
  std::error_code error;
  const std::filesystem::path here = std::filesystem::current_path(error);
  if (!error) absl::StrAppend(&text, "user.dir=", here.string(), "\n");
  return text;
}

uint64_t BytesOfFilesIn(const std::string& directory) {
  uint64_t bytes = 0;
  std::error_code error;
  for (std::filesystem::directory_iterator entry(directory, error), end;
       !error && entry != end; entry.increment(error)) {
    std::error_code is_no_file;
    const uint64_t size = entry->file_size(is_no_file);
    if (!is_no_file) bytes += size;
  }
  return bytes;
}

}  // namespace quorate::zookeeper
