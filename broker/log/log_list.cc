#include "broker/log/log_list.h"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/strings/string_view.h"
#include "broker/log/partition_log.h"
#include "broker/log/replace_file.h"
#include "coord/base/checksum.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/file_system.h"

namespace quorate::broker {
namespace {

std::string Line(absl::string_view name, uint64_t topic_id) {
  const std::string text = absl::StrCat(name, " ", topic_id);
  return absl::StrCat(text, " ", storage::Checksum(text, 0));
}

absl::StatusOr<std::string> ReadText(storage::FileSystem& files,
                                     const std::string& path) {
  const absl::StatusOr<std::unique_ptr<storage::File>> file =
      files.Open(path, storage::OpenMode::kRead);
  if (absl::IsNotFound(file.status())) return std::string();
  if (!file.ok()) return file.status();
  ASSIGN_OR_RETURN(const uint64_t size, (*file)->Size());
  return storage::ReadExactly(**file, path, 0, static_cast<size_t>(size));
}

}  // namespace

std::string LogName(absl::string_view topic, int32_t partition) {
  return absl::StrCat(topic, "-", partition);
}

std::optional<std::pair<std::string, int32_t>> ParseLogName(
    absl::string_view name) {
  const size_t dash = name.rfind('-');
  int32_t partition = 0;
  if (dash == absl::string_view::npos || dash == 0 ||
      !absl::SimpleAtoi(name.substr(dash + 1), &partition)) {
    return std::nullopt;
  }
  return std::pair(std::string(name.substr(0, dash)), partition);
}

std::string LogDirectory(absl::string_view broker_directory) {
  return storage::JoinPath(broker_directory, "data");
}

absl::StatusOr<LogList> ReadLogList(storage::FileSystem& files,
                                    absl::string_view broker_directory) {
  ASSIGN_OR_RETURN(
      const std::string text,
      ReadText(files, storage::JoinPath(broker_directory, kLogListFile)));
  LogList logs;
  for (const absl::string_view line : absl::StrSplit(text, '\n')) {
    const std::vector<std::string> words = absl::StrSplit(line, ' ');
    uint64_t topic_id = 0;
    // A damaged line is skipped; its log is still found below.
    if (words.size() == 3 && absl::SimpleAtoi(words[1], &topic_id) &&
        line == Line(words[0], topic_id)) {
      logs[words[0]] = topic_id;
    }
  }
  const absl::StatusOr<std::vector<std::string>> names =
      PartitionLog::List(files, LogDirectory(broker_directory));
  if (absl::IsNotFound(names.status())) return logs;
  RETURN_IF_ERROR(names.status());
  for (const std::string& name : *names) logs.try_emplace(name, 0);
  return logs;
}

absl::Status WriteLogList(storage::FileSystem& files,
                          absl::string_view broker_directory,
                          const LogList& logs) {
  std::string text;
  for (const auto& [name, topic_id] : logs) {
    absl::StrAppend(&text, Line(name, topic_id), "\n");
  }
  RETURN_IF_ERROR(ReplaceFile(
      files, storage::JoinPath(broker_directory, kLogListFile), text));
  return files.SyncDirectory(broker_directory);
}

}  // namespace quorate::broker
