#include "coord/host/disk/log_source.h"

#include <utility>
#include <vector>

#include "coord/base/status_macros.h"
#include "coord/replica/record_codec.h"
#include "coord/storage/log_record.h"

namespace quorate::server {

absl::StatusOr<std::vector<consensus::Record>> LogSource::Read(
    const consensus::LogRead& read) {
  auto kept = cursors_.extract(read.peer);
  const bool continues =
      !kept.empty() && kept.mapped().position() == read.after;
  absl::StatusOr<storage::LogCursor> cursor =
      continues ? std::move(kept.mapped())
                : storage_.ReadLog({.after = read.after,
                                    .last = read.last,
                                    .settled = read.newleader,
                                    .max_bytes = read.max_missed_bytes});
  RETURN_IF_ERROR(cursor.status());
  ASSIGN_OR_RETURN(std::vector<storage::LogRecord> stored,
                   cursor->Read(read.batch_bytes));
  std::vector<consensus::Record> records;
  records.reserve(stored.size());
  for (storage::LogRecord& one : stored) {
    ASSIGN_OR_RETURN(consensus::Record record,
                     replica::FromLogRecord(std::move(one)));
    records.push_back(std::move(record));
  }
  if (!cursor->IsAtEnd()) cursors_.emplace(read.peer, *std::move(cursor));
  return records;
}

}  // namespace quorate::server
