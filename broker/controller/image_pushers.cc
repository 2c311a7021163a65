#include "broker/controller/image_pushers.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <utility>

#include "absl/base/thread_annotations.h"
#include "absl/status/status.h"
#include "absl/synchronization/mutex.h"
#include "broker/controller/broker_link.h"
#include "broker/error/broker_error.h"
#include "broker/image/broker_report.h"
#include "broker/image/cluster_image.h"
#include "coord/base/check.h"
#include "coord/client/error_detail.h"
#include "coord/runtime/executor.h"
#include "coord/runtime/monotonic_clock.h"

namespace quorate::broker {

// Outlives the ImagePushers while calls or timers are under way.
class ImagePushers::Shared : public std::enable_shared_from_this<Shared> {
 public:
  Shared(OpenBrokerLink open, Executor& timer, OnAnswer on_answer)
      : open_(std::move(open)),
        timer_(timer),
        on_answer_(std::move(on_answer)) {}

  void Stop() {
    std::map<BrokerId, Target> targets;
    absl::MutexLock lock(&mutex_);
    targets.swap(targets_);
  }

  void Push(std::shared_ptr<const ClusterImage> image) {
    absl::MutexLock lock(&mutex_);
    QUORATE_CHECK(image_ == nullptr || image->version > image_->version);
    image_ = std::move(image);
    for (auto it = targets_.begin(); it != targets_.end();) {
      const auto broker = image_->brokers.find(it->first);
      const bool same = broker != image_->brokers.end() &&
                        broker->second == it->second.broker;
      it = same ? std::next(it) : targets_.erase(it);
    }
    for (const auto& [id, broker] : image_->brokers) {
      const auto [it, is_new] = targets_.try_emplace(id);
      if (is_new) {
        it->second.broker = broker;
        it->second.generation = ++generations_;
        it->second.link = open_(broker);
      }
      SendIfDue(it->second);
    }
  }

  void Probe() {
    absl::MutexLock lock(&mutex_);
    for (auto& [id, target] : targets_) {
      if (!target.is_busy) Send(target);
    }
  }

  uint64_t Acknowledged(const BrokerInfo& broker) const {
    absl::MutexLock lock(&mutex_);
    const Target* target = Find(broker);
    return target == nullptr ? 0 : target->acknowledged;
  }
  uint64_t Obeyed(const BrokerInfo& broker) const {
    absl::MutexLock lock(&mutex_);
    const Target* target = Find(broker);
    return target == nullptr ? 0 : target->obeyed;
  }
  Contact ContactWith(const BrokerInfo& broker) const {
    absl::MutexLock lock(&mutex_);
    const Target* target = Find(broker);
    return target == nullptr ? Contact() : target->contact;
  }
  uint64_t ObeyedByAll() const {
    absl::MutexLock lock(&mutex_);
    uint64_t version = image_ == nullptr ? 0 : image_->version;
    for (const auto& [id, target] : targets_) {
      version = std::min(version, target.obeyed);
    }
    return version;
  }

 private:
  struct Target {
    BrokerInfo broker;
    uint64_t generation = 0;  // tells it from others of the same id
    std::unique_ptr<BrokerLink> link;
    uint64_t acknowledged = 0;
    uint64_t obeyed = 0;
    Contact contact;
    int64_t sent_at_ms = 0;  // of the latest call
    bool is_busy = false;    // a call or a pause is under way
    int64_t backoff_ms = 0;
  };

  // nullptr: this life of it is not in the newest image.
  const Target* Find(const BrokerInfo& broker) const
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) {
    const auto it = targets_.find(broker.id);
    return it != targets_.end() && it->second.broker == broker ? &it->second
                                                               : nullptr;
  }
  // nullptr: it is there no more.
  Target* Find(BrokerId id, uint64_t generation)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) {
    const auto it = targets_.find(id);
    return it != targets_.end() && it->second.generation == generation
               ? &it->second
               : nullptr;
  }

  void SendIfDue(Target& target) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) {
    if (!target.is_busy && target.acknowledged < image_->version) Send(target);
  }

  void Send(Target& target) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) {
    target.is_busy = true;
    target.sent_at_ms = MonotonicMs();
    if (!target.contact.silent_since_ms) {
      target.contact.silent_since_ms = target.sent_at_ms;
    }
    target.link->ApplyImage(
        *image_, [self = shared_from_this(), id = target.broker.id,
                  generation = target.generation, version = image_->version](
                     const absl::Status& status, BrokerReport report) {
          self->Answered(id, generation, version, status, std::move(report));
        });
  }

  void Answered(BrokerId id, uint64_t generation, uint64_t version,
                const absl::Status& status, BrokerReport report) {
    absl::MutexLock lock(&mutex_);
    Target* target = Find(id, generation);
    if (target == nullptr) return;
    // These two come after everything else was done.
    if (status.ok() || Is(status, ErrorKind::kNotReady) ||
        Is(status, ErrorKind::kDiskFull)) {
      target->obeyed = std::max(target->obeyed, version);
      target->contact = {.report = std::move(report),
                         .answered_at_ms = MonotonicMs(),
                         .failed_at_ms = target->contact.failed_at_ms};
    } else {
      target->contact.failed_at_ms = MonotonicMs();
      if (client::IsConnectionRefused(status) &&
          !target->contact.refused_since_ms) {
        target->contact.refused_since_ms = target->sent_at_ms;
      }
    }
    if (status.ok()) {
      target->acknowledged = std::max(target->acknowledged, version);
      target->backoff_ms = 0;
      target->is_busy = false;
      SendIfDue(*target);
    } else {
      target->backoff_ms = BackoffMs(target->backoff_ms, status);
      timer_.After(target->backoff_ms,
                   [self = shared_from_this(), id, generation] {
                     self->PauseOver(id, generation);
                   });
    }
    // With the mutex: none comes after Stop().
    on_answer_(id, status);
  }

  void PauseOver(BrokerId id, uint64_t generation) {
    absl::MutexLock lock(&mutex_);
    Target* target = Find(id, generation);
    if (target == nullptr) return;
    Send(*target);
  }

  const OpenBrokerLink open_;
  Executor& timer_;
  const OnAnswer on_answer_;
  mutable absl::Mutex mutex_;
  uint64_t generations_ ABSL_GUARDED_BY(mutex_) = 0;
  std::shared_ptr<const ClusterImage> image_ ABSL_GUARDED_BY(mutex_);
  std::map<BrokerId, Target> targets_ ABSL_GUARDED_BY(mutex_);
};

ImagePushers::ImagePushers(OpenBrokerLink open, Executor& timer,
                           OnAnswer on_answer)
    : shared_(std::make_shared<Shared>(std::move(open), timer,
                                       std::move(on_answer))) {}
ImagePushers::~ImagePushers() { shared_->Stop(); }

void ImagePushers::Push(std::shared_ptr<const ClusterImage> image) {
  shared_->Push(std::move(image));
}
void ImagePushers::Probe() { shared_->Probe(); }
uint64_t ImagePushers::Acknowledged(const BrokerInfo& broker) const {
  return shared_->Acknowledged(broker);
}
uint64_t ImagePushers::Obeyed(const BrokerInfo& broker) const {
  return shared_->Obeyed(broker);
}
uint64_t ImagePushers::ObeyedByAll() const { return shared_->ObeyedByAll(); }
ImagePushers::Contact ImagePushers::ContactWith(
    const BrokerInfo& broker) const {
  return shared_->ContactWith(broker);
}

int64_t ImagePushers::BackoffMs(int64_t before_ms, const absl::Status& status) {
  return std::clamp(
      2 * before_ms, kMinBackoffMs,
      Is(status, ErrorKind::kNotReady) ? kMaxNotReadyBackoffMs : kMaxBackoffMs);
}

}  // namespace quorate::broker
