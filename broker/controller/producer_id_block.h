// ProducerIdBlock: the producer ids that one broker has reserved by
// incrementing /broker/producer_ids.
//
// Thread-safe.

#ifndef QUORATE_BROKER_CONTROLLER_PRODUCER_ID_BLOCK_H_
#define QUORATE_BROKER_CONTROLLER_PRODUCER_ID_BLOCK_H_

#include <cstdint>
#include <mutex>
#include <optional>

#include "absl/status/status.h"
#include "coord/client/session.h"

namespace quorate::broker {

class ProducerIdBlock {
 public:
  // Returns an unused id above 0, or nothing if the block is empty. It never
  // waits for the ensemble.
  std::optional<uint64_t> Take();
  // Reserves the next block if this one is empty, and waits for that.
  absl::Status Refill(client::Session& session);

 private:
  std::mutex mutex_;
  uint64_t next_ = 0;  // guarded by mutex_
  uint64_t end_ = 0;   // guarded by mutex_
};

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_CONTROLLER_PRODUCER_ID_BLOCK_H_
