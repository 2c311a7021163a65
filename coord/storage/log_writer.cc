#include "coord/storage/log_writer.h"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "coord/base/check.h"
#include "coord/runtime/file_system.h"
#include "coord/runtime/storage_error.h"
#include "coord/storage/log_format.h"

namespace quorate::storage {
namespace {

constexpr uint64_t kClearSectors = 512;  // at once
constexpr uint64_t kPageSectors = kPageBytes / kSectorBytes;

}  // namespace

absl::StatusOr<LogWriter> LogWriter::Start(std::unique_ptr<File> file,
                                           const SegmentHeader& header) {
  const std::string sector = EncodeHeader(header);
  if (absl::Status s = file->Write(0, sector); !s.ok()) return s;
  if (absl::Status s = AsFinal(file->SyncData()); !s.ok()) return s;
  return LogWriter(std::move(file), header, 1, FirstChain(sector));
}

LogWriter::LogWriter(std::unique_ptr<File> file, const SegmentHeader& header,
                     uint64_t sector, uint64_t chain)
    : file_(std::move(file)),
      header_(header),
      key_(FirstChain(EncodeHeader(header))),
      sector_(sector),
      chain_(chain) {}

absl::Status LogWriter::AppendFrame(FrameBuilder& frame) {
  const uint64_t count = frame.SectorCount();
  QUORATE_CHECK(count <= FreeSectors());
  if (dirty_sectors_ > 0) {
    // Parts of two frames must never stand side by side.
    if (absl::Status s = ClearAhead(dirty_sectors_); !s.ok()) return s;
    dirty_sectors_ = 0;
  }
  // The rest of the frame's last page is of no use to anybody. It is written
  // all the same: a page that is written in part is read from the disk first,
  // unless it is in memory, and it was made ready long ago.
  const uint64_t rest = -(sector_ + count) % kPageSectors;
  const FramePlace place = {.sector = sector_,
                            .chain = chain_,
                            .seed = FrameSeed(header_, key_, chain_, sector_)};
  const absl::string_view pages =
      frame.Encode(place, count + std::min(rest, FreeSectors() - count));
  const absl::string_view sectors = pages.substr(0, count * kSectorBytes);
  if (absl::Status s = file_->Write(sector_ * kSectorBytes, pages); !s.ok()) {
    dirty_sectors_ = count;
    return s;
  }
  if (absl::Status s = AsFinal(file_->SyncData()); !s.ok()) return s;
  chain_ = ChainOver(sectors, chain_);
  sector_ += count;
  return absl::OkStatus();
}

absl::Status LogWriter::WriteZeros(uint64_t count) {
  const std::string zeros(std::min(count, kClearSectors) * kSectorBytes, '\0');
  for (uint64_t done = 0; done < count; done += kClearSectors) {
    const uint64_t now = std::min(count - done, kClearSectors);
    const absl::string_view piece(zeros.data(), now * kSectorBytes);
    absl::Status s = file_->Write((sector_ + done) * kSectorBytes, piece);
    if (!s.ok()) return s;
  }
  return absl::OkStatus();
}

absl::Status LogWriter::ClearAhead(uint64_t count) {
  if (absl::Status s = WriteZeros(count); !s.ok()) return s;
  return AsFinal(file_->SyncData());
}

absl::Status LogWriter::ClearStale() {
  return header_.stale_key == 0 ? absl::OkStatus() : WriteZeros(FreeSectors());
}

absl::Status LogWriter::Rewrite(uint64_t offset, absl::string_view sectors) {
  if (absl::Status s = file_->Write(offset, sectors); !s.ok()) return s;
  return AsFinal(file_->SyncData());
}

}  // namespace quorate::storage
