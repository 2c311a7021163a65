// WatchedDisk: a file system that notices when a write or a sync hangs.
//
// It counts polls instead of reading a clock. A process that was paused has
// missed its polls, so it does not blame its disk.
//
// Thread-safe. It must outlive the files that it has opened.

#ifndef QUORATE_BROKER_SERVER_WATCHED_DISK_H_
#define QUORATE_BROKER_SERVER_WATCHED_DISK_H_

#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "absl/synchronization/mutex.h"
#include "coord/runtime/file_system.h"

namespace quorate::broker {

class WatchedDisk final : public storage::FileSystem {
 public:
  explicit WatchedDisk(std::unique_ptr<storage::FileSystem> disk)
      : disk_(std::move(disk)) {}

  // Returns how many whole intervals between polls the oldest running write or
  // sync has lasted. It never waits for the disk.
  int64_t Poll() ABSL_LOCKS_EXCLUDED(mutex_);

  // Runs a write or a sync, which Poll() sees until it returns.
  absl::Status Watch(absl::FunctionRef<absl::Status()> operation)
      ABSL_LOCKS_EXCLUDED(mutex_);

  absl::StatusOr<std::unique_ptr<storage::File>> Open(
      absl::string_view path, storage::OpenMode mode) override;
  absl::Status CreateDirectory(absl::string_view path) override {
    return Watch([&] { return disk_->CreateDirectory(path); });
  }
  absl::Status SyncDirectory(absl::string_view path) override {
    return Watch([&] { return disk_->SyncDirectory(path); });
  }
  absl::Status Rename(absl::string_view from, absl::string_view to) override {
    return Watch([&] { return disk_->Rename(from, to); });
  }
  // A healthy disk can take seconds to remove a large file.
  absl::Status Remove(absl::string_view path) override {
    return disk_->Remove(path);
  }
  absl::StatusOr<std::vector<std::string>> List(
      absl::string_view path) override {
    return disk_->List(path);
  }
  absl::StatusOr<storage::FileIdentity> DirectoryIdentity(
      absl::string_view path) override {
    return disk_->DirectoryIdentity(path);
  }
  absl::StatusOr<uint64_t> FreeBytes(absl::string_view path) override {
    return disk_->FreeBytes(path);
  }
  absl::StatusOr<std::unique_ptr<storage::FileLock>> Lock(
      absl::string_view path) override {
    return disk_->Lock(path);
  }

 private:
  const std::unique_ptr<storage::FileSystem> disk_;
  absl::Mutex mutex_;
  int64_t polls_ ABSL_GUARDED_BY(mutex_) = 0;
  // The value of polls_ at the start of each running operation, oldest first.
  std::vector<int64_t> running_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_SERVER_WATCHED_DISK_H_
