#include "coord/offline/stored_log.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "absl/strings/str_cat.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/storage_error.h"
#include "coord/storage/file_names.h"
#include "coord/storage/history.h"
#include "coord/storage/log_reader.h"

namespace quorate::replica {
namespace {

using consensus::Zxid;

bool IsHistoryFile(const std::string& name) {
  return storage::OriginalName(name) != name;
}

class SegmentScanner {
 public:
  SegmentScanner(storage::FileSystem& files, const std::string& directory,
                 StoredLog::Visitor visit, std::vector<ZxidRun>& runs)
      : files_(files), directory_(directory), visit_(visit), runs_(runs) {}

  absl::Status Read(uint64_t next, uint64_t last) {
    std::string missing;
    while (!is_done_ && next <= last) {
      ASSIGN_OR_RETURN(const std::optional<std::string> name,
                       storage::FindSegment(files_, directory_, next));
      if (!name) {
        return storage::DamagedError(
            storage::JoinPath(directory_, storage::SegmentName(next)), 0,
            "the segment is missing");
      }
      const uint64_t number =
          storage::ParseSegmentName(storage::OriginalName(*name)).value_or(0);
      if (number > last) break;
      absl::Status status = ReadSegment(*name);
      // The member has renamed or removed it since the listing.
      if (absl::IsNotFound(status) && std::exchange(missing, *name) != *name)
        continue;
      if (!status.ok() && !(IsHistoryFile(*name) && IsFileDamage(status)))
        return status;
      next = number + 1;
    }
    return absl::OkStatus();
  }

 private:
  absl::Status ReadSegment(const std::string& name) {
    ASSIGN_OR_RETURN(
        storage::LogReader reader,
        storage::LogReader::Open(files_, storage::JoinPath(directory_, name)));
    const storage::SegmentHeader& header = reader.header();
    if (chain_ != header.previous_chain ||
        runs_.back().last() != header.preceding) {
      runs_.emplace_back(header.preceding);
    }
    chain_.reset();
    while (true) {
      ASSIGN_OR_RETURN(const std::optional<storage::Frame> frame,
                       reader.Next());
      if (!frame) break;
      for (const storage::LogEntry& entry : frame->entries) {
        if (!Take(entry)) {
          return storage::DamagedError(reader.path(), frame->offset,
                                       "the records are out of order");
        }
        if (is_done_) return absl::OkStatus();
      }
    }
    if (reader.end().sealed) chain_ = reader.end().unsealed_chain;
    is_done_ = !reader.end().sealed && !IsHistoryFile(name);
    return absl::OkStatus();
  }

  bool Take(const storage::LogEntry& entry) {
    const Zxid zxid = entry.record.zxid;
    switch (entry.type) {
      case storage::EntryType::kRecord:
        if (zxid <= runs_.back().last()) return false;
        runs_.back().Append(zxid);
        is_done_ = !visit_(entry.record);
        break;
      case storage::EntryType::kTruncate:
        runs_.back().TruncateAfter(zxid);
        break;
      case storage::EntryType::kReset:
        runs_.emplace_back(zxid);
        break;
      case storage::EntryType::kSeal:
        break;
    }
    return true;
  }

  storage::FileSystem& files_;
  const std::string& directory_;
  const StoredLog::Visitor visit_;
  std::vector<ZxidRun>& runs_;
  std::optional<uint64_t> chain_;  // that the next segment must continue
  bool is_done_ = false;
};

}  // namespace

bool IsFileDamage(const absl::Status& status) {
  return absl::IsDataLoss(status) ||
         (storage::StorageErrorOf(status).kind ==
              storage::StorageErrorKind::kIo &&
          !absl::IsNotFound(status) && !absl::IsPermissionDenied(status));
}

bool ZxidRun::Holds(Zxid zxid) const {
  return zxid >= base() && zxid <= std::prev(ranges_.upper_bound(zxid))->second;
}

void ZxidRun::Append(Zxid zxid) {
  if (zxid.value() == last().value() + 1) {
    ranges_.rbegin()->second = zxid;
  } else {
    ranges_[zxid] = zxid;
  }
}

void ZxidRun::TruncateAfter(Zxid zxid) {
  ranges_.erase(ranges_.upper_bound(zxid), ranges_.end());
  if (ranges_.empty()) ranges_[zxid] = zxid;
  ranges_.rbegin()->second = std::min(last(), zxid);
}

absl::StatusOr<StoredLog> StoredLog::Open(storage::FileSystem& files,
                                          absl::string_view directory) {
  StoredLog log(files, directory);
  log.snapshots_[Zxid()] = Snapshot();
  ASSIGN_OR_RETURN(const std::vector<std::string> names, files.List(directory));
  for (const std::string& name : names) {
    const std::string path = storage::JoinPath(directory, name);
    std::optional<Zxid> zxid =
        storage::ParseSnapshotName(storage::OriginalName(name));
    if (!zxid) zxid = storage::ParseReceivedName(name);
    if (zxid) log.snapshots_[*zxid] = {path, IsHistoryFile(name)};
    const auto number = storage::ParseSegmentName(storage::OriginalName(name));
    if (!number) continue;
    // A scan reports the error, if it needs this segment.
    const auto reader = storage::LogReader::Open(files, path);
    log.segments_[*number] =
        reader.ok() ? reader->header().preceding : Zxid::FromValue(UINT64_MAX);
  }
  if (!log.segments_.empty()) return log;
  return absl::DataLossError(absl::StrCat(
      directory, ": expected a member's data directory, but found no log"));
}

uint64_t StoredLog::SegmentAfter(Zxid zxid) const {
  uint64_t found = segments_.begin()->first;
  for (const auto& [number, preceding] : segments_) {
    if (preceding <= zxid) found = number;
  }
  return found;
}

LogScan StoredLog::Scan(uint64_t first, Visitor visit, uint64_t last) const {
  LogScan scan;
  scan.status =
      SegmentScanner(*files_, directory_, visit, scan.runs).Read(first, last);
  return scan;
}

}  // namespace quorate::replica
