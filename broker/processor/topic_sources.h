// TopicSources: keeps a group's positions in different clusters apart.
//
// A topic's id is unique only within its ensemble. So each topic of each
// ensemble has a key, which the processor's tables store in place of the id.
// The first ensemble's key is the id itself, as in databases of 0.14.0.
//
// Brokers that adopt a new ensemble keep their logs. To recognise such a log,
// or one that has lost records, the database has a fingerprint of the record
// before each position.
//
// Errors are those of Sqlite. Not thread-safe.

#ifndef QUORATE_BROKER_PROCESSOR_TOPIC_SOURCES_H_
#define QUORATE_BROKER_PROCESSOR_TOPIC_SOURCES_H_

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/client/consumed_record.h"
#include "broker/client/topic_partition.h"
#include "broker/dlq/sqlite.h"

namespace quorate::broker {

// A position that the group has reached under another ensemble.
struct ForeignPosition {
  int64_t next_offset = 0;
  int64_t topic_key = 0;
  bool has_same_topic_id = false;
  int64_t selected_ms = 0;  // when that ensemble was first selected
  // Missing if release 0.14.0 or an older one wrote the position.
  std::optional<int64_t> fingerprint = {};
};

// Identifies the last record that the group has processed in a partition.
struct ProcessedRecord {
  int64_t offset = 0;
  int64_t fingerprint = 0;

  bool Is(const ConsumedRecord& record) const;
};

class TopicSources {
 public:
  // `db` must outlive it.
  TopicSources(Sqlite& db, std::string group)
      : db_(db), group_(std::move(group)) {}

  // Creates the tables, and selects the newest ensemble of each topic.
  absl::Status Load();
  // From now on, this name and id mean the topic of this ensemble.
  absl::Status Select(const std::string& ensemble_id, const std::string& topic,
                      uint64_t topic_id);
  uint64_t KeyOf(const std::string& topic, uint64_t topic_id) const;

  // Call it in the transaction that moves the position past `record`.
  absl::Status SaveFingerprint(uint64_t topic_id, const ConsumedRecord& record);

  // Returns nothing if there is no position, or 0.14.0 has written it.
  absl::StatusOr<std::optional<ProcessedRecord>> LastProcessed(
      uint64_t topic_id, const TopicPartition& partition);

  // The highest comes first. Those in deleted topics are left out.
  absl::StatusOr<std::vector<ForeignPosition>> ForeignPositions(
      uint64_t topic_id, const TopicPartition& partition);
  // Whether the fingerprint or a remembered id proves that `record` is of the
  // log in which `position` was reached.
  absl::StatusOr<bool> Recognises(const ForeignPosition& position,
                                  const ConsumedRecord& record);
  // For a position without a fingerprint: the highest offset before it whose id
  // is remembered, or -1. The first call for a topic reads all ids.
  absl::StatusOr<int64_t> LastRememberedOffset(const ForeignPosition& position,
                                               const TopicPartition& partition);
  // For a partition without a position: the first offset that the group has not
  // read. Returns nothing if the group is new to the topic.
  absl::StatusOr<std::optional<int64_t>> FirstUnread(
      uint64_t topic_id, const TopicPartition& partition);

 private:
  using NameAndId = std::pair<std::string, uint64_t>;
  // For each partition, the offset and the row number of its last remembered
  // id.
  using LastIds = std::map<int64_t, std::pair<int64_t, int64_t>>;

  absl::StatusOr<LastIds> ScanLastIds(const ForeignPosition& position,
                                      const std::string& topic);
  absl::StatusOr<std::optional<uint64_t>> FindKey(
      const std::string& ensemble_id, const NameAndId& topic);
  absl::Status AddKey(const std::string& ensemble_id, const NameAndId& topic);
  // Binds the group, the topic, its key and the partition to parameters 1 to 4.
  absl::StatusOr<Sqlite::Statement> Prepare(const char* sql, uint64_t topic_id,
                                            const TopicPartition& partition);

  Sqlite& db_;
  const std::string group_;
  std::map<NameAndId, uint64_t> keys_;
  std::set<NameAndId> read_before_;        // by earlier processes
  std::map<NameAndId, LastIds> last_ids_;  // by the topic's name and key
};

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_PROCESSOR_TOPIC_SOURCES_H_
