// Asks the leaders of partitions whether offsets are still places in their
// logs, for callers that store or trust an offset without reading there.

#ifndef QUORATE_BROKER_CLIENT_OFFSET_CHECK_H_
#define QUORATE_BROKER_CLIENT_OFFSET_CHECK_H_

#include <cstdint>
#include <map>
#include <string>

#include "absl/status/status.h"
#include "broker/client/group_member.h"

namespace quorate::broker {

class Cluster;

struct OffsetChecks {
  // The epochs to commit with those offsets that are in their logs.
  Epochs epochs = {};
  // Where each log diverges that has lost records below its offset.
  Offsets lost_from = {};
  absl::Status status = {};  // not OK if some leader has not answered
};

// `epochs` are those in which the offsets were reached, where they are known.
// Repeats what is worth it until `deadline_ms`, a MonotonicMs() time.
OffsetChecks CheckOffsets(Cluster& cluster, Offsets offsets,
                          const Epochs& epochs,
                          const std::map<std::string, uint64_t>& topic_ids,
                          int64_t deadline_ms);

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_CLIENT_OFFSET_CHECK_H_
