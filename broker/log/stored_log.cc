#include "broker/log/stored_log.h"

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "broker/log/checkpoint_file.h"
#include "broker/log/log_list.h"
#include "broker/log/partition_log.h"
#include "broker/log/segment.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/posix_file_system.h"
#include "coord/runtime/storage_error.h"

namespace quorate::broker {
namespace {

std::string CheckpointName(const StoredLog& log) {
  return absl::StrCat(LogName(log.topic, log.partition), kCheckpointSuffix);
}

absl::StatusOr<std::vector<int64_t>> SegmentsIfAny(storage::FileSystem& files,
                                                   const StoredLog& log) {
  auto bases = SegmentsIn(files, log.folder);
  if (absl::IsNotFound(bases.status())) return std::vector<int64_t>();
  return bases;
}

// The copy's name identifies the topic and the partition, so an empty file is
// created if the checkpoint is lost.
absl::Status CopyCheckpointIntoFolder(storage::FileSystem& files,
                                      const StoredLog& log) {
  const absl::StatusOr<Checkpoint> checkpoint =
      CheckpointFile::Read(files, log.checkpoint_path);
  if (storage::IsExhausted(checkpoint.status())) return checkpoint.status();
  if (checkpoint.ok()) {
    return CheckpointFile::Create(files, log.folder, CheckpointName(log),
                                  *checkpoint)
        .status();
  }
  const std::string copy = storage::JoinPath(log.folder, CheckpointName(log));
  files.Remove(copy).IgnoreError();  // from an interrupted attempt
  RETURN_IF_ERROR(files.Open(copy, storage::OpenMode::kCreate).status());
  return files.SyncDirectory(log.folder);
}

absl::StatusOr<ScanEnd> VisitSegment(storage::FileSystem& files,
                                     Segment& segment, int32_t& epoch,
                                     BatchVisitor visit) {
  ASSIGN_OR_RETURN(const std::unique_ptr<storage::File> file,
                   files.Open(segment.path, storage::OpenMode::kRead));
  absl::Status visited;
  uint64_t position = 0;
  absl::StatusOr<ScanEnd> end =
      ScanSegment(*file, &segment, &epoch, [&](const BatchHeader& header) {
        if (!visited.ok()) return;
        const absl::StatusOr<std::string> batch = storage::ReadExactly(
            *file, segment.path, position, header.size_bytes);
        visited = batch.ok() ? visit(header, *batch) : batch.status();
        position += header.size_bytes;
      });
  RETURN_IF_ERROR(visited);
  return end;
}

}  // namespace

StoredLog LogInDirectory(absl::string_view log_directory,
                         const std::string& topic, int32_t partition) {
  StoredLog log = {topic, partition};
  log.folder = storage::JoinPath(log_directory, LogName(topic, partition));
  log.checkpoint_path = storage::JoinPath(log_directory, CheckpointName(log));
  return log;
}

absl::StatusOr<std::vector<StoredLog>> FindBrokerLogs(
    storage::FileSystem& files, const std::string& broker_directory) {
  const std::string directory = LogDirectory(broker_directory);
  ASSIGN_OR_RETURN(LogList names, ReadLogList(files, broker_directory));
  // A folder may have lost both its checkpoint and its line in the list.
  for (const auto& path : storage::EntriesOf(directory)) {
    const auto bases = SegmentsIn(files, path);
    if (bases.ok() && !bases->empty()) names.try_emplace(path.filename(), 0);
  }
  std::vector<StoredLog> logs;
  for (const auto& [name, topic_id] : names) {
    const auto of = ParseLogName(name);
    if (of) logs.push_back(LogInDirectory(directory, of->first, of->second));
  }
  return logs;
}

absl::StatusOr<StoredLog> FindSetAsideLog(storage::FileSystem& files,
                                          const std::string& folder) {
  ASSIGN_OR_RETURN(const std::vector<std::string> names,
                   PartitionLog::List(files, folder));
  ASSIGN_OR_RETURN(const std::vector<int64_t> bases, SegmentsIn(files, folder));
  const auto name = ParseLogName(names.size() == 1 ? names.front() : "");
  if (!name || bases.empty()) {
    return absl::NotFoundError(
        absl::StrCat(folder, " is not a log that was set aside"));
  }
  StoredLog log = {name->first, name->second, folder};
  log.checkpoint_path = storage::JoinPath(folder, CheckpointName(log));
  return log;
}

std::string SetAsideDirectory(absl::string_view log_directory) {
  return storage::JoinPath(log_directory, "set-aside");
}

absl::StatusOr<LogExtent> MeasureLog(storage::FileSystem& files,
                                     const StoredLog& log) {
  LogExtent extent;
  const absl::StatusOr<Checkpoint> checkpoint =
      CheckpointFile::Read(files, log.checkpoint_path);
  if (checkpoint.ok()) extent.end_offset = checkpoint->durable_end;
  ASSIGN_OR_RETURN(const std::vector<int64_t> bases, SegmentsIfAny(files, log));
  if (!bases.empty()) extent.start_offset = bases.front();
  for (const int64_t base : bases) {
    const std::string path = storage::JoinPath(log.folder, SegmentName(base));
    ASSIGN_OR_RETURN(const std::unique_ptr<storage::File> file,
                     files.Open(path, storage::OpenMode::kRead));
    ASSIGN_OR_RETURN(const uint64_t size_bytes, file->Size());
    extent.size_bytes += size_bytes;
  }
  return extent;
}

absl::Status MoveLogAside(storage::FileSystem& files,
                          absl::string_view log_directory, const StoredLog& log,
                          const std::string& folder) {
  const std::string parent = SetAsideDirectory(log_directory);
  RETURN_IF_ERROR(files.CreateDirectory(parent));
  RETURN_IF_ERROR(CopyCheckpointIntoFolder(files, log));
  RETURN_IF_ERROR(files.Rename(log.folder, folder));
  RETURN_IF_ERROR(files.SyncDirectory(parent));
  RETURN_IF_ERROR(files.SyncDirectory(log_directory));
  // It goes last, because a starting broker finds its logs by this file.
  const absl::Status removed = files.Remove(log.checkpoint_path);
  if (!absl::IsNotFound(removed)) RETURN_IF_ERROR(removed);
  return files.SyncDirectory(log_directory);
}

absl::Status ReadStoredLog(storage::FileSystem& files, const StoredLog& log,
                           BatchVisitor visit) {
  const absl::StatusOr<Checkpoint> checkpoint =
      CheckpointFile::Read(files, log.checkpoint_path);
  ASSIGN_OR_RETURN(const std::vector<int64_t> bases, SegmentsIfAny(files, log));
  const int64_t start = bases.empty() ? 0 : bases.front();
  int64_t end = start;
  int32_t epoch = -1;
  for (const int64_t base : bases) {
    Segment segment = {base, storage::JoinPath(log.folder, SegmentName(base))};
    if (base != end) {
      return storage::DamagedError(
          segment.path, 0,
          absl::StrCat("the previous segment ends at offset ", end));
    }
    ASSIGN_OR_RETURN(const ScanEnd scan,
                     VisitSegment(files, segment, epoch, visit));
    end = segment.end_offset;
    const bool may_be_torn = base == bases.back() && checkpoint.ok() &&
                             end >= checkpoint->durable_end;
    if (!scan.problem.empty() && !may_be_torn) {
      return storage::DamagedError(segment.path, segment.size_bytes,
                                   scan.problem);
    }
  }
  RETURN_IF_ERROR(checkpoint.status());
  const int64_t max_start = checkpoint->max_start.value_or(start);
  if (start > max_start) {
    return storage::DamagedError(
        log.folder, 0,
        absl::StrCat("offsets ", max_start, " to ", start - 1, " are missing"));
  }
  if (end >= checkpoint->durable_end) return absl::OkStatus();
  return storage::DamagedError(
      log.folder, 0,
      absl::StrCat("the log ends at offset ", end, ", but was durable up to ",
                   checkpoint->durable_end));
}

}  // namespace quorate::broker
