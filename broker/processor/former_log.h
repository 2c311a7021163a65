// FormerLog: finds out whether a partition's log is the one that the database
// has read under another ensemble, as it is after an adoption.
//
// Errors are those of the database and of a consumer. Not thread-safe.

#ifndef QUORATE_BROKER_PROCESSOR_FORMER_LOG_H_
#define QUORATE_BROKER_PROCESSOR_FORMER_LOG_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <utility>

#include "absl/status/statusor.h"
#include "broker/client/consumed_record.h"
#include "broker/client/consumer.h"
#include "broker/client/topic_partition.h"
#include "broker/processor/topic_sources.h"

namespace quorate::broker {

class FormerLog {
 public:
  // `sources` must outlive it. Only the client and the group of `options`
  // count. A read fails with Unavailable once `should_stop` returns true.
  FormerLog(TopicSources& sources, ConsumerOptions options,
            std::function<bool()> should_stop)
      : sources_(sources),
        options_(std::move(options)),
        should_stop_(std::move(should_stop)) {}

  // Returns the record after which to go on, or nothing if `position` is not of
  // this log, which begins at `first`.
  absl::StatusOr<std::optional<ConsumedRecord>> FindLastProcessed(
      const TopicPartition& partition, const ForeignPosition& position,
      int64_t first);

  // Whether the group may have reached its offset together with `position`.
  // `next` is the first offset that the database has yet to pass. In doubt it
  // returns true, which repeats jobs, while false may skip them.
  absl::StatusOr<bool> MayExplainGroup(const TopicPartition& partition,
                                       const ForeignPosition& position,
                                       int64_t next);

 private:
  // Reads the last record that the log has before `offset`.
  absl::StatusOr<ConsumedRecord> ReadBefore(const TopicPartition& partition,
                                            int64_t offset);
  // `last` is the record before `position`.
  absl::StatusOr<bool> IsSameLog(const ForeignPosition& position,
                                 const ConsumedRecord& last, int64_t first);

  TopicSources& sources_;
  const ConsumerOptions options_;
  const std::function<bool()> should_stop_;
};

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_PROCESSOR_FORMER_LOG_H_
