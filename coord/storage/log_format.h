// The bytes of a log segment: header, sectors, frames, entries.
//
// FORMAT.md gives the grammar and says why it is so. In short: a segment is a
// row of sectors of 512 bytes; the first is the header, and frames follow. A
// frame is what one sync made durable: entries, padded to whole sectors. Each
// sector carries a checksum that is seeded with its segment, its frame and its
// own place, so that a sector is either valid where it stands, or still as it
// was prepared (zero, or what the file held before), or damaged.
//
// Plain functions and values; no I/O.

#ifndef QUORATE_COORD_STORAGE_LOG_FORMAT_H_
#define QUORATE_COORD_STORAGE_LOG_FORMAT_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "coord/base/bytes.h"
#include "coord/base/zxid.h"
#include "coord/runtime/file_system.h"
#include "coord/storage/log_record.h"
#include "coord/storage/owner.h"

namespace quorate::storage {

inline constexpr uint16_t kLogVersion = 2;
// Still read, and gone on with until the segment is full.
inline constexpr uint16_t kOldLogVersion = 1;
// The kernel reads and writes files in whole pages.
inline constexpr size_t kPageBytes = 4096;
inline constexpr size_t kChecksumBytes = 8;
inline constexpr size_t kSectorPayloadBytes = kSectorBytes - kChecksumBytes;
inline constexpr size_t kFrameHeaderBytes = 16;
inline constexpr size_t kEntryHeaderBytes = 16;
// A segment is a whole number of sectors within these bounds.
inline constexpr uint64_t kMinSegmentBytes = 8 * kSectorBytes;
inline constexpr uint64_t kMaxSegmentBytes = uint64_t{1} << 30;

struct SegmentHeader {
  uint16_t version = kLogVersion;
  Owner owner;
  uint64_t segment_bytes = 0;
  uint64_t number = 0;          // 1 for the first, then without a gap
  uint64_t previous_chain = 0;  // of the log before this segment; first: 0
  consensus::Zxid preceding;    // last record of the log at its start
  // FirstChain() of the segment that the file was before; 0: it was zeros.
  uint64_t stale_key = 0;
};

enum class EntryType : uint8_t {
  kRecord = 1,
  kTruncate = 2,  // the records above `zxid` are no more
  kReset = 3,     // a snapshot at `zxid` takes the place of all records
  kSeal = 4,      // the log goes on in segment `zxid.value()`
};

struct LogEntry {
  EntryType type = EntryType::kRecord;
  LogRecord record;  // of other types only the zxid counts
};

// --- Sectors ----------------------------------------------------------------

enum class SectorState : uint8_t { kUntouched, kValid, kDamaged };

// `sector` is kSectorBytes long; `index` counts from the segment's start;
// `seed` is that of the frame which is expected there.
SectorState Classify(absl::string_view sector, uint64_t seed, uint64_t index);

// The chain after a frame, from the checksums of its sectors.
uint64_t ChainOver(absl::string_view sectors, uint64_t chain);

// --- Header -----------------------------------------------------------------

// One sector.
std::string EncodeHeader(const SegmentHeader& header);

// kDamaged; kVersion if another version wrote it.
absl::StatusOr<SegmentHeader> DecodeHeader(absl::string_view sector,
                                           absl::string_view path);

// The chain that the first frame of the segment with this header continues.
uint64_t FirstChain(absl::string_view header_sector);

// What the checksums are seeded with of a frame that begins at sector `index`
// of the segment whose first chain is `key`.
uint64_t FrameSeed(uint64_t key, uint64_t index);
// The same for a segment of any version; `chain` is that before the frame.
uint64_t FrameSeed(const SegmentHeader& header, uint64_t key, uint64_t chain,
                   uint64_t index);

// --- Frames -----------------------------------------------------------------

struct FramePlace {
  uint64_t sector = 0;  // index in the segment
  uint64_t chain = 0;   // before the frame
  uint64_t seed = 0;    // FrameSeed()
};

// Collects entries and turns them into sectors. Not thread-safe.
class FrameBuilder {
 public:
  FrameBuilder() { Clear(); }

  void Add(EntryType type, const LogRecord& record);

  bool empty() const { return entries_ == 0; }
  // Sectors that the frame takes, an empty one too.
  size_t SectorCount() const { return SectorsFor(body_bytes_); }
  size_t SectorCountWith(size_t more_bytes) const {
    return SectorsFor(body_bytes_ + more_bytes);
  }
  // The frame as it is written at `place`, and zeros up to `min_sectors`. Valid
  // until the next call.
  absl::string_view Encode(const FramePlace& place, size_t min_sectors = 0);
  void Clear();

  static size_t EntryBytes(const LogRecord& record) {
    return kEntryHeaderBytes + SizeOf(record.payload);
  }
  static size_t SectorsFor(size_t body_bytes) {
    return (body_bytes + kSectorPayloadBytes - 1) / kSectorPayloadBytes;
  }

 private:
  void Append(absl::string_view bytes);
  void Reserve(size_t sectors);

  // The body is written straight between the sectors' checksums.
  std::string sectors_;
  size_t body_bytes_ = 0;
  uint32_t entries_ = 0;
};

// The first fields of a frame's first sector.
struct FrameHeader {
  uint32_t body_bytes = 0;  // with this header, without padding
  uint32_t entries = 0;
  uint64_t previous_chain = 0;

  size_t SectorCount() const { return FrameBuilder::SectorsFor(body_bytes); }
};
FrameHeader DecodeFrameHeader(absl::string_view first_sector);

// The entries of a frame whose sectors are all valid. kDamaged if they are not
// what this program writes, although their checksums are right.
absl::StatusOr<std::vector<LogEntry>> DecodeFrame(absl::string_view sectors,
                                                  absl::string_view path,
                                                  uint64_t offset);

}  // namespace quorate::storage

#endif  // QUORATE_COORD_STORAGE_LOG_FORMAT_H_
