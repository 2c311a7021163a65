// PositionCheck: finds out whether a log is still the one that a processor has
// read. It compares the record before the database's position with the stored
// fingerprint. Not thread-safe.

#ifndef QUORATE_BROKER_PROCESSOR_POSITION_CHECK_H_
#define QUORATE_BROKER_PROCESSOR_POSITION_CHECK_H_

#include <cstdint>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "broker/client/client_options.h"
#include "broker/client/consumer.h"
#include "broker/client/topic_partition.h"
#include "broker/processor/topic_sources.h"

namespace quorate::broker {

class PositionCheck {
 public:
  // `sources` must outlive it.
  PositionCheck(TopicSources& sources, ClientOptions client)
      : sources_(sources), client_(std::move(client)) {}

  // Fails with OffsetOutOfRange if a log has another record in that place.
  // Succeeds if there is nothing to compare, as after retention. Other errors
  // are those of the database and of a consumer. All of `partitions` belong to
  // the topic with that id.
  absl::Status Check(uint64_t topic_id,
                     const std::vector<TopicPartition>& partitions);

 private:
  absl::Status CreateReader(bool for_many);
  absl::Status CompareAll(uint64_t topic_id);

  TopicSources& sources_;
  const ClientOptions client_;
  std::map<TopicPartition, ProcessedRecord> unchecked_;
  std::unique_ptr<Consumer> reader_;  // created when it is first needed
  bool is_reader_for_many_ = false;
};

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_PROCESSOR_POSITION_CHECK_H_
