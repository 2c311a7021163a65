// topic create, list, describe, delete

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <ostream>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "broker/client/admin.h"
#include "broker/error/broker_error.h"
#include "broker/image/cluster_image.h"
#include "broker/image/rules.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/command_line.h"
#include "coord/runtime/json.h"
#include "tools/cluster/cluster_ensembles.h"
#include "tools/cluster/cluster_file.h"
#include "tools/common/cancellation.h"
#include "tools/common/console.h"
#include "tools/common/failure.h"
#include "tools/common/table.h"
#include "tools/common/text.h"
#include "tools/quorate/context.h"
#include "tools/quorate/verbs/broker/broker_contact.h"
#include "tools/quorate/verbs/verbs.h"

namespace quorate::tools {
namespace {

using broker::PartitionState;
using broker::TopicState;

struct CreateOptions {
  std::string name;
  int64_t partitions = 1;
  int64_t replication_factor = 0;
  int64_t min_insync = 0;
  int64_t retention_bytes = 0;
  std::optional<absl::Duration> retention;
  int64_t segment_bytes = 0;
  int64_t max_batch_bytes = 0;
};

absl::Status CheckName(const std::string& name) {
  const absl::Status status = broker::CheckTopicName(name);
  return status.ok() ? status : UsageError(status.message());
}

// Partitions without a leader, and those of which a replica is not in sync.
struct Health {
  int leaderless = 0;
  int lagging = 0;
};
Health HealthOf(const TopicState& topic) {
  Health health;
  for (const PartitionState& partition : topic.partitions) {
    health.leaderless += partition.leader == broker::kNoBroker ? 1 : 0;
    health.lagging += partition.isr.size() < partition.replicas.size() ? 1 : 0;
  }
  return health;
}

Json ConfigJson(const broker::TopicConfig& config) {
  return {{"replication_factor", config.replication_factor},
          {"min_insync_replicas", config.min_insync_replicas},
          {"retention_bytes", config.retention_bytes},
          {"retention_ms", config.retention_ms},
          {"segment_bytes", config.segment_bytes},
          {"max_batch_bytes", config.max_batch_bytes}};
}

Json TopicJson(const std::string& name, const TopicState& topic) {
  Json json = {{"topic", name},
               {"topic_id", FormatZxid(topic.topic_id)},
               {"config", ConfigJson(topic.config)},
               {"partitions", Json::array()}};
  int32_t number = 0;
  for (const PartitionState& partition : topic.partitions) {
    json["partitions"].push_back({{"partition", number++},
                                  {"leader", partition.leader},
                                  {"leader_epoch", partition.leader_epoch},
                                  {"replicas", partition.replicas},
                                  {"isr", partition.isr},
                                  {"eligible", partition.eligible}});
  }
  return json;
}

// What a topic gets that does not say how many replicas it wants.
constexpr size_t kDefaultReplicas = 3;

// Counts the brokers that are registered, have replicas, or belong to the local
// cluster. Addresses do not count, because they may be stale or aliases.
size_t KnownBrokers(const Context& context, const broker::MetadataView& view) {
  std::set<broker::BrokerId> ids;
  for (const auto& [id, info] : view.image.brokers) ids.insert(id);
  for (const auto& [name, topic] : view.image.topics) {
    for (const PartitionState& partition : topic.partitions) {
      ids.insert(partition.replicas.begin(), partition.replicas.end());
    }
  }
  const std::string local = context.destination().directory.value;
  if (EnsembleIn(local) != view.ensemble_id) return ids.size();
  const ClusterFile cluster = LoadCluster(local).value_or(ClusterFile());
  for (const ClusterBroker& one : cluster.brokers) {
    if (one.formatted) ids.insert(one.id);
  }
  return ids.size();
}

// The controller must judge the factor, because a view may still show a broker
// that has died.
absl::StatusOr<TopicState> CreateWithDefaultReplicas(
    const Context& context, broker::Admin& admin, const CreateOptions& options,
    broker::TopicConfig config, Progress& progress) {
  const absl::Time deadline = absl::Now() + context.timeout(kControllerTimeout);
  while (true) {
    ASSIGN_OR_RETURN(const broker::MetadataView view, admin.Metadata());
    const size_t known = KnownBrokers(context, view);
    // With 0, the controller uses all that have registered by then.
    config.replication_factor =
        known > 1 ? static_cast<int32_t>(std::min(known, kDefaultReplicas)) : 0;
    auto topic = admin.CreateTopic(
        options.name, static_cast<int32_t>(options.partitions), config);
    if (!Is(topic.status(), broker::ErrorKind::kNotEnoughBrokers)) return topic;
    if (absl::Now() >= deadline) {
      return WithHint(
          topic.status(),
          "start the brokers that are down, or accept fewer replicas with "
          "--replication-factor; their number can never be raised");
    }
    progress.Update("waiting for the brokers that are down");
    RETURN_IF_ERROR(SleepUnlessCancelled(absl::Milliseconds(250)));
  }
}

// Brokers that have never registered are unknown, except in a local cluster.
void WarnOfFewReplicas(const Context& context, const std::string& name,
                       const broker::TopicConfig& config) {
  const std::string local = context.Directory().value_or("");
  size_t wanted = kDefaultReplicas;
  if (const auto id = context.options().broker_pin->Get();
      id.ok() && *id == EnsembleIn(local)) {
    const auto cluster = LoadCluster(local);
    if (cluster.ok())
      wanted = std::min(wanted, cluster->BrokerAddresses().size());
  }
  const auto replicas = static_cast<size_t>(config.replication_factor);
  if (replicas >= wanted) return;
  context.console().Warn(absl::StrCat(
      "too few brokers are registered, so ", name, " has ", replicas,
      " instead of ", wanted, " replicas permanently",
      config.min_insync_replicas == config.replication_factor
          ? ", and rejects writes with acks=all while one of them is down"
          : "",
      ". To get more replicas, start all brokers (quorate broker list), then "
      "delete the topic and create it again. If that number is meant, pass "
      "--replication-factor"));
}

absl::Status RunCreate(Context& context, const CreateOptions& options) {
  RETURN_IF_ERROR(CheckName(options.name));
  broker::TopicConfig config;
  config.replication_factor = static_cast<int32_t>(options.replication_factor);
  config.min_insync_replicas = static_cast<int32_t>(options.min_insync);
  config.retention_bytes = options.retention_bytes;
  config.retention_ms =
      options.retention
          ? std::max<int64_t>(1, absl::ToInt64Milliseconds(*options.retention))
          : 0;
  config.segment_bytes = options.segment_bytes;
  config.max_batch_bytes = static_cast<int32_t>(options.max_batch_bytes);
  ASSIGN_OR_RETURN(const auto admin, BrokerAdmin(context));
  const Console& console = context.console();
  const auto create = [&] {
    Progress progress(console, "waiting for the controller");
    if (options.replication_factor == 0)
      return CreateWithDefaultReplicas(context, *admin, options, config,
                                       progress);
    return admin->CreateTopic(options.name,
                              static_cast<int32_t>(options.partitions), config);
  };
  ASSIGN_OR_RETURN(const TopicState topic, create());
  if (options.replication_factor == 0)
    WarnOfFewReplicas(context, options.name, topic.config);
  if (console.json) {
    console.Print(TopicJson(options.name, topic));
    return absl::OkStatus();
  }
  console.out << "created " << options.name << ": " << topic.partitions.size()
              << (topic.partitions.size() == 1 ? " partition" : " partitions")
              << ", " << topic.config.replication_factor
              << (topic.config.replication_factor == 1 ? " replica each"
                                                       : " replicas each")
              << ", of which " << topic.config.min_insync_replicas
              << " must be in sync" << std::endl;
  return absl::OkStatus();
}

absl::Status RunList(Context& context) {
  ASSIGN_OR_RETURN(const broker::MetadataView view, NewestView(context));
  const Console& console = context.console();
  Table table({"TOPIC", "PARTITIONS", "REPLICAS", "MIN IN SYNC", "NO LEADER",
               "NOT ALL IN SYNC"});
  for (const auto& [name, topic] : view.image.topics) {
    const Health health = HealthOf(topic);
    table.Add({name, absl::StrCat(topic.partitions.size()),
               absl::StrCat(topic.config.replication_factor),
               absl::StrCat(topic.config.min_insync_replicas),
               absl::StrCat(health.leaderless), absl::StrCat(health.lagging)},
              {{"topic", name},
               {"partitions", topic.partitions.size()},
               {"replication_factor", topic.config.replication_factor},
               {"min_insync_replicas", topic.config.min_insync_replicas},
               {"leaderless", health.leaderless},
               {"not_all_in_sync", health.lagging}});
    if (health.leaderless > 0) {
      table.PaintLast(Colour::kRed);
    } else if (health.lagging > 0) {
      table.PaintLast(Colour::kYellow);
    }
  }
  table.Print(console);
  return absl::OkStatus();
}

std::string RetentionText(const broker::TopicConfig& config) {
  std::vector<std::string> limits;
  if (config.retention_ms != 0)
    limits.push_back(FormatAge(config.retention_ms));
  if (config.retention_bytes != 0) {
    limits.push_back(
        absl::StrCat(FormatBytes(static_cast<uint64_t>(config.retention_bytes)),
                     " a partition"));
  }
  return limits.empty() ? "no limit" : absl::StrJoin(limits, ", ");
}

std::string InSyncText(const PartitionState& partition) {
  std::string text = absl::StrJoin(partition.isr, ",");
  if (partition.eligible.empty()) return text;
  return absl::StrCat(
      text, " (eligible: ", absl::StrJoin(partition.eligible, ","), ")");
}

void Print(const Console& console, const std::string& name,
           const TopicState& topic) {
  const broker::TopicConfig& config = topic.config;
  PrintPairs(
      console,
      {{"topic", name},
       {"id", FormatZxid(topic.topic_id)},
       {"replicas", absl::StrCat(config.replication_factor, ", at least ",
                                 config.min_insync_replicas, " in sync")},
       {"retention", RetentionText(config)},
       {"segments", FormatBytes(static_cast<uint64_t>(config.segment_bytes))},
       {"batches", absl::StrCat("at most ", FormatBytes(static_cast<uint64_t>(
                                                config.max_batch_bytes)))}});
  console.out << "\n";
  Table table({"PARTITION", "LEADER", "LEADER EPOCH", "REPLICAS", "IN SYNC"});
  int32_t number = 0;
  for (const PartitionState& partition : topic.partitions) {
    table.Add({absl::StrCat(number++),
               partition.leader == broker::kNoBroker
                   ? "none"
                   : absl::StrCat(partition.leader),
               absl::StrCat(partition.leader_epoch),
               absl::StrJoin(partition.replicas, ","), InSyncText(partition)});
    if (partition.leader == broker::kNoBroker) {
      table.PaintLast(Colour::kRed);
    } else if (partition.isr.size() < partition.replicas.size()) {
      table.PaintLast(Colour::kYellow);
    }
  }
  table.Print(console);
}

absl::Status RunDescribe(Context& context, const std::string& name) {
  RETURN_IF_ERROR(CheckName(name));
  ASSIGN_OR_RETURN(const broker::MetadataView view, NewestView(context));
  ASSIGN_OR_RETURN(const TopicState topic, FindTopic(view, name));
  const Console& console = context.console();
  if (console.json) {
    console.Print(TopicJson(name, topic));
  } else {
    Print(console, name, topic);
  }
  return absl::OkStatus();
}

absl::Status RunDelete(Context& context, const std::string& name) {
  RETURN_IF_ERROR(CheckName(name));
  ASSIGN_OR_RETURN(const auto admin, BrokerAdmin(context));
  RETURN_IF_ERROR(WithProgress(context.console(), "waiting for the controller",
                               [&] { return admin->DeleteTopic(name); }));
  context.console().Print({{"topic", name}, {"done", "deleted"}},
                          absl::StrCat("deleted ", name));
  return absl::OkStatus();
}

void AddCreate(Verb& group, Context& context) {
  auto options = std::make_shared<CreateOptions>();
  Verb verb = AddBrokerCommand(group, context, "create", "create a topic");
  verb.Positional("NAME", &options->name,
                  "1 to 200 letters, digits, '.', '_' and '-'")
      .Option("--partitions",
              Number{&options->partitions, 1, broker::kMaxPartitionsOfTopic},
              "N", "number of partitions (default 1)")
      .Option("--replication-factor",
              Number{&options->replication_factor, 1, 100}, "N",
              "replicas per partition (default 3, or the number of known "
              "brokers if that is lower; it waits for those that are down)")
      .Option("--min-insync", Number{&options->min_insync, 1, 100}, "N",
              "replicas that must be in sync for acks=all (default 2, or the "
              "replication factor if that is lower)")
      .Option("--retention", &options->retention, "TIME",
              "how long records are kept (default: forever)")
      .Option("--retention-bytes", Number{&options->retention_bytes, 1}, "N",
              "bytes to keep per partition (default: no limit)")
      .Option("--segment-bytes",
              Number{&options->segment_bytes, broker::kMinSegmentBytes,
                     broker::kMaxSegmentBytes},
              "N", "size of each log segment file (default 64 MiB)")
      .Option("--max-batch-bytes",
              Number{&options->max_batch_bytes, broker::kMinBatchLimitBytes,
                     broker::kMaxBatchLimitBytes},
              "N", "size of the largest batch accepted (default 1 MiB)")
      .Example("quorate topic create orders --partitions 6")
      .Example(
          "quorate topic create audit --replication-factor 3 --min-insync 3 "
          "--retention 48h")
      .Does([options, &context] { return RunCreate(context, *options); });
}

}  // namespace

void AddTopicVerbs(CommandLine& line, Context& context) {
  Verb group = line.AddVerb("topic", "create, inspect and delete topics");
  AddCreate(group, context);
  AddBrokerCommand(group, context, "list", "list the topics")
      .Example("quorate topic list")
      .Example("quorate topic list --brokers localhost:9092 --json")
      .Does([&context] { return RunList(context); });
  AddNamedBrokerCommand(group, context, "topic", "describe",
                        "print a topic's settings and its partitions",
                        RunDescribe);
  AddReassignVerb(group, context);
  AddNamedBrokerCommand(
      group, context, "topic", "delete",
      "delete a topic and its records. Copies that a broker has set aside, as "
      "after a reassignment, stay for up to three days, whatever the "
      "retention; to erase them, delete the topic's folders in data/set-aside "
      "below each broker's --dir",
      RunDelete);
}

}  // namespace quorate::tools
