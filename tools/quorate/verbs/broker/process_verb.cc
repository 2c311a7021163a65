// `quorate process`: runs the idempotent consumer of broker/processor, with a
// handler that stores each message in a table.

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "broker/client/admin.h"
#include "broker/client/consumed_record.h"
#include "broker/client/offset_at.h"
#include "broker/client/topic_partition.h"
#include "broker/dlq/sqlite.h"
#include "broker/processor/processor.h"
#include "broker/processor/run.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/command_line.h"
#include "tools/common/console.h"
#include "tools/common/failure.h"
#include "tools/common/interrupt.h"
#include "tools/quorate/context.h"
#include "tools/quorate/verbs/broker/broker_contact.h"
#include "tools/quorate/verbs/verbs.h"

namespace quorate::tools {
namespace {

// The table has no unique key, so only the processor keeps duplicates out.
constexpr char kMessagesTable[] =
    "CREATE TABLE IF NOT EXISTS messages (topic TEXT, key BLOB, value BLOB)";

struct ProcessArguments {
  std::string topic;
  std::string group;
  std::string database;
  bool until_end = false;
};

absl::Status StoreMessage(const broker::ConsumedRecord& consumed,
                          broker::Sqlite& db) {
  ASSIGN_OR_RETURN(auto insert,
                   db.Prepare("INSERT INTO messages VALUES (?1, ?2, ?3)"));
  insert.Bind(1, consumed.partition.topic).BindBlob(3, consumed.record.value);
  if (consumed.record.key) insert.BindBlob(2, *consumed.record.key);
  return insert.Run();
}

// The offsets at which the partitions of a topic end, except for empty ones.
struct TopicEnd {
  uint64_t topic_id = 0;
  std::map<broker::TopicPartition, int64_t> offsets;
};

absl::StatusOr<TopicEnd> FindTopicEnd(const Context& context,
                                      const std::string& name) {
  ASSIGN_OR_RETURN(const auto admin, BrokerAdmin(context));
  const Progress progress(context.console(), "waiting for the brokers");
  ASSIGN_OR_RETURN(const broker::MetadataView view, admin->Metadata());
  ASSIGN_OR_RETURN(const auto topic, FindTopic(view, name));
  ASSIGN_OR_RETURN(const auto partitions,
                   SelectPartitions(name, topic, std::nullopt));
  TopicEnd end{.topic_id = topic.topic_id, .offsets = {}};
  for (const broker::TopicPartition& partition : partitions) {
    const auto last = admin->ListOffset(partition, broker::OffsetAt::kLatest);
    if (!last.ok()) return PartitionError(last.status(), name);
    ASSIGN_OR_RETURN(const int64_t first,
                     admin->ListOffset(partition, broker::OffsetAt::kEarliest));
    if (first < *last) end.offsets[partition] = *last;
  }
  return end;
}

bool HasReached(broker::IdempotentProcessor& processor, const TopicEnd& end) {
  for (const auto& [partition, offset] : end.offsets) {
    const auto position = processor.Position(end.topic_id, partition);
    if (!position.ok() || position->value_or(0) < offset) return false;
  }
  return true;
}

absl::Status RunProcess(Context& context, const ProcessArguments& arguments) {
  ASSIGN_OR_RETURN(const TopicEnd end, FindTopicEnd(context, arguments.topic));
  broker::RunOptions run;
  ASSIGN_OR_RETURN(run.consumer.client,
                   BrokerClientOptions(context, context.options().brokers));
  run.consumer.topics = {arguments.topic};
  ASSIGN_OR_RETURN(const auto processor, broker::IdempotentProcessor::Open(
                                             {.path = arguments.database,
                                              .create = kMessagesTable,
                                              .group = arguments.group},
                                             StoreMessage));
  const broker::ProcessorStats& stats = processor->stats();
  const Interrupt interrupt;
  const absl::Duration timeout = context.timeout(absl::Minutes(1));
  absl::Time progress_at = absl::Now();
  int64_t records = 0;
  bool is_stuck = false;
  run.should_stop = [&] {
    if (interrupt.HasCome()) return true;
    if (!arguments.until_end) return false;
    if (HasReached(*processor, end)) return true;
    if (records != stats.processed + stats.duplicates) {
      records = stats.processed + stats.duplicates;
      progress_at = absl::Now();
    }
    is_stuck = absl::Now() - progress_at > timeout;
    return is_stuck;
  };
  absl::Status status = broker::RunProcessor(*processor, std::move(run));
  context.console().Print(
      {{"processed", stats.processed}, {"duplicates", stats.duplicates}},
      absl::StrCat("processed ", stats.processed, ", duplicates skipped ",
                   stats.duplicates));
  if (!status.ok() || !is_stuck) return status;
  return TimeoutError(absl::StrCat("no message arrived for ",
                                   absl::FormatDuration(timeout),
                                   ", although the topic has more"));
}

}  // namespace

void AddProcessVerb(CommandLine& line, Context& context) {
  auto arguments = std::make_shared<ProcessArguments>();
  AddBrokerCommand(line.global(), context, "process",
                   "store each message of a topic exactly once in an SQLite "
                   "database; a message that was sent twice is skipped")
      .Positional("TOPIC", &arguments->topic, "the topic to read")
      .Option("--group", &arguments->group, "G",
              "the consumer group; all of its members must use one database")
      .Option("--db", &arguments->database, "FILE",
              "the database, which is created if it is missing; the messages "
              "go into its table `messages`")
      .Flag("--until-end", &arguments->until_end,
            "stop at the current end of the topic")
      .Require("--group")
      .Require("--db")
      .Example("quorate process orders --group billing --db billing.db")
      .Does([arguments, &context] { return RunProcess(context, *arguments); });
}

}  // namespace quorate::tools
