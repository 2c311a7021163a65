#include "coord/host/disk/snapshot_source.h"

#include <cerrno>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/synchronization/mutex.h"
#include "coord/base/bytes.h"
#include "coord/base/zxid.h"
#include "coord/runtime/storage_error.h"
#include "coord/storage/member_storage.h"
#include "coord/storage/snapshot_reader.h"

namespace quorate::server {
namespace {

// A shortage of descriptors or memory passes, and another snapshot would not
// end it.
bool IsIoError(const absl::Status& status) {
  const storage::StorageError error = storage::StorageErrorOf(status);
  return error.kind == storage::StorageErrorKind::kIo &&
         error.error_number != ENOMEM;
}

}  // namespace

DiskSnapshotSource::DiskSnapshotSource(const storage::MemberStorage& storage,
                                       OnLoss on_loss)
    : storage_(storage), on_loss_(std::move(on_loss)) {}

absl::StatusOr<storage::SnapshotReader*> DiskSnapshotSource::Find(
    consensus::Zxid zxid) {
  for (auto at = open_.begin(); at != open_.end(); ++at) {
    if ((*at)->info().zxid != zxid) continue;
    open_.splice(open_.begin(), open_, at);
    return open_.front().get();
  }
  absl::StatusOr<std::unique_ptr<storage::SnapshotReader>> reader =
      storage_.ReadSnapshot(zxid);
  if (!reader.ok()) return reader.status();
  open_.push_front(*std::move(reader));
  if (open_.size() > kMaxOpen) open_.pop_back();
  return open_.front().get();
}

absl::StatusOr<Bytes> DiskSnapshotSource::ReadSnapshot(consensus::Zxid zxid,
                                                       uint64_t offset,
                                                       uint64_t length) {
  absl::StatusOr<std::string> piece;
  bool keeps_failing = false;
  {
    const absl::MutexLock lock(&mutex_);
    absl::StatusOr<storage::SnapshotReader*> reader = Find(zxid);
    if (!reader.ok()) {
      piece = reader.status();
    } else if (const uint64_t size = (*reader)->info().size_bytes;
               offset > size || length > size - offset ||
               length > kMaxPieceBytes) {
      return absl::OutOfRangeError(
          absl::StrCat("expected a piece within the ", size,
                       " bytes of snapshot ", ToString(zxid), ", at most ",
                       kMaxPieceBytes, "; found ", length, " at ", offset));
    } else {
      piece = (*reader)->Read(offset, length);
    }
    if (piece.ok()) {
      io_errors_.erase({zxid, offset});
    } else if (IsIoError(piece.status())) {
      io_errors_.erase(io_errors_.begin(), io_errors_.lower_bound({zxid, 0}));
      keeps_failing = ++io_errors_[{zxid, offset}] >= kMaxIoErrors;
    }
  }
  if (storage::StorageErrorOf(piece.status()).kind ==
      storage::StorageErrorKind::kDamaged) {
    // One that was given up is freed while it may still be read here.
    const absl::Status again = storage_.ReadSnapshot(zxid).status();
    if (absl::IsNotFound(again)) piece = again;
  }
  if (absl::IsNotFound(piece.status()) || absl::IsDataLoss(piece.status()) ||
      keeps_failing) {
    on_loss_(zxid, piece.status());
  }
  if (!piece.ok()) return piece.status();
  return MakeBytes(*std::move(piece));
}

void DiskSnapshotSource::Close() {
  const absl::MutexLock lock(&mutex_);
  open_.clear();
}

}  // namespace quorate::server
