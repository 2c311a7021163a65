#include "broker/controller/image_publisher.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "broker/error/broker_error.h"
#include "coord/runtime/monotonic_clock.h"

namespace quorate::broker {
namespace {

// A broker's failures are logged once in this period.
constexpr int64_t kPushLogUs = 10'000'000;

absl::Status NotNotifiedError() {
  return BrokerError(
      ErrorKind::kRequestTimedOut,
      "the change was made, but not all brokers have been notified yet");
}

}  // namespace

ImagePublisher::ImagePublisher(ClusterStore& store, FencedWriter& writer,
                               PublisherOptions options)
    : store_(store),
      writer_(writer),
      options_(std::move(options)),
      probe_at_ms_(MonotonicMs() + options_.probe_ms),
      push_failures_(kPushLogUs),
      pushers_(std::make_unique<ImagePushers>(
          options_.open_link, *options_.timer,
          [this](BrokerId broker, const absl::Status& status) {
            Answered(broker, status);
          })) {}

void ImagePublisher::Publish() {
  const std::shared_ptr<const ClusterImage> image = store_.TakeChangedImage();
  if (image == nullptr) return;
  pushers_->Push(image);
  for (LeadershipListener* listener : options_.listeners) {
    if (has_published_) {
      listener->ImageChanged(image);
    } else {
      listener->Began(writer_, image);
    }
  }
  has_published_ = true;
}

void ImagePublisher::ProbeIfDue() {
  if (MonotonicMs() < probe_at_ms_) return;
  probe_at_ms_ = MonotonicMs() + options_.probe_ms;
  pushers_->Probe();
}

void ImagePublisher::Answered(BrokerId broker, const absl::Status& status) {
  options_.wake();
  if (status.ok()) return;
  if (const auto left_out =
          push_failures_.Admit(static_cast<uint64_t>(broker), MonotonicUs())) {
    options_.logger->Log(server::LogLevel::kWarn,
                         "a broker has not taken the image",
                         {{"broker", broker},
                          {"why", std::string(status.message())},
                          {"left_out", *left_out}});
  }
  if (Is(status, ErrorKind::kStaleController)) options_.doubt();
}

// A refused connection is taken for a dead process only if that is the likely
// cause. The address of a broker that has never answered may not be routed yet.
// Unless a majority has answered since, and without a failure, our own firewall
// may be at fault. And every broker that could take over its partitions must
// have answered, or they might go to one that has just fallen silent.
bool ImagePublisher::HasDied(BrokerId broker,
                             const ImagePushers::Contact& contact) const {
  if (!contact.refused_since_ms || !contact.silent_since_ms ||
      !contact.answered_at_ms || broker == writer_.token().broker_id) {
    return false;
  }
  const std::set<BrokerId>& unreachable = store_.state().unreachable;
  if (unreachable.contains(broker)) return true;
  size_t answers = 0;
  for (const auto& [id, other] : store_.image().brokers) {
    const ImagePushers::Contact witness = pushers_->ContactWith(other);
    const bool has_failed = witness.failed_at_ms.has_value() &&
                            *witness.failed_at_ms >= *contact.silent_since_ms;
    if (!has_failed && witness.answered_at_ms.has_value() &&
        *witness.answered_at_ms >= *contact.refused_since_ms) {
      ++answers;
    } else if (id != broker && !unreachable.contains(id)) {
      return false;
    }
  }
  return 2 * answers > store_.image().brokers.size();
}

void ImagePublisher::RefreshContacts() {
  BrokerContacts contacts;
  contacts.unconfirmed = Behind(store_.brokers_version());
  for (const auto& [id, broker] : store_.image().brokers) {
    ImagePushers::Contact contact = pushers_->ContactWith(broker);
    const bool is_unreachable =
        HasDied(id, contact) ||
        (contact.silent_since_ms &&
         MonotonicMs() - *contact.silent_since_ms >= options_.unreachable_ms);
    if (contact.report) {
      contacts.reports[id] = *std::move(contact.report);
    } else {
      contacts.unheard.insert(id);
    }
    if (!is_unreachable) continue;
    contacts.unreachable.insert(id);
    if (store_.state().unreachable.contains(id)) continue;
    options_.logger->Log(
        server::LogLevel::kWarn, "a broker is unreachable",
        {{"broker", id},
         {"address", broker.address},
         {"advice", "check that it runs, and its --advertise address"}});
  }
  store_.SetContacts(std::move(contacts));
}

void ImagePublisher::AwaitBrokers(std::set<BrokerId> brokers,
                                  int64_t timeout_ms, Callback done,
                                  bool with_logs) {
  Publish();
  waiters_.push_back({store_.image().version, std::move(brokers), with_logs,
                      MonotonicMs() + timeout_ms, std::move(done)});
}

bool ImagePublisher::Obeys(BrokerId broker, const Waiter& waiter) const {
  const auto found = store_.image().brokers.find(broker);
  // An unregistered broker gets no image. One that has registered again is
  // awaited, because it may still act on an older image.
  if (found == store_.image().brokers.end()) return true;
  return (waiter.with_logs ? pushers_->Acknowledged(found->second)
                           : pushers_->Obeyed(found->second)) >= waiter.version;
}

void ImagePublisher::AnswerWaiters() {
  for (auto it = waiters_.begin(); it != waiters_.end();) {
    const bool all_obey =
        std::all_of(it->brokers.begin(), it->brokers.end(),
                    [&](BrokerId id) { return Obeys(id, *it); });
    if (!all_obey && MonotonicMs() < it->deadline_ms) {
      ++it;
      continue;
    }
    it->done(all_obey ? absl::OkStatus() : NotNotifiedError());
    it = waiters_.erase(it);
  }
}

std::set<BrokerId> ImagePublisher::Behind(uint64_t version) const {
  std::set<BrokerId> behind;
  for (const auto& [id, broker] : store_.image().brokers) {
    if (pushers_->Obeyed(broker) < version) behind.insert(id);
  }
  return behind;
}

int64_t ImagePublisher::NextDeadlineMs(int64_t limit_ms) const {
  // A probe stays overdue while the controller waits for the ensemble.
  constexpr int64_t kShortestWaitMs = 50;
  limit_ms = std::min(limit_ms,
                      std::max(probe_at_ms_, MonotonicMs() + kShortestWaitMs));
  for (const Waiter& waiter : waiters_) {
    limit_ms = std::min(limit_ms, waiter.deadline_ms);
  }
  return limit_ms;
}

void ImagePublisher::Stop() {
  pushers_.reset();
  if (has_published_) {
    for (LeadershipListener* listener : options_.listeners) listener->Ended();
  }
  // The changes are written, so the next controller sends them to the brokers.
  for (Waiter& waiter : waiters_) waiter.done(NotNotifiedError());
}

}  // namespace quorate::broker
