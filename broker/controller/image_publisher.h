// ImagePublisher: sends the controller's image to the brokers, and lets
// requests wait until the brokers obey it.
//
// Not thread-safe.

#ifndef QUORATE_BROKER_CONTROLLER_IMAGE_PUBLISHER_H_
#define QUORATE_BROKER_CONTROLLER_IMAGE_PUBLISHER_H_

#include <cstdint>
#include <functional>
#include <list>
#include <memory>
#include <set>
#include <vector>

#include "absl/status/status.h"
#include "broker/controller/broker_link.h"
#include "broker/controller/cluster_store.h"
#include "broker/controller/fenced_writer.h"
#include "broker/controller/image_pushers.h"
#include "broker/controller/leadership.h"
#include "broker/image/cluster_image.h"
#include "coord/runtime/executor.h"
#include "coord/runtime/logger.h"
#include "coord/runtime/rate_limiter.h"

namespace quorate::broker {

// Everything that these fields refer to must outlive the publisher.
struct PublisherOptions {
  OpenBrokerLink open_link;
  Executor* timer = nullptr;
  server::Logger* logger = nullptr;
  std::vector<LeadershipListener*> listeners = {};
  // Called on any thread when the controller has work to do.
  std::function<void()> wake;
  // Called on any thread when a broker obeys a newer controller.
  std::function<void()> doubt;
  // A broker that owes an answer for this long is unreachable. One that has
  // died is unreachable at once.
  int64_t unreachable_ms = 5'000;
  // How often every broker is asked for an answer, even if nothing has changed.
  int64_t probe_ms = 500;
};

class ImagePublisher {
 public:
  using Callback = std::function<void(const absl::Status&)>;

  // `store` and `writer`, which the listeners get, must outlive the publisher.
  ImagePublisher(ClusterStore& store, FencedWriter& writer,
                 PublisherOptions options);
  ImagePublisher(const ImagePublisher&) = delete;
  ImagePublisher& operator=(const ImagePublisher&) = delete;

  // Sends the store's image to the brokers and listeners, if it has changed.
  void Publish();
  void ProbeIfDue();
  // Records in the store what the brokers have answered, and which are
  // unreachable.
  void RefreshContacts();

  // Publishes, and lets AnswerWaiters() call `done` once `brokers` obey that
  // image, or with RequestTimedOut. With `with_logs`, they must also have
  // created the logs of new topics.
  void AwaitBrokers(std::set<BrokerId> brokers, int64_t timeout_ms,
                    Callback done, bool with_logs = false);
  void AnswerWaiters();
  // Returns the earliest of `limit_ms`, the next probe and the waiters'
  // deadlines.
  int64_t NextDeadlineMs(int64_t limit_ms) const;

  // Returns the brokers that do not yet obey the image of this version.
  std::set<BrokerId> Behind(uint64_t version) const;
  uint64_t ObeyedByAll() const { return pushers_->ObeyedByAll(); }

  // Notifies the listeners and fails the waiters. This must be the last call.
  void Stop();

 private:
  struct Waiter {
    uint64_t version = 0;
    std::set<BrokerId> brokers;
    bool with_logs = false;
    int64_t deadline_ms = 0;
    Callback done;
  };

  // Runs on any thread, one call at a time.
  void Answered(BrokerId broker, const absl::Status& status);
  bool HasDied(BrokerId broker, const ImagePushers::Contact& contact) const;
  bool Obeys(BrokerId broker, const Waiter& waiter) const;

  ClusterStore& store_;
  FencedWriter& writer_;
  const PublisherOptions options_;
  bool has_published_ = false;
  int64_t probe_at_ms_;
  std::list<Waiter> waiters_;
  server::RateLimiter push_failures_;  // used only by Answered()
  std::unique_ptr<ImagePushers> pushers_;
};

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_CONTROLLER_IMAGE_PUBLISHER_H_
