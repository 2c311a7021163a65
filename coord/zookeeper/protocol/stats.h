// What the ZooKeeper port counts, for metrics and the four-letter words.

#ifndef QUORATE_COORD_ZOOKEEPER_PROTOCOL_STATS_H_
#define QUORATE_COORD_ZOOKEEPER_PROTOCOL_STATS_H_

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <optional>

#include "coord/base/zxid.h"
#include "coord/zookeeper/protocol/opcodes.h"

namespace quorate::zookeeper {

// Of replies, from decoding the request to encoding the reply.
struct Latency {
  uint64_t replies = 0;
  int64_t last_us = 0;
  int64_t min_us = 0;
  int64_t max_us = 0;
  int64_t total_us = 0;

  void Add(int64_t us) {
    min_us = replies++ == 0 ? us : std::min(min_us, us);
    max_us = std::max(max_us, us);
    total_us += last_us = us;
  }
  double AverageMs() const {
    return static_cast<double>(total_us) / 1000 /
           static_cast<double>(std::max<uint64_t>(replies, 1));
  }
};

// Of one connection. The last four fields describe its last reply.
struct ClientStats {
  uint64_t received = 0;
  uint64_t sent = 0;
  Latency latency;
  int64_t session = 0;  // 0: none yet
  int32_t timeout_ms = 0;
  std::optional<Opcode> opcode;  // nullopt: the handshake
  int32_t xid = 0;
  // Replies without a zxid repeat it, because some clients would keep a zero.
  consensus::Zxid zxid;
  int64_t replied_us = 0;
};

struct Stats {
  // In the order of kRequestOpcodes.
  std::array<uint64_t, std::size(kRequestOpcodes)> requests = {};
  uint64_t received = 0;  // frames
  uint64_t sent = 0;
  uint64_t malformed = 0;  // frames
  uint64_t refused_connections = 0;
  uint64_t received_bytes = 0;
  uint64_t sent_bytes = 0;
  uint64_t handshakes = 0;
  uint64_t failed_logins = 0;

  Latency latency;
  Latency read_latency;
  Latency update_latency;

  // The present state.
  size_t connections = 0;
  size_t outstanding = 0;  // requests
  size_t outstanding_bytes = 0;
};

}  // namespace quorate::zookeeper

#endif  // QUORATE_COORD_ZOOKEEPER_PROTOCOL_STATS_H_
