#include "broker/log/batch_scanner.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "broker/record/record_batch.h"
#include "coord/base/byte_codec.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/file_system.h"
#include "coord/runtime/storage_error.h"

namespace quorate::broker {
namespace {

// The search reads this much at a time, and skips a piece with a bad sector.
constexpr uint64_t kSearchBytes = 64 << 10;

}  // namespace

absl::StatusOr<BatchHeader> BatchScanner::HeaderFrom(uint64_t position) const {
  ASSIGN_OR_RETURN(
      const std::string bytes,
      storage::ReadExactly(file_, path_, position, kBatchHeaderBytes));
  return PeekBatchHeader(bytes);
}

absl::StatusOr<StoredBatch> BatchScanner::BatchFrom(uint64_t position) const {
  ASSIGN_OR_RETURN(const BatchHeader header, HeaderFrom(position));
  ASSIGN_OR_RETURN(
      std::string bytes,
      storage::ReadExactly(file_, path_, position, header.size_bytes));
  RETURN_IF_ERROR(VerifyBatch(bytes).status());
  return StoredBatch{position, header, std::move(bytes)};
}

// No checksum covers an offset, but each skipped record has taken some bytes.
bool BatchScanner::MayFollowDamage(uint64_t position, int64_t offset) const {
  return offset > offset_ && offset <= end_offset_ &&
         std::cmp_less(offset - offset_, position - position_);
}

std::optional<StoredBatch> BatchScanner::FindAfterDamage() const {
  // Trust the size first, because a record's value may itself hold a batch.
  if (const auto damaged = HeaderFrom(position_); damaged.ok()) {
    absl::StatusOr<StoredBatch> next =
        BatchFrom(position_ + damaged->size_bytes);
    if (next.ok() &&
        next->header.base_offset - damaged->record_count == offset_)
      return *std::move(next);
  }
  const uint64_t size = file_.Size().value_or(0);
  for (uint64_t begin = position_; begin < size; begin += kSearchBytes) {
    const absl::StatusOr<std::string> piece = storage::ReadExactly(
        file_, path_, begin,
        std::min(kSearchBytes + sizeof(int64_t), size - begin));
    if (!piece.ok()) continue;
    for (size_t at = 0; at + sizeof(int64_t) < piece->size(); ++at) {
      storage::Decoder decoder(absl::string_view(*piece).substr(at));
      const auto offset = static_cast<int64_t>(decoder.U64());
      if (!MayFollowDamage(begin + at, offset)) continue;
      absl::StatusOr<StoredBatch> found = BatchFrom(begin + at);
      if (found.ok()) return *std::move(found);
    }
  }
  return std::nullopt;
}

std::optional<StoredBatch> BatchScanner::Next() {
  absl::StatusOr<StoredBatch> here = BatchFrom(position_);
  std::optional<StoredBatch> batch;
  if (here.ok() && here->header.base_offset == offset_) {
    batch = *std::move(here);
  } else {
    const bool names_file = storage::StorageErrorOf(here.status()).kind !=
                            storage::StorageErrorKind::kNone;
    const std::string found =
        here.ok() ? absl::StrCat("found offset ", here->header.base_offset)
                  : std::string(here.status().message());
    problem_ = names_file ? here.status()
                          : storage::DamagedError(
                                path_, position_,
                                absl::StrCat("expected the batch of offset ",
                                             offset_, "; ", found));
    if (offset_ < end_offset_) batch = FindAfterDamage();
  }
  if (!batch) return batch;
  position_ = batch->position + batch->header.size_bytes;
  offset_ = batch->header.next_offset();
  return batch;
}

}  // namespace quorate::broker
