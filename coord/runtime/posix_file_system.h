// The FileSystem of the machine: pread, pwrite, fdatasync, flock.
//
// Thread-safe. Directories and files are made for the owner and its group only.

#ifndef QUORATE_COORD_RUNTIME_POSIX_FILE_SYSTEM_H_
#define QUORATE_COORD_RUNTIME_POSIX_FILE_SYSTEM_H_

#include <cstdint>
#include <filesystem>
#include <memory>
#include <vector>

#include "coord/runtime/file_system.h"

namespace quorate::storage {

std::unique_ptr<FileSystem> MakePosixFileSystem();

// How many file descriptors the file systems of this process hold at present.
int64_t FilesHeld();

// Lists what can be read of `directory`, which may vanish meanwhile.
std::vector<std::filesystem::path> EntriesOf(
    const std::filesystem::path& directory);

}  // namespace quorate::storage

#endif  // QUORATE_COORD_RUNTIME_POSIX_FILE_SYSTEM_H_
