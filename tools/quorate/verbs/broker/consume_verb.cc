// consume

#include <unistd.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <ostream>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "broker/client/admin.h"
#include "broker/client/client_options.h"
#include "broker/client/consumed_record.h"
#include "broker/client/consumer.h"
#include "broker/client/fetch_core.h"
#include "broker/client/offset_at.h"
#include "broker/client/topic_partition.h"
#include "broker/error/broker_error.h"
#include "coord/runtime/command_line.h"
#include "coord/runtime/json.h"
#include "tools/common/console.h"
#include "tools/common/failure.h"
#include "tools/common/interrupt.h"
#include "tools/common/pipe_reader.h"
#include "tools/common/text.h"
#include "tools/quorate/context.h"
#include "tools/quorate/verbs/broker/broker_contact.h"
#include "tools/quorate/verbs/broker/client_verbs.h"
#include "tools/quorate/verbs/broker/record_json.h"

namespace quorate::tools {
namespace {

using broker::TopicPartition;

constexpr int64_t kPollMs = 200;
constexpr int64_t kEndless = std::numeric_limits<int64_t>::max();
// A dead leader is missed after 10 s, and a group may wait 30 s for a member
// that is busy.
constexpr absl::Duration kPatience = absl::Minutes(1);

struct ConsumeOptions {
  std::string topic;
  std::string group;
  std::string from = "earliest";
  std::optional<int64_t> partition;
  int64_t max = kEndless;
  bool until_end = false;
  std::string key_separator;
};

void Print(const Console& console, const ConsumeOptions& options,
           const broker::ConsumedRecord& record) {
  if (!console.json) {
    if (!options.key_separator.empty() && record.record.key.has_value()) {
      console.out << *record.record.key << options.key_separator;
    }
    console.out << record.record.value << "\n";
    return;
  }
  Json json = {{"partition", record.partition.partition},
               {"offset", record.offset}};
  SetRecordJson(record.record, json);
  console.out << Dump(json) << "\n";
}

void SayReset(const Console& console, const broker::PositionReset& reset) {
  if (console.json) {
    const Json json = {{"partition", reset.partition.partition},
                       {"missing", reset.missing},
                       {"next", reset.next}};
    console.err << Dump({{"reset", json}}) << std::endl;
    return;
  }
  console.Remark(absl::StrCat(
      ToString(reset.partition), " has no offset ", reset.missing,
      reset.missing < reset.next ? " any more: retention has passed it" : "",
      "; reading goes on at ", reset.next));
}

// The partitions of the topic that are wanted, and where each ends now.
absl::StatusOr<std::map<TopicPartition, int64_t>> Ends(
    Context& context, const broker::ClientOptions& client,
    const ConsumeOptions& options) {
  const absl::StatusOr<std::unique_ptr<broker::Admin>> admin =
      broker::Admin::Create(
          client, absl::ToInt64Milliseconds(context.timeout(kPatience)));
  if (!admin.ok()) return admin.status();
  Progress progress(context.console(), "waiting for a broker");
  const absl::StatusOr<broker::MetadataView> view = (*admin)->Metadata();
  if (!view.ok()) return view.status();
  const auto topic = view->image.topics.find(options.topic);
  if (topic == view->image.topics.end()) {
    return broker::BrokerError(
        broker::ErrorKind::kNoTopic,
        absl::StrCat("there is no topic ", options.topic));
  }
  const auto count = static_cast<int32_t>(topic->second.partitions.size());
  if (options.partition.value_or(0) >= count) {
    return UsageError(absl::StrCat("topic ", options.topic, " has ", count,
                                   " partitions, from 0 on; there is no ",
                                   *options.partition));
  }
  std::map<TopicPartition, int64_t> ends;
  for (int32_t p = 0; p < count; ++p) {
    if (options.partition && *options.partition != p) continue;
    const TopicPartition partition = {options.topic, p};
    int64_t end = 0;
    if (options.until_end) {
      progress.Update(
          absl::StrCat("waiting for the leader of ", ToString(partition)));
      const absl::StatusOr<int64_t> found =
          (*admin)->ListOffset(partition, broker::OffsetAt::kLatest);
      if (!found.ok()) return PartitionError(found.status(), options.topic);
      end = *found;
    }
    ends[partition] = end;
  }
  return ends;
}

// Says what is waited for, and ends it when that has taken too long.
class Patience {
 public:
  Patience(const Context& context, const ConsumeOptions& options)
      : limit_(context.timeout(kPatience)), options_(options) {}

  // After each poll. An error: nothing has come for the whole of --timeout, as
  // something is in the way.
  absl::Status Look(const Console& console, const broker::Consumer& consumer,
                    bool has_come) {
    const absl::Status obstacle =
        has_come ? absl::OkStatus() : consumer.Obstacle();
    if (obstacle.ok()) {
      progress_ = nullptr;
      return obstacle;
    }
    // Only a member may have no partitions.
    const bool is_outside = consumer.Assignment().empty();
    if (progress_ == nullptr) {
      since_ = absl::Now();
      progress_ = std::make_unique<Progress>(console, "");
    }
    progress_->Update(
        is_outside
            ? absl::StrCat("waiting for group ", options_.group)
            : absl::StrCat("waiting for the leaders of ", options_.topic));
    if (absl::Now() - since_ < limit_) return absl::OkStatus();
    if (!is_outside) return PartitionError(obstacle, options_.topic);
    return WithHint(obstacle,
                    "a group needs the controller, and that the ensemble: look "
                    "at quorate controller show and quorate status");
  }

 private:
  const absl::Duration limit_;
  const ConsumeOptions& options_;
  absl::Time since_;
  std::unique_ptr<Progress> progress_;  // nullptr: nothing is in the way
};

bool IsAtEnd(const broker::Consumer& consumer,
             const std::map<TopicPartition, int64_t>& ends) {
  const std::vector<TopicPartition> assigned = consumer.Assignment();
  // A member that others have left nothing, or one that has not joined yet.
  if (assigned.empty()) return consumer.Obstacle().ok();
  const std::map<TopicPartition, int64_t> positions = consumer.Positions();
  for (const TopicPartition& partition : assigned) {
    const auto position = positions.find(partition);
    const auto end = ends.find(partition);
    if (position == positions.end()) return false;
    if (end != ends.end() && position->second < end->second) return false;
  }
  return true;
}

// What was not printed must not be committed.
absl::Status GiveBack(broker::Consumer& consumer,
                      std::span<const broker::ConsumedRecord> records) {
  std::set<TopicPartition> given_back;
  for (const broker::ConsumedRecord& record : records) {
    if (!given_back.insert(record.partition).second) continue;
    const absl::Status sought = consumer.Seek(record.partition, record.offset);
    if (!sought.ok()) return sought;
  }
  return absl::OkStatus();
}

absl::Status ReadAll(Context& context, const ConsumeOptions& options,
                     broker::Consumer& consumer,
                     const std::map<TopicPartition, int64_t>& ends,
                     const Interrupt& interrupt) {
  const Console& console = context.console();
  Patience patience(context, options);
  int64_t count = 0;
  while (!interrupt.HasCome() && count < options.max) {
    const absl::StatusOr<std::vector<broker::ConsumedRecord>> records =
        consumer.Poll(kPollMs);
    if (!records.ok()) return records.status();
    if (!IsStillRead(console.out)) break;
    const absl::Status waited =
        patience.Look(console, consumer, !records->empty());
    if (!waited.ok()) return waited;
    for (size_t i = 0; i < records->size(); ++i) {
      const broker::ConsumedRecord& record = (*records)[i];
      const auto end = ends.find(record.partition);
      if (count == options.max) {
        const absl::Status given =
            GiveBack(consumer, std::span(*records).subspan(i));
        if (!given.ok()) return given;
        break;
      }
      // What stands behind the end came later; a group reads it all the same.
      if (options.until_end && options.group.empty() && end != ends.end() &&
          record.offset >= end->second) {
        continue;
      }
      Print(console, options, record);
      ++count;
    }
    console.out << std::flush;
    if (!console.out) {
      (void)GiveBack(consumer, *records);
      break;  // the program tells of it
    }
    if (!options.until_end || !IsAtEnd(consumer, ends)) continue;
    if (consumer.Assignment().empty()) {
      console.Remark(absl::StrCat("other members of group ", options.group,
                                  " read all partitions of ", options.topic));
    }
    break;
  }
  return absl::OkStatus();
}

absl::Status Run(Context& context, const ConsumeOptions& options,
                 const std::vector<std::string>& brokers) {
  if (!options.group.empty() && options.partition) {
    return UsageError("a group shares all partitions: leave out --partition");
  }
  absl::StatusOr<broker::ClientOptions> client =
      BrokerClientOptions(context, brokers);
  if (!client.ok()) return client.status();
  const absl::StatusOr<std::map<TopicPartition, int64_t>> ends =
      Ends(context, *client, options);
  if (!ends.ok()) return ends.status();
  broker::ConsumerOptions consumer_options;
  consumer_options.client = *std::move(client);
  consumer_options.group = options.group;
  if (!options.group.empty()) consumer_options.topics = {options.topic};
  consumer_options.max_records =
      static_cast<size_t>(std::min<int64_t>(500, options.max));
  consumer_options.fetch.reset = options.from == "latest"
                                     ? broker::OffsetReset::kLatest
                                     : broker::OffsetReset::kEarliest;
  consumer_options.fetch.out_of_range = consumer_options.fetch.reset;
  consumer_options.on_reset = [&context](const broker::PositionReset& reset) {
    SayReset(context.console(), reset);
  };
  const Interrupt interrupt;
  // Else a group would pass over what nobody has seen.
  consumer_options.is_processed = [&interrupt] {
    return AwaitReader(STDOUT_FILENO, interrupt);
  };
  absl::StatusOr<std::unique_ptr<broker::Consumer>> consumer =
      broker::Consumer::Create(std::move(consumer_options));
  if (!consumer.ok()) return consumer.status();
  if (options.group.empty()) {
    std::map<TopicPartition, std::optional<int64_t>> partitions;
    for (const auto& [partition, end] : *ends) partitions[partition];
    const absl::Status assigned = (*consumer)->Assign(partitions);
    if (!assigned.ok()) return assigned;
  }
  const absl::Status read =
      ReadAll(context, options, **consumer, *ends, interrupt);
  const absl::Status closed = (*consumer)->Close();
  return read.ok() ? closed : read;
}

}  // namespace

void AddConsumeVerb(CommandLine& line, Context& context) {
  auto options = std::make_shared<ConsumeOptions>();
  Verb verb = line.AddVerb(
      "consume", "print the values of a topic's records, a line each");
  verb.Positional("TOPIC", &options->topic, "what to read")
      .Option("--group", &options->group, "G",
              "as a member of this group, whose offsets are committed")
      .Option(
          "--from", Choice{&options->from, {"earliest", "latest"}}, "WHERE",
          "where nothing is committed, or retention has passed it: earliest "
          "(default) or latest")
      .Option("--partition", Number{&options->partition, 0, 999}, "N",
              "only this one")
      .Option("--max", Number{&options->max, 1, kEndless}, "N",
              "end after so many records")
      .Flag("--until-end", &options->until_end,
            "end behind the last record that is there now")
      .Option("--key-separator", &options->key_separator, "TEXT",
              "print keys too, before it")
      .Example("quorate consume orders --until-end")
      .Example("quorate consume orders --group billing --max 100 --json");
  const BrokerLists brokers = AddBrokersOption(verb);
  verb.Does([options, brokers, &context] {
    return Run(context, *options, *brokers);
  });
}

}  // namespace quorate::tools
