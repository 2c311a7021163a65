// ImagePushers: sends the newest image to every broker that stands in it, again
// until it is acknowledged. Each broker has its own pace: one that is slow or
// away slows nobody, and misses images that are no longer the newest.
//
// Thread-safe.

#ifndef QUORATE_BROKER_CONTROLLER_IMAGE_PUSHERS_H_
#define QUORATE_BROKER_CONTROLLER_IMAGE_PUSHERS_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>

#include "absl/status/status.h"
#include "broker/controller/broker_link.h"
#include "broker/image/broker_report.h"
#include "broker/image/cluster_image.h"
#include "coord/runtime/executor.h"

namespace quorate::broker {

class ImagePushers {
 public:
  // A broker has answered. On any thread; must not block, nor call this.
  using OnAnswer = std::function<void(BrokerId, const absl::Status&)>;

  static constexpr int64_t kMinBackoffMs = 20;
  static constexpr int64_t kMaxBackoffMs = 1'000;
  // A broker that is at work on the image goes on only when it comes again.
  static constexpr int64_t kMaxNotReadyBackoffMs = 100;

  // `timer` must outlive this.
  ImagePushers(OpenBrokerLink open, Executor& timer, OnAnswer on_answer);
  // Gives up. No answer is told after it.
  ~ImagePushers();
  ImagePushers(const ImagePushers&) = delete;
  ImagePushers& operator=(const ImagePushers&) = delete;

  // REQUIRES: a newer version of the same controller.
  void Push(std::shared_ptr<const ClusterImage> image);
  // Sends the newest image again to every broker that owes no answer, so that
  // one that has become unreachable is noticed.
  void Probe();

  // The highest version that this life of the broker has acknowledged; 0: none,
  // or it does not stand in the newest image.
  uint64_t Acknowledged(const BrokerInfo& broker) const;
  // Likewise, but logs of new topics may still be missing there: of what the
  // image does not give it, it leads nothing any more.
  uint64_t Obeyed(const BrokerInfo& broker) const;
  // Of every broker in the newest image.
  uint64_t ObeyedByAll() const;

  struct Contact {
    std::optional<BrokerReport> report = {};  // the latest; empty: none yet
    // Since when it has owed an answer, by MonotonicMs(); empty: it owes none.
    std::optional<int64_t> silent_since_ms = {};
    // When its latest answer came.
    std::optional<int64_t> answered_at_ms = {};
    // When the first call after that answer began whose connection was refused.
    std::optional<int64_t> refused_since_ms = {};
    // When a call last failed, even if it has answered since.
    std::optional<int64_t> failed_at_ms = {};
  };
  Contact ContactWith(const BrokerInfo& broker) const;

  // The pause after a failure; `before_ms`: the one before it, 0: none.
  static int64_t BackoffMs(int64_t before_ms, const absl::Status& status);

 private:
  class Shared;
  const std::shared_ptr<Shared> shared_;
};

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_CONTROLLER_IMAGE_PUSHERS_H_
