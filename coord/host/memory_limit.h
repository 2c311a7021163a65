// How much memory this process may use.

#ifndef QUORATE_COORD_HOST_MEMORY_LIMIT_H_
#define QUORATE_COORD_HOST_MEMORY_LIMIT_H_

#include <cstdint>
#include <string>

namespace quorate::server {

// Returns the smallest of the machine's memory, the limits of the process's
// control groups, and its own resource limits.
uint64_t MemoryLimitBytes();

// Returns the limit of the control groups alone, or UINT64_MAX. It reads
// proc/self/cgroup and sys/fs/cgroup in the directory `root`.
uint64_t ControlGroupMemoryBytes(const std::string& root);

}  // namespace quorate::server

#endif  // QUORATE_COORD_HOST_MEMORY_LIMIT_H_
