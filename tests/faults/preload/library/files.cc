// The disk: the calls through which coord/runtime/posix_file_system.cc does all
// that coordd and brokerd do with their data.

#include <fcntl.h>
#include <limits.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <time.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <cstdarg>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <iterator>

#include "tests/faults/preload/control_block.h"
#include "tests/faults/preload/library/next.h"
#include "tests/faults/preload/library/settings.h"
#include "tests/faults/preload/library/undo_log.h"
#include "tests/faults/preload/undo_format.h"

namespace quorate::faults {
namespace {

// By descriptor: the inode of a file or directory of ours; 0: of others.
constinit std::atomic<uint64_t> inodes[1 << 16] = {};

uint64_t InodeOf(int fd) {
  return fd >= 0 && static_cast<size_t>(fd) < std::size(inodes)
             ? inodes[fd].load(std::memory_order_relaxed)
             : 0;
}

void SetInode(int fd, uint64_t inode) {
  if (fd >= 0 && static_cast<size_t>(fd) < std::size(inodes)) {
    inodes[fd].store(inode, std::memory_order_relaxed);
  }
}

bool IsOurs(const char* resolved) {
  const Settings& settings = TheSettings();
  const size_t size = settings.directory_size;
  return size != 0 && std::strncmp(resolved, settings.directory, size) == 0 &&
         (resolved[size] == '/' || resolved[size] == '\0');
}

uint64_t InodeAt(const char* path) {
  struct stat found = {};
  return lstat(path, &found) == 0 ? found.st_ino : 0;
}

// The directory that `path` names something in, if it is ours, else 0; `name`
// is the name there.
uint64_t DirectoryOf(const char* path, const char** name) {
  if (TheSettings().control == nullptr) return 0;
  const char* const slash = std::strrchr(path, '/');
  *name = slash == nullptr ? path : slash + 1;
  char parent[PATH_MAX] = ".";
  if (slash != nullptr) {
    std::snprintf(parent, PATH_MAX, "%.*s", static_cast<int>(*name - path),
                  path);
  }
  char resolved[PATH_MAX] = {};
  if (realpath(parent, resolved) == nullptr || !IsOurs(resolved)) return 0;
  return InodeAt(resolved);
}

// Whether this operation is to fail; counts it.
bool Strikes(Failure& failure, std::atomic<uint64_t>& struck) {
  int64_t remaining = failure.remaining;
  while (remaining > 0 &&
         !failure.remaining.compare_exchange_weak(remaining, remaining - 1)) {
  }
  if (remaining == 0) return false;
  ++struck;
  errno = static_cast<int>(failure.error);
  return true;
}

bool IsFull(ControlBlock& control) {
  if (control.disk_full == 0) return false;
  ++control.struck.refused_for_space;
  errno = ENOSPC;
  return true;
}

void Delay(ControlBlock& control) {
  const int64_t delay_us = control.sync_delay_us;
  if (delay_us <= 0) return;
  ++control.struck.syncs_delayed;
  timespec left = {delay_us / 1'000'000, delay_us % 1'000'000 * 1'000};
  while (nanosleep(&left, &left) != 0) {
  }
}

void NoteOpened(int fd, int flags) {
  char link[64];
  char path[PATH_MAX] = {};
  std::snprintf(link, sizeof(link), "/proc/self/fd/%d", fd);
  struct stat found = {};
  if (readlink(link, path, PATH_MAX - 1) < 0 || !IsOurs(path) ||
      fstat(fd, &found) != 0) {
    return;
  }
  SetInode(fd, found.st_ino);
  constexpr int kNew = O_CREAT | O_EXCL;
  const char* name = nullptr;
  if ((flags & kNew) != kNew) return;
  if (const uint64_t directory = DirectoryOf(path, &name)) {
    AfterCreate(directory, found.st_ino, name);
  }
}

// fsync() or fdatasync() of a file or directory.
template <typename Sync>
int SyncInode(int fd, Sync sync) {
  const uint64_t inode = InodeOf(fd);
  if (inode == 0) return sync(fd);
  ControlBlock& control = *TheSettings().control;
  Delay(control);
  const uint64_t begin = SyncBegins();
  const bool fails = Strikes(control.syncs, control.struck.syncs_failed);
  const int result = fails ? -1 : sync(fd);
  const int error = errno;
  SyncEnded(inode, begin, result == 0);
  errno = error;
  return result;
}

}  // namespace
}  // namespace quorate::faults

namespace faults = quorate::faults;

extern "C" {

int open(const char* path, int flags, ...) {
  va_list list;
  va_start(list, flags);
  const mode_t mode = (flags & (O_CREAT | __O_TMPFILE)) != 0
                          ? static_cast<mode_t>(va_arg(list, unsigned))
                          : 0;
  va_end(list);
  const int fd = QUORATE_NEXT(open)(path, flags, mode);
  if (fd >= 0 && faults::TheSettings().control != nullptr) {
    const int error = errno;
    faults::NoteOpened(fd, flags);
    errno = error;
  }
  return fd;
}

int close(int fd) {
  faults::SetInode(fd, 0);
  return QUORATE_NEXT(close)(fd);
}

ssize_t pwrite(int fd, const void* data, size_t size, off_t offset) {
  const uint64_t inode = faults::InodeOf(fd);
  if (inode == 0) return QUORATE_NEXT(pwrite)(fd, data, size, offset);
  faults::ControlBlock& control = *faults::TheSettings().control;
  if (faults::Strikes(control.writes, control.struck.writes_failed)) return -1;
  struct stat found = {};
  if (fstat(fd, &found) != 0) return -1;
  const off_t end = offset + static_cast<off_t>(size);
  if (end > found.st_size && faults::IsFull(control)) return -1;
  const faults::Change change =
      faults::BeforeWrite(fd, inode, static_cast<uint64_t>(offset), size,
                          static_cast<uint64_t>(found.st_size));
  return QUORATE_NEXT(pwrite)(fd, data, size, offset);
}

int posix_fallocate(int fd, off_t offset, off_t size) {
  const uint64_t inode = faults::InodeOf(fd);
  if (inode == 0) return QUORATE_NEXT(posix_fallocate)(fd, offset, size);
  struct stat found = {};
  if (fstat(fd, &found) != 0) return errno;
  constexpr off_t kBlock = 512;  // of st_blocks
  const off_t end = offset + size;
  if ((end > found.st_size || end > found.st_blocks * kBlock) &&
      faults::IsFull(*faults::TheSettings().control)) {
    return ENOSPC;
  }
  if (end <= found.st_size) {
    return QUORATE_NEXT(posix_fallocate)(fd, offset, size);
  }
  const auto old_size = static_cast<uint64_t>(found.st_size);
  const faults::Change change = faults::BeforeGrowth(
      inode, static_cast<uint64_t>(end) - old_size, old_size);
  return QUORATE_NEXT(posix_fallocate)(fd, offset, size);
}

int fsync(int fd) { return faults::SyncInode(fd, QUORATE_NEXT(fsync)); }

int fdatasync(int fd) { return faults::SyncInode(fd, QUORATE_NEXT(fdatasync)); }

// Promises nothing, but waits for the disk and may learn of its errors.
int sync_file_range(int fd, off64_t offset, off64_t size, unsigned int flags) {
  if (faults::InodeOf(fd) != 0) {
    faults::ControlBlock& control = *faults::TheSettings().control;
    faults::Delay(control);
    if (faults::Strikes(control.syncs, control.struck.syncs_failed)) return -1;
  }
  return QUORATE_NEXT(sync_file_range)(fd, offset, size, flags);
}

int rename(const char* from, const char* to) noexcept {
  const char* old_name = nullptr;
  const char* new_name = nullptr;
  const uint64_t directory = faults::DirectoryOf(from, &old_name);
  if (directory == 0 || faults::DirectoryOf(to, &new_name) != directory ||
      faults::InodeAt(from) == 0) {
    return QUORATE_NEXT(rename)(from, to);
  }
  char names[2 * NAME_MAX + 2] = {};
  const size_t old_size = std::strlen(old_name) + 1;
  const size_t new_size = std::strlen(new_name) + 1;
  if (old_size + new_size > sizeof(names)) {
    return QUORATE_NEXT(rename)(from, to);
  }
  std::memcpy(names, old_name, old_size);
  std::memcpy(names + old_size, new_name, new_size);
  const faults::Change change = faults::BeforeNameChange(
      faults::UndoKind::kRename, directory, faults::InodeAt(to), to, names,
      old_size + new_size);
  return QUORATE_NEXT(rename)(from, to);
}

int unlink(const char* path) noexcept {
  const char* name = nullptr;
  const uint64_t directory = faults::DirectoryOf(path, &name);
  const uint64_t file = directory == 0 ? 0 : faults::InodeAt(path);
  if (file == 0) return QUORATE_NEXT(unlink)(path);
  const faults::Change change =
      faults::BeforeNameChange(faults::UndoKind::kRemove, directory, file, path,
                               name, std::strlen(name) + 1);
  return QUORATE_NEXT(unlink)(path);
}

int statvfs(const char* path, struct statvfs* found) noexcept {
  const int result = QUORATE_NEXT(statvfs)(path, found);
  const faults::ControlBlock* const control = faults::TheSettings().control;
  char resolved[PATH_MAX] = {};
  if (result == 0 && control != nullptr && control->disk_full != 0 &&
      realpath(path, resolved) != nullptr && faults::IsOurs(resolved)) {
    found->f_bfree = 0;
    found->f_bavail = 0;
  }
  return result;
}

}  // extern "C"
