// GroupOffsets: compares a group's committed offsets with a worker's database,
// and chooses the offsets to commit.
//
// Only the database's positions are committed, so an offset beyond them comes
// from another database or from an operator. Not thread-safe.

#ifndef QUORATE_BROKER_PROCESSOR_GROUP_OFFSETS_H_
#define QUORATE_BROKER_PROCESSOR_GROUP_OFFSETS_H_

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/client/topic_partition.h"
#include "broker/processor/former_log.h"
#include "broker/processor/processor.h"
#include "broker/processor/topic_sources.h"

namespace quorate::broker {

class GroupOffsets {
 public:
  // `processor` must outlive it.
  GroupOffsets(IdempotentProcessor& processor, bool follows_group)
      : processor_(processor), follows_group_(follows_group) {}

  // Call it at each assignment.
  void Clear() { partitions_.clear(); }
  // Adds an assigned partition. Errors are those of the database.
  absl::Status Add(uint64_t topic_id, const TopicPartition& partition,
                   int64_t committed);
  // Notes that the database's position is a place in the partition's log. That
  // holds for later assignments too.
  void Confirm(const TopicPartition& partition);

  // Returns the group's offset if it is ahead of the database, and otherwise 0.
  int64_t OffsetAhead(const TopicPartition& partition) const;
  // Returns the offset of the next job, given that the log's next record is at
  // `next`. GroupIsAhead: the group has finished that one, and is not followed.
  absl::StatusOr<int64_t> FindStart(const TopicPartition& partition,
                                    int64_t next, FormerLog& log);
  // Returns the positions that are ahead of the group, but await Confirm().
  std::map<TopicPartition, int64_t> Unconfirmed() const;
  std::map<TopicPartition, int64_t> ToCommit() const;

 private:
  // The offsets are those at the time of the assignment.
  struct Partition {
    uint64_t topic_id = 0;
    int64_t committed = 0;
    int64_t position = 0;
    // A position under another ensemble that may explain why the group is
    // ahead: an adoption has shortened the log, or has hidden the database's
    // position.
    std::optional<ForeignPosition> former = {};
    // The log bears that out, so the group's offset may move back.
    bool is_outdated = false;
  };

  IdempotentProcessor& processor_;
  const bool follows_group_;
  std::map<TopicPartition, Partition> partitions_;
  std::set<std::pair<uint64_t, TopicPartition>> confirmed_;  // by topic id
};

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_PROCESSOR_GROUP_OFFSETS_H_
