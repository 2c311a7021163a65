// GroupOffsets: all that a worker knows of its group's committed offsets. It
// gathers the facts for DecidePartition(), and chooses the offsets to commit.
// Not thread-safe.

#ifndef QUORATE_TOOLS_WORKER_GROUP_OFFSETS_H_
#define QUORATE_TOOLS_WORKER_GROUP_OFFSETS_H_

#include <cstdint>
#include <map>
#include <set>
#include <utility>

#include "absl/status/statusor.h"
#include "broker/client/admin.h"
#include "broker/processor/former_log.h"
#include "broker/processor/processor.h"
#include "broker/processor/resuming_reader.h"
#include "broker/processor/topic_sources.h"
#include "tools/worker/decisions.h"

namespace quorate::tools {

// The error kind of a worker whose group has finished jobs that its database
// does not know.
inline constexpr char kGroupIsAhead[] = "GroupIsAhead";

class GroupOffsets final : public broker::AssignmentObserver {
 public:
  using Offsets = std::map<broker::TopicPartition, int64_t>;

  // `processor` and `admin` must outlive it.
  GroupOffsets(broker::IdempotentProcessor& processor, broker::Admin& admin,
               bool follows_group)
      : processor_(processor), admin_(admin), follows_group_(follows_group) {}

  bool follows_group() const { return follows_group_; }

  void Clear() override { assigned_.clear(); }
  absl::StatusOr<bool> Add(uint64_t topic_id,
                           const broker::TopicPartition& partition,
                           int64_t committed) override;
  // It holds for later assignments too.
  void Confirm(const broker::TopicPartition& partition) override;

  // Returns the offset of an assigned partition's next job, given that its next
  // record is at `next`. Errors are GroupIsAhead, and those of `log`.
  absl::StatusOr<int64_t> FindStart(const broker::TopicPartition& partition,
                                    int64_t next, broker::FormerLog& log);
  // Returns the positions that are ahead of the group, but await Confirm().
  Offsets Unconfirmed() const;
  Offsets ToCommit() const;

  // Asks the controller for the offsets of all partitions. Returns false, and
  // keeps the old ones, if that is silent.
  bool Refresh();
  // As of Refresh(); 0 if there is none.
  int64_t Committed(const broker::TopicPartition& partition) const;
  // Whether an adoption may have left the offset of an assigned partition
  // ahead.
  bool MayBeOutdated(const broker::TopicPartition& partition) const;

 private:
  struct Partition {
    uint64_t topic_id = 0;
    PartitionFacts facts = {};
    broker::ForeignPosition former = {};
  };

  broker::IdempotentProcessor& processor_;
  broker::Admin& admin_;
  const bool follows_group_;
  std::map<broker::TopicPartition, Partition> assigned_;
  std::set<std::pair<uint64_t, broker::TopicPartition>>
      confirmed_;  // by topic id
  Offsets committed_;
};

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_WORKER_GROUP_OFFSETS_H_
