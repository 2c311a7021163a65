// DiskRoom: whether the disk that the logs are on is full.
//
// It is from the first write that was refused for want of room. It is no more
// once none was refused since the last look, and there is room for more than a
// few fetches: else it would fill up again at once, and change its mind with
// every segment that is removed.

#ifndef QUORATE_BROKER_DATA_DISK_ROOM_H_
#define QUORATE_BROKER_DATA_DISK_ROOM_H_

#include <atomic>
#include <cstdint>
#include <string>

#include "absl/status/status.h"
#include "coord/runtime/file_system.h"

namespace quorate::broker {

class DiskRoom {
 public:
  static constexpr uint64_t kEnoughBytes = 16 << 20;

  // A write has failed so: counts if it did for want of room. Thread-safe.
  void Failed(const absl::Status& status);

  // To be called every now and then, by one thread at a time. True: it is full.
  bool Look(storage::FileSystem& files, const std::string& directory);
  // As of the last look. Thread-safe.
  bool is_full() const { return is_full_.load(); }

 private:
  std::atomic<bool> was_refused_ = false;  // since the last look
  std::atomic<bool> is_full_ = false;
};

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_DATA_DISK_ROOM_H_
