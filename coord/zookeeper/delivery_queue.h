// DeliveryQueue carries the replica's messages to the port's thread.
//
// That thread takes all that has gathered at once, so a client's messages from
// several turns of the replica cost one wake-up and one write. Thread-safe.

#ifndef QUORATE_COORD_ZOOKEEPER_DELIVERY_QUEUE_H_
#define QUORATE_COORD_ZOOKEEPER_DELIVERY_QUEUE_H_

#include <mutex>
#include <utility>
#include <vector>

#include "coord/replica/client_message.h"

namespace quorate::zookeeper {

class DeliveryQueue {
 public:
  using Batch = std::vector<replica::Delivery>;

  // Returns whether the caller must arrange a call of TakeAll().
  [[nodiscard]] bool Push(Batch batch) {
    const std::scoped_lock lock(mutex_);
    batches_.push_back(std::move(batch));
    return !std::exchange(will_be_taken_, true);
  }

  // The caller will call TakeAll() without being woken.
  void PromiseToTake() {
    const std::scoped_lock lock(mutex_);
    will_be_taken_ = true;
  }

  std::vector<Batch> TakeAll() {
    const std::scoped_lock lock(mutex_);
    will_be_taken_ = false;
    return std::exchange(batches_, {});
  }

 private:
  std::mutex mutex_;
  std::vector<Batch> batches_;
  bool will_be_taken_ = false;
};

}  // namespace quorate::zookeeper

#endif  // QUORATE_COORD_ZOOKEEPER_DELIVERY_QUEUE_H_
