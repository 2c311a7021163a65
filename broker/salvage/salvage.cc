#include "broker/salvage/salvage.h"

#include <cstddef>
#include <iterator>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "broker/client/dead_letter_queue.h"
#include "broker/client/message_id.h"
#include "broker/log/log_list.h"
#include "broker/record/record_batch.h"
#include "coord/base/status_macros.h"

namespace quorate::broker {
namespace {

// The letters of one transaction take about this much memory.
constexpr size_t kPendingBytes = size_t{4} << 20;

DeadLetter SalvagedLetter(const StoredLog& log, const BatchHeader& batch,
                          int64_t offset, Record record) {
  const std::string name = LogName(log.topic, log.partition);
  std::string id = MessageIdOf(record);
  if (id.empty()) {
    // All replicas yield the same id, and other clusters' records do not.
    id = absl::StrCat(name, "/", offset, "/", absl::Hex(batch.checksum));
    record.headers.insert(record.headers.begin(), {kMessageIdHeader, id});
  }
  const int64_t timestamp_ms = record.timestamp_ms;
  return {.message_id = std::move(id),
          .topic = log.topic,
          .record = std::move(record),
          .cause = "Salvaged",
          .message = absl::StrCat("offset ", offset, " of the log ", name),
          .first_ms = timestamp_ms,
          .last_ms = absl::ToUnixMillis(absl::Now())};
}

}  // namespace

absl::StatusOr<SalvagedLog> SalvageLog(
    storage::FileSystem& files, const StoredLog& log, SpoolDlq& spool,
    absl::FunctionRef<void(const SalvagedLog&)> on_progress) {
  // Reading meets the same error, after it has saved what precedes it.
  SalvagedLog result = {MeasureLog(files, log).value_or(LogExtent())};
  result.next_offset = result.extent.start_offset;
  std::vector<DeadLetter> pending;
  size_t pending_bytes = 0;
  const auto store = [&]() -> absl::Status {
    result.records += std::ssize(pending);
    pending_bytes = 0;
    ASSIGN_OR_RETURN(
        const int64_t added,
        spool.PutOnce(std::exchange(pending, {}), &result.replayed));
    result.added += added;
    on_progress(result);
    return absl::OkStatus();
  };
  absl::Status stored;
  const auto take = [&](const BatchHeader& header,
                        absl::string_view batch) -> absl::Status {
    ASSIGN_OR_RETURN(std::vector<Record> records, DecodeBatch(batch));
    int64_t offset = header.base_offset;
    if (offset == result.next_offset) result.next_offset = header.next_offset();
    for (Record& record : records) {
      pending_bytes += EncodedSize(record) + sizeof(DeadLetter);
      pending.push_back(
          SalvagedLetter(log, header, offset++, std::move(record)));
      if (pending_bytes >= kPendingBytes) stored = store();
      RETURN_IF_ERROR(stored);
    }
    return absl::OkStatus();
  };
  result.damage = ReadStoredLog(files, log, take, result.missing);
  RETURN_IF_ERROR(stored);
  RETURN_IF_ERROR(store());
  return result;
}

}  // namespace quorate::broker
