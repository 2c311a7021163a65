// BatchScanner: finds the whole batches of a segment that may be damaged.
//
// It only reads, and ignores leader epochs. Not thread-safe.

#ifndef QUORATE_BROKER_LOG_BATCH_SCANNER_H_
#define QUORATE_BROKER_LOG_BATCH_SCANNER_H_

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/record/record_batch.h"
#include "coord/runtime/file_system.h"

namespace quorate::broker {

struct StoredBatch {
  uint64_t position = 0;
  BatchHeader header = {};
  std::string bytes = {};
};

class BatchScanner {
 public:
  // The segment should have at least the offsets from `base_offset` up to
  // `end_offset`. Invalid bytes after those are a torn tail, and end the scan.
  // `file` must outlive the scanner.
  BatchScanner(const storage::File& file, std::string path, int64_t base_offset,
               int64_t end_offset)
      : file_(file),
        path_(std::move(path)),
        offset_(base_offset),
        end_offset_(end_offset) {}

  // Returns the next verified batch, if there is one. Offsets rise.
  std::optional<StoredBatch> Next();

  // Why the last call of Next() has skipped offsets, or has found no batch.
  const absl::Status& problem() const { return problem_; }

 private:
  absl::StatusOr<BatchHeader> HeaderFrom(uint64_t position) const;
  absl::StatusOr<StoredBatch> BatchFrom(uint64_t position) const;
  bool MayFollowDamage(uint64_t position, int64_t offset) const;
  std::optional<StoredBatch> FindAfterDamage() const;

  const storage::File& file_;
  const std::string path_;
  uint64_t position_ = 0;  // where the batch of offset_ should be
  int64_t offset_;
  const int64_t end_offset_;
  absl::Status problem_;
};

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_LOG_BATCH_SCANNER_H_
