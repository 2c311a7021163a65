#include "coord/storage/log_cursor.h"

#include <algorithm>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/storage_error.h"
#include "coord/storage/file_names.h"
#include "coord/storage/history.h"

namespace quorate::storage {
namespace {

using consensus::Zxid;

absl::StatusOr<LogReader> OpenListedSegment(FileSystem& files,
                                            absl::string_view directory,
                                            const std::string& name) {
  absl::StatusOr<LogReader> reader =
      LogReader::Open(files, JoinPath(directory, name));
  if (!absl::IsNotFound(reader.status())) return reader;
  // It may have moved to the history since the listing.
  const uint64_t number = ParseSegmentName(OriginalName(name)).value_or(0);
  ASSIGN_OR_RETURN(const std::optional<std::string> moved,
                   FindSegment(files, directory, number));
  if (!moved || OriginalName(*moved) != OriginalName(name)) return reader;
  return LogReader::Open(files, JoinPath(directory, *moved));
}

absl::Status NotInLog(Zxid zxid) {
  return absl::NotFoundError(absl::StrCat(
      "the log on the disk does not continue from record ", ToString(zxid)));
}

}  // namespace

absl::Status LogCursor::Entries::OpenNextSegment() {
  if (segments_.empty() || (reader_ && !reader_->end().sealed)) {
    return absl::NotFoundError("the log on the disk ends too early");
  }
  ASSIGN_OR_RETURN(LogReader next,
                   OpenListedSegment(files_, directory_, segments_.front()));
  if (reader_ &&
      next.header().previous_chain != reader_->end().unsealed_chain) {
    return absl::NotFoundError(
        absl::StrCat("the segment after ", reader_->path(), " is gone"));
  }
  segments_.pop_front();
  reader_ = std::move(next);
  return absl::OkStatus();
}

absl::StatusOr<LogEntry> LogCursor::Entries::Next() {
  if (!reader_) RETURN_IF_ERROR(OpenNextSegment());
  while (taken_ == frame_.size()) {
    ASSIGN_OR_RETURN(std::optional<Frame> frame, reader_->Next());
    if (frame) {
      frame_ = std::move(frame->entries);
      taken_ = 0;
    } else {
      RETURN_IF_ERROR(OpenNextSegment());
    }
  }
  ++count_;
  return std::move(frame_[taken_++]);
}

absl::StatusOr<LogCursor> LogCursor::Open(FileSystem& files,
                                          absl::string_view directory,
                                          const LogRange& range) {
  ASSIGN_OR_RETURN(std::vector<std::string> names, files.List(directory));
  names = SegmentsWithHistory(std::move(names));
  for (auto first = names.end(); first != names.begin();) {
    --first;
    ASSIGN_OR_RETURN(const LogReader reader,
                     OpenListedSegment(files, directory, *first));
    if (reader.header().preceding > range.after) continue;
    const std::deque<std::string> segments(first, names.end());
    LogCursor cursor({files, directory, segments}, reader.header().preceding,
                     range);
    RETURN_IF_ERROR(
        cursor.FindTruncations({files, directory, segments}, range));
    return cursor;
  }
  return NotInLog(range.after);
}

absl::Status LogCursor::FindTruncations(Entries entries,
                                        const LogRange& range) {
  uint64_t bytes = 0;
  while (bytes <= range.max_bytes) {
    ASSIGN_OR_RETURN(const LogEntry entry, entries.Next());
    const Zxid zxid = entry.record.zxid;
    switch (entry.type) {
      case EntryType::kRecord:
        if (zxid >= std::max(range.last, range.settled))
          return absl::OkStatus();
        if (zxid > range.after && zxid <= range.last) {
          bytes += FrameBuilder::EntryBytes(entry.record);
        }
        break;
      case EntryType::kTruncate:
        truncations_.push_back({entries.count(), zxid});
        break;
      case EntryType::kReset:
        if (zxid > range.after) return NotInLog(range.after);
        truncations_.push_back({entries.count(), Zxid()});
        break;
      case EntryType::kSeal:
        break;
    }
  }
  return absl::ResourceExhaustedError(
      absl::StrCat("more than ", range.max_bytes, " bytes follow record ",
                   ToString(range.after)));
}

bool LogCursor::IsTruncatedLater(Zxid zxid) const {
  return std::ranges::any_of(truncations_, [&](const Truncation& truncation) {
    return truncation.entry > entries_.count() && truncation.kept < zxid;
  });
}

absl::StatusOr<std::vector<LogRecord>> LogCursor::Read(uint64_t bytes) {
  std::vector<LogRecord> records;
  uint64_t taken_bytes = 0;
  while (records.empty() || (taken_bytes < bytes && !IsAtEnd())) {
    ASSIGN_OR_RETURN(LogEntry entry, entries_.Next());
    const Zxid zxid = entry.record.zxid;
    if (entry.type == EntryType::kReset) previous_ = zxid;
    if (entry.type == EntryType::kTruncate)
      previous_ = std::min(previous_, zxid);
    if (entry.type != EntryType::kRecord || IsTruncatedLater(zxid)) continue;
    const Zxid preceding = std::exchange(previous_, zxid);
    if (zxid <= position_) continue;
    if (preceding != position_) return NotInLog(position_);
    position_ = zxid;
    taken_bytes += FrameBuilder::EntryBytes(entry.record);
    records.push_back(std::move(entry.record));
  }
  return records;
}

}  // namespace quorate::storage
