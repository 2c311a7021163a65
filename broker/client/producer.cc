#include "broker/client/producer.h"

#include <condition_variable>
#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "broker/client/cluster.h"
#include "broker/client/delivery.h"
#include "broker/client/producer_driver.h"
#include "broker/client/timeouts.h"
#include "broker/record/record_batch.h"
#include "coord/runtime/thread_limit.h"

namespace quorate::broker {
namespace {

absl::Status Check(const ProducerLimits& limits, int64_t max_block_ms) {
  const auto refuse = [](const char* what, int64_t found) {
    return absl::InvalidArgumentError(absl::StrCat(what, ", found ", found));
  };
  if (limits.delivery_timeout_ms < 1) {
    return refuse("the delivery timeout must be at least 1 ms",
                  limits.delivery_timeout_ms);
  }
  if (limits.request_timeout_ms < 1 || limits.request_timeout_ms > 300'000) {
    return refuse("the request timeout must be 1 to 300000 ms",
                  limits.request_timeout_ms);
  }
  if (limits.linger_ms < 0) {
    return refuse("the linger time must be at least 0 ms", limits.linger_ms);
  }
  if (limits.batch_bytes < 1 || limits.batch_bytes > kMaxBatchBytes) {
    return refuse("the batch size must be 1 to 8388608 bytes",
                  static_cast<int64_t>(limits.batch_bytes));
  }
  if (limits.max_in_flight < 1 || limits.max_in_flight > 5) {
    return refuse("1 to 5 batches of a partition may be in flight",
                  limits.max_in_flight);
  }
  if (limits.min_backoff_ms < 1 ||
      limits.max_backoff_ms < limits.min_backoff_ms) {
    return refuse(
        "the minimum back-off must be above 0 ms and must not exceed the "
        "maximum",
        limits.min_backoff_ms);
  }
  if (max_block_ms < 0) {
    return refuse("the blocking time of Send() must be at least 0 ms",
                  max_block_ms);
  }
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<std::unique_ptr<Producer>> Producer::Create(
    ProducerOptions options) {
  const absl::Status valid = Check(options.limits, options.max_block_ms);
  if (!valid.ok()) return valid;
  ProducerLimits& limits = options.limits;
  for (int64_t* ms :
       {&options.max_block_ms, &limits.delivery_timeout_ms, &limits.linger_ms,
        &limits.min_backoff_ms, &limits.max_backoff_ms,
        &limits.unknown_topic_ms, &limits.metadata_max_age_ms,
        &limits.breaker.window_ms, &limits.breaker.open_ms}) {
    *ms = ClampedMs(*ms);
  }
  absl::StatusOr<std::shared_ptr<Cluster>> cluster =
      Cluster::Create(options.client);
  if (!cluster.ok()) return cluster.status();
  std::shared_ptr<ProducerDriver> driver;
  const absl::Status started = TryToStartThread([&] {
    driver = std::make_shared<ProducerDriver>(std::move(options),
                                              *std::move(cluster));
  });
  if (!started.ok()) return started;
  return std::unique_ptr<Producer>(new Producer(std::move(driver)));
}

Producer::Producer(std::shared_ptr<ProducerDriver> driver)
    : driver_(std::move(driver)) {}

Producer::~Producer() { static_cast<void>(driver_->Close(0)); }

absl::Status Producer::Send(Message message, Callback done) {
  return driver_->Send(std::move(message), std::move(done));
}

absl::StatusOr<Delivery> Producer::SendAndWait(Message message) {
  std::mutex mutex;
  std::condition_variable told;
  std::optional<Delivery> result;
  const absl::Status sent =
      driver_->Send(std::move(message), [&](const Delivery& delivery) {
        const std::lock_guard<std::mutex> lock(mutex);
        result = delivery;
        told.notify_one();
      });
  if (!sent.ok()) return sent;
  std::unique_lock<std::mutex> lock(mutex);
  told.wait(lock, [&result] { return result.has_value(); });
  return *std::move(result);
}

absl::Status Producer::Flush(int64_t timeout_ms) {
  return driver_->Flush(ClampedMs(timeout_ms));
}

absl::Status Producer::Close(int64_t timeout_ms) {
  return driver_->Close(ClampedMs(timeout_ms));
}

ProducerStats Producer::stats() const { return driver_->stats(); }

std::string Producer::ensemble_id() const { return driver_->ensemble_id(); }

}  // namespace quorate::broker
