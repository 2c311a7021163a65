// Processing: processors that crash give the messages of a topic their effects
// in a database, while producers give messages up and send them again.

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <utility>

#include "absl/memory/memory.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "broker/client/consumed_record.h"
#include "broker/client/delivery.h"
#include "broker/client/producer.h"
#include "broker/client/topic_partition.h"
#include "broker/dlq/spool.h"
#include "broker/dlq/sqlite.h"
#include "broker/processor/processor.h"
#include "broker/processor/run.h"
#include "coord/base/seeded_random.h"
#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/effects.h"
#include "tests/faults/checkers/json_lines.h"
#include "tests/faults/checkers/verdict.h"
#include "tests/faults/workloads/all.h"
#include "tests/faults/workloads/broker_clients.h"
#include "tests/faults/workloads/client_breakage.h"
#include "tests/faults/workloads/clients.h"
#include "tests/faults/workloads/clock.h"
#include "tests/faults/workloads/workload.h"

namespace quorate::faults {
namespace {

constexpr int kProcessors = 2;
constexpr double kMessagesPerSecond = 20;
// Shorter than many a fault, so that messages are given up that were taken.
constexpr int64_t kDeliveryMs = 3'000;
constexpr uint64_t kCrashes = 3'000;  // of a million steps
constexpr Micros kPatience = 90'000'000;

absl::Status Insert(const Effect& effect, broker::Sqlite& db) {
  auto statement = db.Prepare("INSERT INTO effects VALUES (?1, ?2, ?3)");
  if (!statement.ok()) return statement.status();
  statement->Bind(1, effect.message);
  statement->Bind(2, int64_t{effect.call.client});
  statement->Bind(3, effect.call.called);
  return statement->Run();
}

class Processing final : public Workload {
 public:
  explicit Processing(Setting given) : Workload(std::move(given)) {}

  absl::Status Prepare() override {
    auto letters =
        broker::SpoolDlq::Open(absl::StrCat(setting().directory, "/letters"));
    if (!letters.ok()) return letters.status();
    letters_ = *std::move(letters);
    auto producer =
        broker::Producer::Create({.client = BrokerOptions(setting().site),
                                  .limits = {.delivery_timeout_ms = kDeliveryMs,
                                             .request_timeout_ms = 1'000,
                                             .max_backoff_ms = 300},
                                  .dead_letters = letters_,
                                  .max_block_ms = 0});
    if (!producer.ok()) return producer.status();
    producer_ = *std::move(producer);
    return MakeTopic(setting().site, setting().name);
  }

  void Start() override {
    clients_.Add(Paced(kMessagesPerSecond), [this] {
      const Micros called = Now();
      // One that is refused is not in the log.
      (void)producer_->Send(
          {.topic = setting().name,
           .record = {.value = absl::StrCat(++last_message_)}},
          [this, called](const broker::Delivery& delivery) {
            tally_.Add(
                called, Now(),
                delivery.outcome == broker::DeliveryOutcome::kAcknowledged
                    ? Outcome::kOk
                    : Outcome::kFailed);
          });
    });
    for (int i = 0; i < kProcessors; ++i) {
      const auto random = std::make_shared<SeededRandom>(
          setting().seed + static_cast<uint64_t>(i));
      clients_.Add(2, [this, random] {
        const Micros until = Now() + random->Between(1'000'000, 9'000'000);
        // Its errors are what clients meet in such times; it begins again.
        (void)Process(random.get(), [this, until](auto&) {
          return Now() > until || clients_.Wait(0);
        });
      });
    }
  }
  void Stop() override { clients_.Stop(); }

  absl::Status Finish() override {
    // What it gives up then is a dead letter, and sent again.
    (void)producer_->Close(60'000);
    producer_.reset();
    absl::Status status = ReplayLetters(setting().site, *letters_);
    if (!status.ok()) return status;
    std::map<broker::TopicPartition, int64_t> ends;
    status = ReadTopic(setting().site, setting().name,
                       [&](const broker::ConsumedRecord& record) {
                         ends[record.partition] = record.offset + 1;
                         history_.log.push_back(MessageOf(record));
                       });
    if (!status.ok()) return status;
    const Micros deadline = Now() + kPatience;
    bool done = false;
    while (!done) {
      if (Now() > deadline) {
        return absl::DeadlineExceededError("not all was processed in time");
      }
      status = Process(nullptr, [&](broker::IdempotentProcessor& processor) {
        done = HasReached(processor, ends);
        return done || Now() > deadline;
      });
    }
    is_whole_ = true;
    return ReadEffects();
  }

  Verdict Check(const Circumstances& /*circumstances*/) override {
    return is_whole_ ? CheckEffects(history_)
                     : Undecided("not all was processed");
  }
  void Clear() override { DropTopic(setting().site, setting().name); }
  std::string History() const override { return ToJson(history_); }

 private:
  using ShouldStop = std::function<bool(broker::IdempotentProcessor&)>;

  absl::StatusOr<std::unique_ptr<broker::IdempotentProcessor>> Open(
      SeededRandom* crashes) {
    broker::ProcessorOptions options = {
        .path = absl::StrCat(setting().directory, "/effects"),
        .create =
            "CREATE TABLE IF NOT EXISTS effects (message TEXT, client INTEGER, "
            "time INTEGER)",
        .group = setting().name};
    if (crashes != nullptr) {
      // Chance alone would leave many short rounds without a crash.
      options.fault_hook = [crashes,
                            steps = std::make_shared<int64_t>(crashes->Between(
                                20, 200))](broker::ProcessorStep) {
        return --*steps == 0 || crashes->Chance(kCrashes)
                   ? absl::AbortedError("crashed")
                   : absl::OkStatus();
      };
    }
    return broker::IdempotentProcessor::Open(
        std::move(options),
        [this, client = NewClient()](const broker::ConsumedRecord& record,
                                     broker::Sqlite& db) {
          return Store({record.record.value, Call::At(client, Now())}, db);
        });
  }

  absl::Status Store(const Effect& effect, broker::Sqlite& db) {
    if (setting().broken != ClientBreakage::kLoneEffects) {
      return Insert(effect, db);
    }
    // Like a sent email, this outlives a transaction that is rolled back.
    const std::lock_guard<std::mutex> lock(mutex_);
    history_.effects.push_back(effect);
    return absl::OkStatus();
  }

  // One life of a processor. `crashes` decides where it crashes; nullptr: it
  // does not.
  absl::Status Process(SeededRandom* crashes, const ShouldStop& should_stop) {
    const auto processor = Open(crashes);
    if (!processor.ok()) return processor.status();
    broker::RunOptions options;
    options.consumer.client = BrokerOptions(setting().site);
    options.consumer.topics = {setting().name};
    options.consumer.session_timeout_ms = 4'000;
    options.consumer.rebalance_timeout_ms = 6'000;
    options.should_stop = [&] { return should_stop(**processor); };
    return broker::RunProcessor(**processor, std::move(options));
  }

  // Whether the database has come to the end of the log. Positions are asked
  // for by topic id, which is that of the only topic it knows.
  bool HasReached(broker::IdempotentProcessor& processor,
                  const std::map<broker::TopicPartition, int64_t>& ends) {
    if (topic_id_ == 0) {
      topic_id_ = TopicIdOf(setting().site, setting().name);
    }
    for (const auto& [partition, end] : ends) {
      const auto position = processor.Position(topic_id_, partition);
      if (!position.ok() || position->value_or(0) < end) return false;
    }
    return true;
  }

  absl::Status ReadEffects() {
    const auto processor = Open(nullptr);
    if (!processor.ok()) return processor.status();
    auto rows =
        (*processor)->db().Prepare("SELECT message, client, time FROM effects");
    if (!rows.ok()) return rows.status();
    while (true) {
      const absl::StatusOr<bool> row = rows->Step();
      if (!row.ok()) return row.status();
      if (!*row) return absl::OkStatus();
      history_.effects.push_back(
          {rows->Text(0),
           Call::At(static_cast<int>(rows->Int(1)), rows->Int(2))});
    }
  }

  std::shared_ptr<broker::SpoolDlq> letters_;
  std::unique_ptr<broker::Producer> producer_;
  int64_t last_message_ = 0;  // of one thread
  uint64_t topic_id_ = 0;
  bool is_whole_ = false;
  std::mutex mutex_;  // guards history_ while the processors run
  EffectHistory history_;
  Clients clients_;
};

}  // namespace

std::unique_ptr<Workload> MakeProcessing(Setting setting) {
  return absl::make_unique<Processing>(std::move(setting));
}

}  // namespace quorate::faults
