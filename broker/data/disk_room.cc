#include "broker/data/disk_room.h"

#include <cstdint>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/error/broker_error.h"
#include "coord/runtime/file_system.h"
#include "coord/runtime/storage_error.h"

namespace quorate::broker {

void DiskRoom::Failed(const absl::Status& status) {
  if (status.ok()) return;
  // As the log says it, or as clients are told.
  if (storage::IsDiskFull(status) || Is(status, ErrorKind::kDiskFull)) {
    was_refused_.store(true);
  }
}

bool DiskRoom::Look(storage::FileSystem& files, const std::string& directory) {
  if (was_refused_.exchange(false)) {
    is_full_ = true;
  } else if (is_full_) {
    const absl::StatusOr<uint64_t> free = files.FreeBytes(directory);
    is_full_ = !free.ok() || *free < kEnoughBytes;
  }
  return is_full_;
}

}  // namespace quorate::broker
