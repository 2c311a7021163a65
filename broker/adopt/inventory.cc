#include "broker/adopt/inventory.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <memory>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "broker/log/log_list.h"
#include "broker/log/partition_log.h"
#include "broker/record/record_batch.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/file_system.h"
#include "coord/runtime/json.h"

namespace quorate::broker {

absl::StatusOr<Inventory> TakeInventory(storage::FileSystem& files,
                                        const std::string& broker_directory,
                                        const std::string& directory_id) {
  ASSIGN_OR_RETURN(const LogList list, ReadLogList(files, broker_directory));
  const std::string directory = LogDirectory(broker_directory);
  Inventory inventory = {.directory_id = directory_id};
  for (const auto& [name, listed_id] : list) {
    LogSummary& summary = inventory.logs[name];
    summary.topic_id =
        PartitionLog::TopicIdOf(files, directory, name).value_or(listed_id);
    auto& epochs = summary.epochs;
    const absl::StatusOr<std::unique_ptr<PartitionLog>> log =
        PartitionLog::Open(
            files, directory, name, [&](const BatchHeader& batch) {
              inventory.max_producer_id =
                  std::max(inventory.max_producer_id, batch.producer_id);
              if (epochs.empty() ||
                  epochs.rbegin()->second != batch.leader_epoch) {
                epochs[batch.base_offset] = batch.leader_epoch;
              }
            });
    if (absl::IsDataLoss(log.status()) || absl::IsNotFound(log.status())) {
      epochs.clear();
      continue;
    }
    if (!log.ok()) return log.status();
    summary.is_whole = true;
    summary.high_watermark = (*log)->high_watermark();
    summary.end_offset = (*log)->end_offset();
    const auto above = epochs.lower_bound(summary.high_watermark);
    if (above != epochs.begin()) epochs.erase(epochs.begin(), std::prev(above));
  }
  return inventory;
}

// Arrays rather than objects, so that 10,000 logs fit into one znode.
std::string FormatInventory(const Inventory& inventory) {
  Json logs = Json::array();
  for (const auto& [name, log] : inventory.logs) {
    Json row = Json::array(
        {name, log.topic_id, log.is_whole, log.high_watermark, log.end_offset});
    for (const auto& [offset, epoch] : log.epochs) {
      row.push_back(Json::array({offset, epoch}));
    }
    logs.push_back(std::move(row));
  }
  return Json({{"directory", inventory.directory_id},
               {"max_producer_id", inventory.max_producer_id},
               {"logs", std::move(logs)}})
      .dump();
}

absl::StatusOr<Inventory> ParseInventory(absl::string_view text) {
  constexpr size_t kFirstEpochAt = 5;
  try {
    const Json json = Json::Parse(text).value_or(Json());
    Inventory inventory = {
        .directory_id = json.at("directory").get<std::string>(),
        .max_producer_id = json.at("max_producer_id").get<uint64_t>()};
    for (const Json& row : json.at("logs")) {
      LogSummary& log = inventory.logs[row[size_t{0}].get<std::string>()];
      log = {row[1].get<uint64_t>(), row[2].get<bool>(), row[3].get<int64_t>(),
             row[4].get<int64_t>()};
      for (size_t i = kFirstEpochAt; i < row.size(); ++i) {
        log.epochs[row[i][size_t{0}].get<int64_t>()] = row[i][1].get<int32_t>();
      }
    }
    return inventory;
  } catch (const Json::Error& error) {
    return absl::DataLossError(
        absl::StrCat("expected a broker's inventory: ", error.what()));
  }
}

}  // namespace quorate::broker
