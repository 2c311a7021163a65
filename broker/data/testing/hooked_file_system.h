// HookedFileSystem: the real disk, with a say in what is opened, written and
// removed.

#ifndef QUORATE_BROKER_DATA_TESTING_HOOKED_FILE_SYSTEM_H_
#define QUORATE_BROKER_DATA_TESTING_HOOKED_FILE_SYSTEM_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "absl/types/span.h"
#include "coord/runtime/file_system.h"
#include "coord/runtime/posix_file_system.h"

namespace quorate::broker {

// Thread-safe, if the hooks are and are set before it is used.
class HookedFileSystem final : public storage::FileSystem {
 public:
  // Called before the real one, which follows if this is OK. May block.
  using Hook = std::function<absl::Status(absl::string_view path)>;
  Hook before_open = [](absl::string_view) { return absl::OkStatus(); };
  Hook before_remove = [](absl::string_view) { return absl::OkStatus(); };
  // If set, it is called before each write to a file that is opened later.
  std::function<void()> before_write;
  // If set, it replaces what the real disk reports.
  std::function<uint64_t()> free_bytes;

  absl::StatusOr<std::unique_ptr<storage::File>> Open(
      absl::string_view path, storage::OpenMode mode) override {
    absl::Status may = before_open(path);
    if (!may.ok()) return may;
    auto file = real_->Open(path, mode);
    if (!file.ok() || !before_write) return file;
    return std::make_unique<HookedFile>(*std::move(file), before_write);
  }
  absl::Status Remove(absl::string_view path) override {
    absl::Status may = before_remove(path);
    return may.ok() ? real_->Remove(path) : may;
  }
  absl::Status Rename(absl::string_view from, absl::string_view to) override {
    return real_->Rename(from, to);
  }
  absl::Status CreateDirectory(absl::string_view path) override {
    return real_->CreateDirectory(path);
  }
  absl::Status SyncDirectory(absl::string_view path) override {
    return real_->SyncDirectory(path);
  }
  absl::StatusOr<std::vector<std::string>> List(
      absl::string_view path) override {
    return real_->List(path);
  }
  absl::StatusOr<storage::FileIdentity> DirectoryIdentity(
      absl::string_view path) override {
    return real_->DirectoryIdentity(path);
  }
  absl::StatusOr<uint64_t> FreeBytes(absl::string_view path) override {
    if (free_bytes) return free_bytes();
    return real_->FreeBytes(path);
  }
  absl::StatusOr<std::unique_ptr<storage::FileLock>> Lock(
      absl::string_view path) override {
    return real_->Lock(path);
  }

 private:
  class HookedFile final : public storage::File {
   public:
    HookedFile(std::unique_ptr<File> real, std::function<void()> before_write)
        : real_(std::move(real)), before_write_(std::move(before_write)) {}

    absl::Status Write(uint64_t offset, absl::string_view data) override {
      before_write_();
      return real_->Write(offset, data);
    }
    absl::StatusOr<size_t> Read(uint64_t offset,
                                absl::Span<char> out) const override {
      return real_->Read(offset, out);
    }
    absl::StatusOr<uint64_t> Size() const override { return real_->Size(); }
    absl::Status Preallocate(uint64_t size_bytes) override {
      return real_->Preallocate(size_bytes);
    }
    absl::Status SyncData() override { return real_->SyncData(); }
    absl::Status WriteOut(uint64_t offset, uint64_t size_bytes) override {
      return real_->WriteOut(offset, size_bytes);
    }
    void DropCache() override { real_->DropCache(); }
    absl::StatusOr<storage::FileIdentity> Identity() const override {
      return real_->Identity();
    }

   private:
    const std::unique_ptr<File> real_;
    const std::function<void()> before_write_;
  };

  const std::unique_ptr<storage::FileSystem> real_ =
      storage::MakePosixFileSystem();
};

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_DATA_TESTING_HOOKED_FILE_SYSTEM_H_
