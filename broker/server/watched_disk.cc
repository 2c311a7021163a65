#include "broker/server/watched_disk.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <utility>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "absl/synchronization/mutex.h"
#include "absl/types/span.h"
#include "coord/runtime/file_system.h"

namespace quorate::broker {
namespace {

class WatchedFile final : public storage::File {
 public:
  WatchedFile(WatchedDisk& disk, std::unique_ptr<storage::File> file)
      : disk_(disk), file_(std::move(file)) {}

  absl::Status Write(uint64_t offset, absl::string_view data) override {
    return disk_.Watch([&] { return file_->Write(offset, data); });
  }
  absl::Status Preallocate(uint64_t size_bytes) override {
    return disk_.Watch([&] { return file_->Preallocate(size_bytes); });
  }
  absl::Status SyncData() override {
    return disk_.Watch([&] { return file_->SyncData(); });
  }
  absl::Status WriteOut(uint64_t offset, uint64_t size_bytes) override {
    return disk_.Watch([&] { return file_->WriteOut(offset, size_bytes); });
  }
  absl::StatusOr<size_t> Read(uint64_t offset,
                              absl::Span<char> out) const override {
    return file_->Read(offset, out);
  }
  absl::StatusOr<uint64_t> Size() const override { return file_->Size(); }
  void DropCache() override { file_->DropCache(); }
  absl::StatusOr<storage::FileIdentity> Identity() const override {
    return file_->Identity();
  }

 private:
  WatchedDisk& disk_;
  const std::unique_ptr<storage::File> file_;
};

}  // namespace

int64_t WatchedDisk::Poll() {
  const absl::MutexLock lock(&mutex_);
  const int64_t intervals = running_.empty() ? 0 : polls_ - running_.front();
  ++polls_;
  return intervals;
}

absl::Status WatchedDisk::Watch(absl::FunctionRef<absl::Status()> operation) {
  int64_t began = 0;
  {
    const absl::MutexLock lock(&mutex_);
    began = polls_;
    running_.push_back(began);
  }
  absl::Status status = operation();
  const absl::MutexLock lock(&mutex_);
  running_.erase(std::ranges::find(running_, began));
  return status;
}

absl::StatusOr<std::unique_ptr<storage::File>> WatchedDisk::Open(
    absl::string_view path, storage::OpenMode mode) {
  absl::StatusOr<std::unique_ptr<storage::File>> file = disk_->Open(path, mode);
  if (!file.ok() || mode == storage::OpenMode::kRead) return file;
  return std::make_unique<WatchedFile>(*this, *std::move(file));
}

}  // namespace quorate::broker
