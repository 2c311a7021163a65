// Groups: the members of a consumer group come and go while a topic grows.

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/memory/memory.h"
#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "broker/client/consumed_record.h"
#include "broker/client/consumer.h"
#include "broker/client/delivery.h"
#include "broker/client/producer.h"
#include "broker/client/topic_partition.h"
#include "coord/base/seeded_random.h"
#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/group_offsets.h"
#include "tests/faults/checkers/json_lines.h"
#include "tests/faults/checkers/verdict.h"
#include "tests/faults/workloads/all.h"
#include "tests/faults/workloads/append.h"
#include "tests/faults/workloads/broker_clients.h"
#include "tests/faults/workloads/client_breakage.h"
#include "tests/faults/workloads/clients.h"
#include "tests/faults/workloads/clock.h"
#include "tests/faults/workloads/workload.h"

namespace quorate::faults {
namespace {

constexpr int kMembers = 3;
constexpr double kMessagesPerSecond = 30;
constexpr int64_t kHaste = 10;  // messages; of ClientBreakage::kHastyCommits

// One member of the group after the other, on one thread.
struct GroupReader {
  SeededRandom random;
  int number = 0;
  std::unique_ptr<broker::Consumer> consumer = {};
  std::vector<GroupOperation> operations = {};
  // Polls whose records count as processed when the consumer is called next.
  size_t unprocessed = 0;

  // It is about to be called.
  void Processed(Micros now) {
    for (; unprocessed < operations.size(); ++unprocessed) {
      GroupOperation& operation = operations[unprocessed];
      if (operation.action == GroupAction::kPoll) operation.processed = now;
    }
  }
};

class Groups final : public Workload {
 public:
  explicit Groups(Setting given) : Workload(std::move(given)) {}

  absl::Status Prepare() override {
    auto producer = broker::Producer::Create(
        {.client = BrokerOptions(setting().site), .max_block_ms = 0});
    if (!producer.ok()) return producer.status();
    producer_ = *std::move(producer);
    return MakeTopic(setting().site, setting().name);
  }

  void Start() override {
    clients_.Add(Paced(kMessagesPerSecond), [this] {
      const Micros called = Now();
      // What is refused is none of the group's business.
      (void)producer_->Send(
          {.topic = setting().name, .record = {.value = "x"}},
          [this, called](const broker::Delivery& delivery) {
            tally_.Add(
                called, Now(),
                delivery.outcome == broker::DeliveryOutcome::kAcknowledged
                    ? Outcome::kOk
                    : Outcome::kUnknown);
          });
    });
    for (int i = 0; i < kMembers; ++i) {
      readers_.push_back(absl::WrapUnique(new GroupReader{
          .random = SeededRandom(setting().seed + static_cast<uint64_t>(i)),
          .number = NewClient()}));
      clients_.Add(10,
                   [this, reader = readers_.back().get()] { Turn(*reader); });
    }
  }

  void Stop() override {
    clients_.Stop();
    for (const auto& reader : readers_) {
      Leave(*reader);
      Append(std::move(reader->operations), history_.operations);
    }
  }

  // A new member finds every partition where the group has left it, and comes
  // to its end.
  absl::Status Finish() override {
    (void)producer_->Close(60'000);
    producer_.reset();
    int64_t expected = 0;
    const absl::Status read =
        ReadTopic(setting().site, setting().name,
                  [&expected](const broker::ConsumedRecord&) { ++expected; });
    if (!read.ok()) return read;
    GroupReader last = {.random = SeededRandom(0), .number = NewClient()};
    const Micros deadline = Now() + 90'000'000;
    while (Reached(last) < expected) {
      if (Now() > deadline) {
        return absl::DeadlineExceededError(
            absl::StrCat("the group has come to ", Reached(last), " of ",
                         expected, " records"));
      }
      Read(last);
    }
    Leave(last);
    Append(std::move(last.operations), history_.operations);
    return absl::OkStatus();
  }

  Verdict Check(const Circumstances& /*circumstances*/) override {
    return CheckGroupOffsets(history_);
  }
  void Clear() override { DropTopic(setting().site, setting().name); }
  std::string History() const override { return ToJson(history_); }

 private:
  void Turn(GroupReader& reader) {
    const uint64_t dice = reader.random.Below(200);
    if (dice == 0) return Leave(reader);
    if (dice < 10 && reader.consumer != nullptr) return Commit(reader);
    if (dice < 14 && reader.consumer != nullptr) return Look(reader);
    Read(reader);
  }

  void Read(GroupReader& reader) {
    if (reader.consumer == nullptr) {
      auto consumer =
          broker::Consumer::Create({.client = BrokerOptions(setting().site),
                                    .group = setting().name,
                                    .topics = {setting().name},
                                    .session_timeout_ms = 4'000,
                                    .rebalance_timeout_ms = 6'000});
      if (!consumer.ok()) return;
      reader.consumer = *std::move(consumer);
      reader.number = NewClient();
    }
    const Call call = Call::By(reader.number, Now());
    reader.Processed(call.called);
    const auto records = reader.consumer->Poll(300);
    if (!records.ok()) return;
    // Those of one partition come in order.
    std::map<broker::TopicPartition, GroupOperation> polls;
    for (const broker::ConsumedRecord& record : *records) {
      GroupOperation& poll =
          polls
              .try_emplace(
                  record.partition,
                  GroupOperation{.call = call,
                                 .topic = record.partition.topic,
                                 .partition = record.partition.partition,
                                 .offset = record.offset})
              .first->second;
      poll.next = record.offset + 1;
    }
    for (auto& [partition, poll] : polls) {
      poll.call.End(Outcome::kOk, Now());
      reader.operations.push_back(std::move(poll));
    }
  }

  void Commit(GroupReader& reader) {
    std::map<broker::TopicPartition, int64_t> positions =
        reader.consumer->Positions();
    if (setting().broken == ClientBreakage::kHastyCommits) {
      for (auto& [partition, offset] : positions) offset += kHaste;
    }
    Call call = Call::By(reader.number, Now());
    reader.Processed(call.called);
    const absl::Status done = reader.consumer->Commit(positions);
    call.End(done.ok() ? Outcome::kOk : Outcome::kUnknown, Now());
    for (const auto& [partition, offset] : positions) {
      reader.operations.push_back({.call = call,
                                   .action = GroupAction::kCommit,
                                   .topic = partition.topic,
                                   .partition = partition.partition,
                                   .offset = offset});
    }
  }

  void Look(GroupReader& reader) {
    Call call = Call::By(reader.number, Now());
    const auto committed = reader.consumer->Committed();
    if (!committed.ok()) return;
    call.End(Outcome::kOk, Now());
    for (const auto& [partition, offset] : *committed) {
      reader.operations.push_back({.call = call,
                                   .action = GroupAction::kLook,
                                   .topic = partition.topic,
                                   .partition = partition.partition,
                                   .offset = offset});
    }
  }

  static void Leave(GroupReader& reader) {
    if (reader.consumer == nullptr) return;
    reader.Processed(Now());
    // If it fails, what it has read comes again.
    (void)reader.consumer->Close();
    reader.consumer.reset();
  }

  // Where the group's next record is in all partitions, together.
  int64_t Reached(GroupReader& reader) const {
    if (reader.consumer == nullptr) return -1;
    const auto positions = reader.consumer->Positions();
    if (positions.size() < static_cast<size_t>(kPartitions)) return -1;
    int64_t reached = 0;
    for (const auto& [partition, offset] : positions) reached += offset;
    return reached;
  }

  std::unique_ptr<broker::Producer> producer_;
  Clients clients_;
  std::vector<std::unique_ptr<GroupReader>> readers_;
  GroupHistory history_;
};

}  // namespace

std::unique_ptr<Workload> MakeGroups(Setting setting) {
  return absl::make_unique<Groups>(std::move(setting));
}

}  // namespace quorate::faults
