#include "broker/processor/topic_sources.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "broker/client/clock.h"
#include "broker/client/message_id.h"
#include "coord/base/status_macros.h"
#include "xxhash.h"

namespace quorate::broker {
namespace {

// The schema keeps its version, so that older releases still open the file.
constexpr char kSourceTables[] = R"sql(
CREATE TABLE IF NOT EXISTS quorate_sources (
  number INTEGER PRIMARY KEY,
  consumer_group TEXT NOT NULL,
  topic TEXT NOT NULL,
  topic_id INTEGER NOT NULL,
  ensemble_id BLOB NOT NULL,
  topic_key INTEGER NOT NULL,
  selected_ms INTEGER NOT NULL,
  UNIQUE (consumer_group, topic, topic_id, ensemble_id)
);
CREATE TABLE IF NOT EXISTS quorate_fingerprints (
  consumer_group TEXT NOT NULL,
  topic TEXT NOT NULL,
  topic_key INTEGER NOT NULL,
  partition INTEGER NOT NULL,
  next_offset INTEGER NOT NULL,
  fingerprint INTEGER NOT NULL,
  PRIMARY KEY (consumer_group, topic, topic_key, partition)
) WITHOUT ROWID)sql";

uint64_t StableHash(const std::string& bytes, uint64_t seed) {
  return XXH3_64bits_withSeed(bytes.data(), bytes.size(), seed);
}

// The message id is not enough, because a replay takes it to other logs.
int64_t FingerprintOf(const ConsumedRecord& consumed) {
  const Record& record = consumed.record;
  const std::string origin = absl::StrCat(
      record.timestamp_ms, " ", consumed.producer_id, " ", consumed.sequence,
      " ", MessageIdOf(record), " ", record.key.value_or(""));
  return static_cast<int64_t>(StableHash(record.value, StableHash(origin, 0)));
}

// Ids that were remembered after an older release's position are of other logs.
int64_t LatestEvidenceMs(const ForeignPosition& position) {
  return position.fingerprint ? INT64_MAX : position.selected_ms;
}

}  // namespace

bool ProcessedRecord::Is(const ConsumedRecord& record) const {
  return record.offset == offset && FingerprintOf(record) == fingerprint;
}

absl::Status TopicSources::Load() {
  RETURN_IF_ERROR(db_.Execute(kSourceTables));
  // The first rows are for topics that only an older release has read.
  ASSIGN_OR_RETURN(
      auto rows,
      db_.Prepare(
          "SELECT topic, topic_id, topic_id, 0 FROM quorate_positions"
          " WHERE consumer_group = ?1 UNION"
          " SELECT topic, topic_id, topic_key, number"
          " FROM quorate_sources WHERE consumer_group = ?1 ORDER BY 4"));
  rows.Bind(1, group_);
  for (;;) {
    ASSIGN_OR_RETURN(const bool has_row, rows.Step());
    if (!has_row) return absl::OkStatus();
    const NameAndId topic(rows.Text(0), static_cast<uint64_t>(rows.Int(1)));
    keys_[topic] = static_cast<uint64_t>(rows.Int(2));
    read_before_.insert(topic);
  }
}

absl::Status TopicSources::Select(const std::string& ensemble_id,
                                  const std::string& topic, uint64_t topic_id) {
  const NameAndId which(topic, topic_id);
  ASSIGN_OR_RETURN(std::optional<uint64_t> key, FindKey(ensemble_id, which));
  if (!key) {
    RETURN_IF_ERROR(
        db_.Transaction([&] { return AddKey(ensemble_id, which); }));
    ASSIGN_OR_RETURN(key, FindKey(ensemble_id, which));
  }
  keys_[which] = key.value_or(topic_id);
  return absl::OkStatus();
}

absl::StatusOr<std::optional<uint64_t>> TopicSources::FindKey(
    const std::string& ensemble_id, const NameAndId& topic) {
  ASSIGN_OR_RETURN(auto row,
                   db_.Prepare("SELECT topic_key FROM quorate_sources"
                               " WHERE consumer_group = ?1 AND topic = ?2"
                               " AND topic_id = ?3 AND ensemble_id = ?4"));
  row.Bind(1, group_)
      .Bind(2, topic.first)
      .Bind(3, static_cast<int64_t>(topic.second))
      .BindBlob(4, ensemble_id);
  ASSIGN_OR_RETURN(const bool found, row.Step());
  return found ? std::optional<uint64_t>(row.Int(0)) : std::nullopt;
}

absl::Status TopicSources::AddKey(const std::string& ensemble_id,
                                  const NameAndId& topic) {
  ASSIGN_OR_RETURN(
      auto insert,
      db_.Prepare(
          "INSERT OR IGNORE INTO quorate_sources"
          " VALUES (NULL, ?1, ?2, ?3, ?4, CASE WHEN EXISTS"
          " (SELECT 1 FROM quorate_sources WHERE consumer_group = ?1"
          " AND topic = ?2 AND ensemble_id != ?4) THEN ?5 ELSE ?3 END, ?6)"));
  return insert.Bind(1, group_)
      .Bind(2, topic.first)
      .Bind(3, static_cast<int64_t>(topic.second))
      .BindBlob(4, ensemble_id)
      .Bind(5, static_cast<int64_t>(StableHash(ensemble_id, topic.second)))
      .Bind(6, WallMs())
      .Run();
}

uint64_t TopicSources::KeyOf(const std::string& topic,
                             uint64_t topic_id) const {
  const auto found = keys_.find({topic, topic_id});
  return found == keys_.end() ? topic_id : found->second;
}

absl::StatusOr<Sqlite::Statement> TopicSources::Prepare(
    const char* sql, uint64_t topic_id, const TopicPartition& partition) {
  absl::StatusOr<Sqlite::Statement> statement = db_.Prepare(sql);
  if (statement.ok()) {
    statement->Bind(1, group_)
        .Bind(2, partition.topic)
        .Bind(3, static_cast<int64_t>(KeyOf(partition.topic, topic_id)))
        .Bind(4, int64_t{partition.partition});
  }
  return statement;
}

absl::Status TopicSources::SaveFingerprint(uint64_t topic_id,
                                           const ConsumedRecord& record) {
  ASSIGN_OR_RETURN(
      auto save,
      Prepare("INSERT INTO quorate_fingerprints VALUES (?1, ?2, ?3, ?4, ?5, ?6)"
              " ON CONFLICT DO UPDATE SET next_offset = ?5, fingerprint = ?6"
              " WHERE next_offset < ?5",
              topic_id, record.partition));
  return save.Bind(5, record.offset + 1).Bind(6, FingerprintOf(record)).Run();
}

absl::StatusOr<std::optional<ProcessedRecord>> TopicSources::LastProcessed(
    uint64_t topic_id, const TopicPartition& partition) {
  constexpr char kQuery[] = R"sql(
SELECT next_offset - 1, fingerprint
FROM quorate_positions JOIN quorate_fingerprints
  USING (consumer_group, topic, partition, next_offset)
WHERE consumer_group = ?1 AND topic = ?2 AND topic_id = ?3 AND topic_key = ?3
  AND partition = ?4)sql";
  ASSIGN_OR_RETURN(auto row, Prepare(kQuery, topic_id, partition));
  ASSIGN_OR_RETURN(const bool found, row.Step());
  if (!found) return std::nullopt;
  return ProcessedRecord{row.Int(0), row.Int(1)};
}

absl::StatusOr<std::vector<ForeignPosition>> TopicSources::ForeignPositions(
    uint64_t topic_id, const TopicPartition& partition) {
  // The ids may differ: adoption renumbers a topic that the backup lacks. A
  // topic was deleted if its ensemble has had a later one of that name.
  constexpr char kQuery[] = R"sql(
SELECT p.next_offset, other.topic_id = own.topic_id, f.fingerprint,
  other.selected_ms, other.topic_key
FROM quorate_sources own
JOIN quorate_sources other ON (other.consumer_group, other.topic) = (?1, ?2)
  AND other.ensemble_id != own.ensemble_id
JOIN quorate_positions p
  ON (p.consumer_group, p.topic, p.topic_id, p.partition)
   = (?1, ?2, other.topic_key, ?4)
LEFT JOIN quorate_fingerprints f
  ON (f.consumer_group, f.topic, f.topic_key, f.partition, f.next_offset)
   = (?1, ?2, other.topic_key, ?4, p.next_offset)
WHERE (own.consumer_group, own.topic, own.topic_key) = (?1, ?2, ?3)
  AND NOT EXISTS (SELECT 1 FROM quorate_sources later
    WHERE (later.consumer_group, later.topic) = (?1, ?2)
      AND later.ensemble_id = other.ensemble_id
      AND later.topic_id > other.topic_id AND other.topic_id != own.topic_id)
ORDER BY p.next_offset DESC)sql";
  ASSIGN_OR_RETURN(auto rows, Prepare(kQuery, topic_id, partition));
  std::vector<ForeignPosition> positions;
  for (;;) {
    ASSIGN_OR_RETURN(const bool has_row, rows.Step());
    if (!has_row) return positions;
    positions.push_back({.next_offset = rows.Int(0),
                         .topic_key = rows.Int(4),
                         .has_same_topic_id = rows.Int(1) != 0,
                         .selected_ms = rows.Int(3)});
    if (rows.OptionalText(2)) positions.back().fingerprint = rows.Int(2);
  }
}

absl::StatusOr<bool> TopicSources::Recognises(const ForeignPosition& position,
                                              const ConsumedRecord& record) {
  const bool is_adjacent = record.offset + 1 == position.next_offset;
  if (is_adjacent && position.fingerprint)
    return *position.fingerprint == FingerprintOf(record);
  // The remembered ids show what was at this offset. A replayed copy of that
  // message differs in its producer, or is newer than its processing. Comparing
  // with the time of the upgrade too allows for a producer's fast clock.
  ASSIGN_OR_RETURN(
      auto seen,
      db_.Prepare(
          "SELECT 1 FROM quorate_seen"
          " WHERE consumer_group = ?1 AND message_id = ?5 AND topic = ?2"
          " AND producer_id = ?6 AND sequence = ?7 AND MAX(seen_ms, ?9) >= ?8"
          " AND partition = ?3 AND log_offset = ?4 AND seen_ms <= ?10"));
  seen.Bind(1, group_)
      .Bind(2, record.partition.topic)
      .Bind(3, int64_t{record.partition.partition})
      .Bind(4, record.offset)
      .Bind(5, MessageIdOf(record.record))
      .Bind(6, static_cast<int64_t>(record.producer_id))
      .Bind(7, int64_t{record.sequence})
      .Bind(8, record.record.timestamp_ms)
      .Bind(9, position.selected_ms)
      .Bind(10, LatestEvidenceMs(position));
  return seen.Step();
}

absl::StatusOr<TopicSources::LastIds> TopicSources::ScanLastIds(
    const ForeignPosition& position, const std::string& topic) {
  // CROSS JOIN keeps the ids in the outer loop, so they are read once. GROUP BY
  // would sort them all in memory.
  constexpr char kQuery[] = R"sql(
SELECT s.partition, s.log_offset, s.number
FROM quorate_seen s NOT INDEXED CROSS JOIN quorate_positions p
  USING (consumer_group, topic, partition)
WHERE s.consumer_group = ?1 AND s.topic = ?2 AND p.topic_id = ?3
  AND s.seen_ms <= ?4 AND s.log_offset < p.next_offset)sql";
  ASSIGN_OR_RETURN(auto rows, db_.Prepare(kQuery));
  rows.Bind(1, group_)
      .Bind(2, topic)
      .Bind(3, position.topic_key)
      .Bind(4, LatestEvidenceMs(position));
  LastIds ids;
  for (;;) {
    ASSIGN_OR_RETURN(const bool has_row, rows.Step());
    if (!has_row) return ids;
    auto& last = ids[rows.Int(0)];
    last = std::max(last, std::pair(rows.Int(1), rows.Int(2)));
  }
}

absl::StatusOr<int64_t> TopicSources::LastRememberedOffset(
    const ForeignPosition& position, const TopicPartition& partition) {
  const NameAndId topic(partition.topic, position.topic_key);
  if (!last_ids_.contains(topic)) {
    ASSIGN_OR_RETURN(LastIds ids, ScanLastIds(position, partition.topic));
    last_ids_[topic] = std::move(ids);
  }
  const auto last = last_ids_[topic].find(partition.partition);
  if (last == last_ids_[topic].end()) return -1;
  const auto [offset, number] = last->second;
  // The id may have been forgotten since the scan.
  ASSIGN_OR_RETURN(auto row,
                   db_.Prepare("SELECT 1 FROM quorate_seen WHERE number = ?1"));
  ASSIGN_OR_RETURN(const bool is_remembered, row.Bind(1, number).Step());
  return is_remembered ? offset : -1;
}

absl::StatusOr<std::optional<int64_t>> TopicSources::FirstUnread(
    uint64_t topic_id, const TopicPartition& partition) {
  ASSIGN_OR_RETURN(const auto foreign, ForeignPositions(topic_id, partition));
  if (!foreign.empty()) return std::optional(foreign.front().next_offset);
  return read_before_.contains({partition.topic, topic_id})
             ? std::optional<int64_t>(0)
             : std::nullopt;
}

}  // namespace quorate::broker
