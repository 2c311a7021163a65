// What the ZooKeeper port counts, for metrics and the four-letter words.

#ifndef QUORATE_COORD_ZOOKEEPER_PROTOCOL_STATS_H_
#define QUORATE_COORD_ZOOKEEPER_PROTOCOL_STATS_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <iterator>

#include "coord/zookeeper/protocol/opcodes.h"

namespace quorate::zookeeper {

struct Stats {
  // In the order of kRequestOpcodes.
  std::array<uint64_t, std::size(kRequestOpcodes)> requests = {};
  uint64_t received = 0;  // frames
  uint64_t sent = 0;
  uint64_t malformed = 0;  // frames
  uint64_t refused_connections = 0;

  // Of all replies, from decoding the request to encoding the reply.
  uint64_t replies = 0;
  int64_t min_latency_us = 0;
  int64_t max_latency_us = 0;
  int64_t total_latency_us = 0;

  // The present state.
  size_t connections = 0;
  size_t outstanding = 0;  // requests
  size_t outstanding_bytes = 0;
};

}  // namespace quorate::zookeeper

#endif  // QUORATE_COORD_ZOOKEEPER_PROTOCOL_STATS_H_
