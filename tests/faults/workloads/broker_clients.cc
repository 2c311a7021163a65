#include "tests/faults/workloads/broker_clients.h"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "broker/client/admin.h"
#include "broker/client/client_options.h"
#include "broker/client/consumed_record.h"
#include "broker/client/consumer.h"
#include "broker/client/offset_at.h"
#include "broker/client/producer.h"
#include "broker/client/topic_partition.h"
#include "broker/dlq/replay.h"
#include "broker/dlq/spool.h"
#include "broker/image/cluster_image.h"
#include "tests/faults/checkers/broker_log.h"
#include "tests/faults/site/site.h"

namespace quorate::faults {
namespace {

constexpr int64_t kPatienceMs = 60'000;
// A Poll() of 300 ms that gives nothing, so often in a row: there is no more.
constexpr int kIdlePolls = 100;
constexpr int kReplays = 4;  // half a minute each if nobody takes anything

}  // namespace

broker::ClientOptions BrokerOptions(const Site& site) {
  return {.bootstrap = site.BrokerEndpoints(),
          .call_timeout_ms = 2'000,
          .max_backoff_ms = 500,
          .tls = site.ClientTls()};
}

absl::Status MakeTopic(const Site& site, const std::string& topic) {
  const auto admin = broker::Admin::Create(BrokerOptions(site), kPatienceMs);
  if (!admin.ok()) return admin.status();
  const auto brokers =
      std::min<int32_t>(3, static_cast<int32_t>(site.Brokers().size()));
  return (*admin)
      ->CreateTopic(topic, kPartitions,
                    {.replication_factor = brokers,
                     .min_insync_replicas = std::max(1, brokers - 1)})
      .status();
}

uint64_t TopicIdOf(const Site& site, const std::string& topic) {
  const auto consumer =
      broker::Consumer::Create({.client = BrokerOptions(site)});
  return consumer.ok() ? (*consumer)->TopicId(topic).value_or(0) : 0;
}

absl::Status ReplayLetters(const Site& site, broker::SpoolDlq& letters) {
  const auto producer =
      broker::Producer::Create({.client = BrokerOptions(site)});
  if (!producer.ok()) return producer.status();
  absl::Status failure;
  for (int i = 0; i < kReplays; ++i) {
    const auto result = broker::Replay(letters, **producer, {});
    if (!result.ok()) return result.status();
    if (result->failed == 0) return absl::OkStatus();
    failure = result->first_failure;
  }
  return failure;
}

ReadMessage MessageOf(const broker::ConsumedRecord& record) {
  return {record.partition.topic, record.partition.partition, record.offset,
          record.record.value};
}

void DropTopic(const Site& site, const std::string& topic) {
  const auto admin = broker::Admin::Create(BrokerOptions(site), kPatienceMs);
  if (!admin.ok()) return;
  (void)(*admin)->DeleteGroup(topic);
  (void)(*admin)->DeleteTopic(topic);
}

absl::Status ReadTopic(
    const Site& site, const std::string& topic,
    const std::function<void(const broker::ConsumedRecord&)>& take) {
  const auto consumer =
      broker::Consumer::Create({.client = BrokerOptions(site)});
  if (!consumer.ok()) return consumer.status();
  std::map<broker::TopicPartition, std::optional<int64_t>> partitions;
  int64_t expected = 0;
  for (int32_t i = 0; i < kPartitions; ++i) {
    partitions[{topic, i}] = 0;
    const absl::StatusOr<int64_t> end =
        (*consumer)->Offset({topic, i}, broker::OffsetAt::kLatest);
    if (!end.ok()) return end.status();
    expected += *end;
  }
  const absl::Status assigned = (*consumer)->Assign(partitions);
  if (!assigned.ok()) return assigned;
  int64_t read = 0;
  for (int idle = 0; read < expected;) {
    const auto records = (*consumer)->Poll(300);
    if (!records.ok()) return records.status();
    idle = records->empty() ? idle + 1 : 0;
    if (idle == kIdlePolls) {
      return absl::DeadlineExceededError(absl::StrCat(
          topic, ": only ", read, " of ", expected, " records came"));
    }
    for (const broker::ConsumedRecord& record : *records) take(record);
    read += static_cast<int64_t>(records->size());
  }
  return absl::OkStatus();
}

}  // namespace quorate::faults
