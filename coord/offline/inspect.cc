#include "coord/offline/inspect.h"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "coord/base/bytes.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/file_system.h"
#include "coord/runtime/storage_error.h"
#include "coord/storage/file_names.h"
#include "coord/storage/hard_state_file.h"
#include "coord/storage/history.h"
#include "coord/storage/log_format.h"
#include "coord/storage/log_reader.h"
#include "coord/storage/log_replay.h"
#include "coord/storage/snapshot_reader.h"

namespace quorate::storage {

SegmentReport ReadSegment(
    FileSystem& files, absl::string_view path,
    absl::FunctionRef<void(uint64_t, const LogEntry&)> visit) {
  SegmentReport report;
  report.path = std::string(path);
  absl::StatusOr<LogReader> reader = LogReader::Open(files, path);
  if (!reader.ok()) {
    report.status = reader.status();
    return report;
  }
  report.header = reader->header();
  while (true) {
    const absl::StatusOr<std::optional<Frame>> frame = reader->Next();
    report.status = frame.status();
    if (!frame.ok() || !frame->has_value()) break;
    ++report.frames;
    for (const LogEntry& entry : (*frame)->entries) {
      if (entry.type == EntryType::kRecord) ++report.records;
      visit((*frame)->offset, entry);
    }
  }
  report.end_bytes = reader->end().sector * kSectorBytes;
  report.torn_bytes = reader->end().torn_sectors * kSectorBytes;
  report.sealed = reader->end().sealed;
  return report;
}

absl::Status ReadAllSegments(
    FileSystem& files, absl::string_view directory,
    absl::FunctionRef<void(const std::string&, uint64_t, const LogEntry&)>
        visit,
    absl::FunctionRef<void(const std::string&)> lost) {
  ASSIGN_OR_RETURN(const std::vector<std::string> names, files.List(directory));
  absl::Status damage;
  for (const std::string& listed : SegmentsWithHistory(names)) {
    const uint64_t number = ParseSegmentName(OriginalName(listed)).value_or(0);
    uint64_t read_bytes = 0;
    for (std::string name = listed;;) {
      const std::string path = JoinPath(directory, name);
      const SegmentReport report =
          ReadSegment(files, path, [&](uint64_t offset, const LogEntry& entry) {
            if (offset >= read_bytes) visit(name, offset, entry);
          });
      if (report.status.ok() && report.sealed) break;
      // The end of a log that is being written can look damaged, but moves on.
      const bool is_damaged =
          !report.status.ok() &&
          ReadSegment(files, path, [](uint64_t, const LogEntry&) {}).frames <=
              report.frames;
      ASSIGN_OR_RETURN(const std::optional<std::string> now,
                       FindSegment(files, directory, number));
      if (now == name) {
        if (is_damaged) damage.Update(report.status);
        break;
      }
      if (!now || OriginalName(*now) != OriginalName(name)) {
        lost(name);
        break;
      }
      name = *now;
      read_bytes = std::max(read_bytes, report.end_bytes);
    }
  }
  return damage;
}

absl::StatusOr<LogReport> VerifyLog(FileSystem& files,
                                    absl::string_view directory) {
  const absl::StatusOr<std::vector<std::string>> names = files.List(directory);
  if (!names.ok()) return names.status();
  LogReport report;
  for (const uint64_t number : SegmentNumbers(*names)) {
    report.segments.push_back(
        ReadSegment(files, JoinPath(directory, SegmentName(number)),
                    [](uint64_t, const LogEntry&) {}));
  }
  const absl::StatusOr<ReplayedLog> log = ReplayLog(files, directory);
  report.status = log.status();
  if (log.ok()) {
    report.base = log->base;
    report.last = log->last();
    report.records = log->records.size();
  }
  return report;
}

SnapshotReport VerifySnapshot(FileSystem& files, absl::string_view path) {
  SnapshotReport report;
  report.path = std::string(path);
  const absl::StatusOr<std::unique_ptr<SnapshotReader>> reader =
      SnapshotReader::Open(files, path);
  report.status = reader.status();
  if (!reader.ok()) return report;
  report.info = (*reader)->info();
  report.owner = (*reader)->owner();
  report.status = (*reader)->Verify();
  return report;
}

absl::StatusOr<DirectoryReport> VerifyDirectory(FileSystem& files,
                                                absl::string_view directory) {
  const absl::StatusOr<std::vector<std::string>> names = files.List(directory);
  if (!names.ok()) return names.status();
  absl::StatusOr<LogReport> log = VerifyLog(files, directory);
  if (!log.ok()) return log.status();
  DirectoryReport report;
  report.hard_state = ReadHardState(files, directory);
  report.log = *std::move(log);
  for (const std::string& name : *names) {
    if (ParseSnapshotName(name)) {
      report.snapshots.push_back(
          VerifySnapshot(files, JoinPath(directory, name)));
    } else if (!ParseSegmentName(name) && name != kStateName &&
               name != kLockName) {
      report.other_files.push_back(name);
    }
  }
  return report;
}

bool DirectoryReport::ok() const {
  bool all = hard_state.ok() && log.status.ok();
  for (const SnapshotReport& snapshot : snapshots) {
    all = all && snapshot.status.ok();
  }
  return all;
}

bool DirectoryReport::HasOtherVersions() const {
  const auto is_other = [](const absl::Status& status) {
    return StorageErrorOf(status).kind == StorageErrorKind::kVersion;
  };
  return is_other(hard_state.status()) || is_other(log.status) ||
         std::any_of(snapshots.begin(), snapshots.end(),
                     [&](const SnapshotReport& snapshot) {
                       return is_other(snapshot.status);
                     });
}

std::string Describe(const LogEntry& entry) {
  const LogRecord& record = entry.record;
  switch (entry.type) {
    case EntryType::kRecord:
      return absl::StrCat("record ", ToString(record.zxid), " kind ",
                          static_cast<int>(record.kind), ", ",
                          SizeOf(record.payload), " bytes");
    case EntryType::kTruncate:
      return absl::StrCat("truncate after ", ToString(record.zxid));
    case EntryType::kReset:
      return absl::StrCat("reset to snapshot ", ToString(record.zxid));
    case EntryType::kSeal:
      return absl::StrCat("seal: goes on in segment ", record.zxid.value());
  }
  return "unknown";
}

}  // namespace quorate::storage
