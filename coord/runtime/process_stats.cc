#include "coord/runtime/process_stats.h"

#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <unistd.h>

#include <cstdint>
#include <filesystem>
#include <fstream>
#include <system_error>

namespace quorate::server {
namespace {

double Seconds(const timeval& time) {
  return static_cast<double>(time.tv_sec) +
         static_cast<double>(time.tv_usec) / 1e6;
}

uint64_t CountOpenFiles() {
  const char* const directory = "/proc/self/fd";
  // Listing thousands of sockets takes milliseconds. Newer kernels give their
  // number as the directory's size; older ones give 0.
  if (struct stat found = {};
      stat(directory, &found) == 0 && found.st_size > 0) {
    return static_cast<uint64_t>(found.st_size);
  }
  std::error_code error;
  uint64_t count = 0;
  for (std::filesystem::directory_iterator at(directory, error), end;
       !error && at != end; at.increment(error)) {
    ++count;
  }
  return count;
}

}  // namespace

ProcessStats ReadProcessStats() {
  ProcessStats stats;
  std::ifstream statm("/proc/self/statm");
  uint64_t all_pages = 0;
  uint64_t resident_pages = 0;
  if (statm >> all_pages >> resident_pages) {
    stats.resident_bytes =
        resident_pages * static_cast<uint64_t>(sysconf(_SC_PAGESIZE));
  }
  rusage usage = {};
  if (getrusage(RUSAGE_SELF, &usage) == 0) {
    stats.cpu_seconds = Seconds(usage.ru_utime) + Seconds(usage.ru_stime);
  }
  stats.open_files = CountOpenFiles();
  return stats;
}

}  // namespace quorate::server
