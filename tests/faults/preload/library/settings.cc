#include "tests/faults/preload/library/settings.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <sys/mman.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <cstring>

#include "tests/faults/preload/control_block.h"
#include "tests/faults/preload/library/next.h"

namespace quorate::faults {
namespace {

constinit Settings settings;
constinit pthread_once_t once = PTHREAD_ONCE_INIT;

[[noreturn]] void GiveUp(const char* variable, const char* value,
                         const char* why) {
  dprintf(STDERR_FILENO, "libfaulty.so: %s=%s: %s\n", variable, value, why);
  _exit(126);
}

ControlBlock* Map(const char* path) {
  const int fd = QUORATE_NEXT(open)(path, O_RDWR | O_CLOEXEC);
  if (fd < 0) GiveUp(kControlVariable, path, "no such control file");
  void* memory = mmap(nullptr, sizeof(ControlBlock), PROT_READ | PROT_WRITE,
                      MAP_SHARED, fd, 0);
  QUORATE_NEXT(close)(fd);
  auto* control = static_cast<ControlBlock*>(memory);
  if (memory == MAP_FAILED || control->magic != ControlBlock::kMagic) {
    GiveUp(kControlVariable, path, "this is no control file");
  }
  return control;
}

// The directory need not exist yet, but what it is in must.
void Resolve(const char* path) {
  char parent[PATH_MAX] = {};
  const char* const slash = std::strrchr(path, '/');
  if (path[0] != '/' || slash[1] == '\0' || std::strlen(path) >= PATH_MAX) {
    GiveUp(kDirectoryVariable, path,
           "expected an absolute path without a / "
           "at its end");
  }
  std::memcpy(parent, path, static_cast<size_t>(slash - path) + 1);
  char resolved[PATH_MAX] = {};
  if (realpath(parent, resolved) == nullptr) {
    GiveUp(kDirectoryVariable, path, "its parent does not exist");
  }
  const char* const between = std::strcmp(resolved, "/") == 0 ? "" : "/";
  const int size = std::snprintf(settings.directory, PATH_MAX, "%s%s%s",
                                 resolved, between, slash + 1);
  if (size >= PATH_MAX) GiveUp(kDirectoryVariable, path, "too long");
  settings.directory_size = static_cast<size_t>(size);
}

void Read() {
  if (const char* source = std::getenv(kSourceVariable)) {
    if (inet_pton(AF_INET, source, &settings.source) != 1) {
      GiveUp(kSourceVariable, source, "expected an address such as 127.0.1.3");
    }
  }
  const char* const path = std::getenv(kControlVariable);
  if (path == nullptr) return;
  if (std::strlen(path) >= sizeof(settings.control_path)) {
    GiveUp(kControlVariable, path, "too long");
  }
  std::strcpy(settings.control_path, path);
  if (const char* directory = std::getenv(kDirectoryVariable)) {
    Resolve(directory);
  }
  settings.control = Map(path);
  settings.control->loaded = 1;
}

}  // namespace

const Settings& TheSettings() {
  pthread_once(&once, Read);
  return settings;
}

}  // namespace quorate::faults
