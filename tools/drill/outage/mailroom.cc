#include "tools/drill/outage/mailroom.h"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/time/time.h"
#include "broker/client/admin.h"
#include "broker/client/client_options.h"
#include "broker/client/consumed_record.h"
#include "broker/client/producer.h"
#include "broker/client/producer_core.h"
#include "broker/dlq/replay.h"
#include "broker/dlq/spool.h"
#include "broker/dlq/sqlite.h"
#include "broker/image/cluster_image.h"
#include "broker/processor/run.h"
#include "coord/base/status_macros.h"
#include "tools/drill/outage/effects.h"
#include "tools/drill/outage/facts.h"
#include "tools/drill/outage/feeder.h"

namespace quorate::tools {
namespace {

// Half of the producers are told of all brokers, the others of one each, as
// those are that stand in one rack with it: who knows no other broker has
// nobody to ask if that one has strayed.
constexpr size_t kWellTold = 3;
// Fewer than brokers, so that one of these leads none.
constexpr int32_t kPartitions = 2;
constexpr int64_t kAdminMs = 60'000;
constexpr int64_t kConsumerTimeoutMs = 6'000;
constexpr absl::Duration kConsumerRestartDelay = absl::Milliseconds(200);

// The timeouts of a write are long, so that a busy machine fails no write. A
// write is dead-lettered because its producer has lost sight of the topic.
broker::ProducerLimits Limits() {
  broker::ProducerLimits limits;
  limits.delivery_timeout_ms = 60'000;
  limits.request_timeout_ms = 20'000;
  limits.unknown_topic_ms = 500;
  limits.max_backoff_ms = 500;
  limits.metadata_max_age_ms = 1'000;
  return limits;
}

// The first producer keeps its metadata until a write fails, and then retries
// for as long as it may. So after a partition's leader has been restarted, its
// next write to that partition must fail at first and be saved by a retry.
broker::ProducerLimits CachingLimits() {
  broker::ProducerLimits limits = Limits();
  limits.metadata_max_age_ms = 3'600'000;
  limits.unknown_topic_ms = limits.delivery_timeout_ms;
  return limits;
}

// It gives up well before a paused follower is dropped from the in-sync
// replicas, which would let the leader acknowledge the message.
broker::ProducerLimits ImpatientLimits() {
  broker::ProducerLimits limits = CachingLimits();
  limits.delivery_timeout_ms = 3'000;
  return limits;
}

}  // namespace

Mailroom::~Mailroom() {
  stop_.Notify();
  if (consumer_.joinable()) consumer_.join();
  for (const auto& producer : producers_) {
    producer->Close(0).IgnoreError();
  }
  impatient_.reset();
}

broker::ClientOptions Mailroom::ClientOf(const std::string& name,
                                         size_t first) const {
  broker::ClientOptions client{.client_id = name,
                               .unsafe_no_ensemble_pin = options_.unsafe};
  for (size_t i = 0; i < options_.brokers.size(); ++i) {
    client.bootstrap.push_back(
        options_.brokers[(first + i) % options_.brokers.size()]);
  }
  return client;
}

absl::Status Mailroom::MakeTopic() {
  const absl::StatusOr<std::unique_ptr<broker::Admin>> admin =
      broker::Admin::Create(ClientOf("demo-admin", 0), kAdminMs);
  if (!admin.ok()) return admin.status();
  return (*admin)
      ->CreateTopic(options_.topic, kPartitions,
                    {.replication_factor = 3, .min_insync_replicas = 2})
      .status();
}

absl::Status Mailroom::MakeProducers() {
  for (size_t i = 0; i < kWellTold + options_.brokers.size(); ++i) {
    broker::ProducerOptions options{
        .client = ClientOf(absl::StrCat("demo-producer-", i + 1), i),
        .limits = i == 0 ? CachingLimits() : Limits(),
        .dead_letters = spool_};
    if (i >= kWellTold) options.client.bootstrap.resize(1);
    absl::StatusOr<std::unique_ptr<broker::Producer>> producer =
        broker::Producer::Create(std::move(options));
    if (!producer.ok()) return producer.status();
    producers_.push_back(*std::move(producer));
  }
  return absl::OkStatus();
}

absl::Status Mailroom::Open() {
  ASSIGN_OR_RETURN(
      spool_, broker::SpoolDlq::Open(options_.directory + "/dead-letters.db"));
  RETURN_IF_ERROR(MakeTopic());
  RETURN_IF_ERROR(MakeProducers());
  const auto add_effect = [](const broker::ConsumedRecord& record,
                             broker::Sqlite& db) {
    return AddEffect(db.handle(), record.record.key.value_or(""),
                     record.record.value);
  };
  ASSIGN_OR_RETURN(
      processor_,
      broker::IdempotentProcessor::Open(
          {.path = database(), .create = kMakeEffects, .group = "demo"},
          add_effect));
  consumer_ = std::thread([this] { Consume(); });
  return absl::OkStatus();
}

void Mailroom::Consume() {
  do {
    broker::RunOptions run;
    run.consumer.client = ClientOf("demo-consumer", 1);
    run.consumer.topics = {options_.topic};
    run.consumer.session_timeout_ms = kConsumerTimeoutMs;
    run.consumer.rebalance_timeout_ms = kConsumerTimeoutMs;
    run.should_stop = [this] {
      duplicates_ = processor_->stats().duplicates;
      return stop_.HasBeenNotified();
    };
    const absl::Status status =
        broker::RunProcessor(*processor_, std::move(run));
    const std::lock_guard<std::mutex> lock(mutex_);
    if (!status.ok()) consumer_error_ = status;
  } while (!stop_.WaitForNotificationWithTimeout(kConsumerRestartDelay));
}

absl::Status Mailroom::ConsumerTrouble() const {
  const std::lock_guard<std::mutex> lock(mutex_);
  return consumer_error_;
}

std::vector<FeedOptions::Sender> Mailroom::Senders() {
  std::vector<FeedOptions::Sender> senders;
  for (const auto& producer : producers_) {
    senders.push_back([this, raw = producer.get()](broker::Message message,
                                                   FeedOptions::Told told) {
      return Send(*raw, std::move(message), std::move(told));
    });
  }
  return senders;
}

absl::Status Mailroom::DivertToImpatientProducer() {
  // It is created late, so that it never meets the second controller.
  if (impatient_ == nullptr) {
    ASSIGN_OR_RETURN(impatient_, broker::Producer::Create(
                                     {.client = ClientOf("demo-impatient", 0),
                                      .limits = ImpatientLimits(),
                                      .dead_letters = spool_}));
  }
  diverted_open_ = kPartitions;
  to_divert_ = kPartitions;
  return absl::OkStatus();
}

absl::Status Mailroom::Send(broker::Producer& producer, broker::Message message,
                            FeedOptions::Told told) {
  if (to_divert_ == 0) {
    return producer.Send(std::move(message), std::move(told));
  }
  const int32_t partition = --to_divert_;
  message.partition = partition;
  const absl::Status status = impatient_->Send(
      std::move(message),
      [this, told = std::move(told)](const broker::Delivery& delivery) {
        told(delivery);
        --diverted_open_;
      });
  if (!status.ok()) ++to_divert_;  // The Feeder offers the message again.
  return status;
}

absl::StatusOr<int64_t> Mailroom::Waiting() {
  const absl::StatusOr<broker::SpoolStats> stats = spool_->Stats();
  if (!stats.ok()) return stats.status();
  return stats->waiting;
}

absl::StatusOr<QueueFacts> Mailroom::Replay() {
  QueueFacts facts;
  ASSIGN_OR_RETURN(facts.taken, Waiting());
  ASSIGN_OR_RETURN(
      const std::unique_ptr<broker::Producer> producer,
      broker::Producer::Create({.client = ClientOf("demo-replay", 0),
                                .limits = Limits(),
                                .dead_letters = nullptr}));
  ASSIGN_OR_RETURN(const broker::ReplayResult replayed,
                   broker::Replay(*spool_, *producer,
                                  {.should_stop = options_.should_stop}));
  facts.replayed = replayed.done;
  ASSIGN_OR_RETURN(facts.left, Waiting());
  return facts;
}

}  // namespace quorate::tools
