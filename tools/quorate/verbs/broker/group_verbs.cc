// group list, describe, reset, delete

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <ostream>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "broker/client/admin.h"
#include "broker/client/offset_at.h"
#include "broker/client/topic_partition.h"
#include "broker/error/broker_error.h"
#include "broker/image/cluster_image.h"
#include "broker/image/rules.h"
#include "coord/runtime/command_line.h"
#include "coord/runtime/json.h"
#include "tools/common/console.h"
#include "tools/common/failure.h"
#include "tools/common/table.h"
#include "tools/common/text.h"
#include "tools/quorate/context.h"
#include "tools/quorate/verbs/broker/broker_contact.h"
#include "tools/quorate/verbs/verbs.h"

namespace quorate::tools {
namespace {

using broker::TopicPartition;

// One partition that is read or was committed.
struct Progressed {
  std::string member = {};                // empty: nobody reads it
  std::optional<int64_t> committed = {};  // the next one to be read
  // Of the log, if they are known: its first offset, and its high watermark.
  std::optional<int64_t> start = {};
  std::optional<int64_t> end = {};

  // How many there are to be read. Retention may have passed what is committed.
  std::optional<int64_t> lag() const {
    if (!start || !end) return std::nullopt;
    return std::max<int64_t>(0, *end - std::max(*start, committed.value_or(0)));
  }
};

std::string Text(const std::optional<int64_t>& number) {
  return number ? absl::StrCat(*number) : "";
}

// Groups' names are made as topics' are.
absl::Status CheckName(const std::string& name) {
  if (broker::CheckTopicName(name).ok()) return absl::OkStatus();
  return UsageError(absl::StrCat(
      "a group's name is 1 to 200 of letters, digits, '.', '_' and '-'; found "
      "\"",
      Printable(name, 100), "\""));
}

absl::Status RunList(Context& context, const std::vector<std::string>& lists) {
  const absl::StatusOr<std::unique_ptr<broker::Admin>> admin =
      BrokerAdmin(context, lists);
  if (!admin.ok()) return admin.status();
  const absl::StatusOr<std::vector<std::string>> groups = [&] {
    const Progress progress(context.console(), "waiting for the controller");
    return (*admin)->ListGroups();
  }();
  if (!groups.ok()) return groups.status();
  const Console& console = context.console();
  for (const std::string& group : *groups) {
    console.out << (console.json ? Dump({{"group", group}}) : group) << "\n";
  }
  console.out << std::flush;
  return absl::OkStatus();
}

// Asks the leaders. Of those that do not answer it is not known; each is waited
// for once.
void FindBounds(broker::Admin& admin, const broker::ClusterImage& image,
                std::map<TopicPartition, Progressed>& progress) {
  std::set<broker::BrokerId> silent = {broker::kNoBroker};
  for (auto& [where, entry] : progress) {
    const broker::PartitionState* state =
        image.Find(where.topic, where.partition);
    if (state == nullptr || silent.count(state->leader) != 0) continue;
    const absl::StatusOr<int64_t> start =
        admin.ListOffset(where, broker::OffsetAt::kEarliest);
    const absl::StatusOr<int64_t> end =
        start.ok() ? admin.ListOffset(where, broker::OffsetAt::kLatest) : start;
    if (!end.ok()) {
      silent.insert(state->leader);
      continue;
    }
    entry.start = *start;
    entry.end = *end;
  }
}

absl::StatusOr<std::map<TopicPartition, Progressed>> ProgressOf(
    broker::Admin& admin, const broker::GroupView& group) {
  std::map<TopicPartition, Progressed> progress;
  for (const broker::GroupMemberView& member : group.members) {
    for (const TopicPartition& partition : member.partitions) {
      progress[partition].member = member.member_id;
    }
  }
  for (const auto& [partition, offset] : group.offsets) {
    progress[partition].committed = offset;
  }
  const absl::StatusOr<broker::MetadataView> view = admin.Metadata();
  if (!view.ok()) return view.status();
  // Where nothing is committed there is all to be read.
  std::set<std::string> topics;
  for (const auto& [where, entry] : progress) topics.insert(where.topic);
  for (const std::string& topic : topics) {
    const auto found = view->image.topics.find(topic);
    if (found == view->image.topics.end()) continue;
    const auto count = static_cast<int32_t>(found->second.partitions.size());
    for (int32_t p = 0; p < count; ++p) progress[{topic, p}];
  }
  FindBounds(admin, view->image, progress);
  return progress;
}

void PrintJson(const Console& console, const std::string& name,
               const broker::GroupView& group,
               const std::map<TopicPartition, Progressed>& progress) {
  Json json = {{"group", name},
               {"state", group.state},
               {"generation", group.generation},
               {"members", Json::array()},
               {"partitions", Json::array()}};
  for (const broker::GroupMemberView& member : group.members) {
    json["members"].push_back({{"member", member.member_id},
                               {"client", member.client_id},
                               {"partitions", member.partitions.size()}});
  }
  for (const auto& [partition, entry] : progress) {
    Json item = {{"topic", partition.topic},
                 {"partition", partition.partition}};
    if (!entry.member.empty()) item["member"] = entry.member;
    if (entry.committed) item["committed"] = *entry.committed;
    if (entry.start) item["start"] = *entry.start;
    if (entry.end) item["end"] = *entry.end;
    if (entry.lag()) item["lag"] = *entry.lag();
    json["partitions"].push_back(std::move(item));
  }
  console.out << Dump(json) << std::endl;
}

void PrintText(const Console& console, const std::string& name,
               const broker::GroupView& group,
               const std::map<TopicPartition, Progressed>& progress) {
  PrintPairs(console, {{"group", name},
                       {"state", group.state},
                       {"generation", absl::StrCat(group.generation)}});
  if (!group.members.empty()) {
    console.out << "\n";
    Table members({"MEMBER", "CLIENT", "PARTITIONS"});
    for (const broker::GroupMemberView& member : group.members) {
      members.Add({Printable(member.member_id), Printable(member.client_id),
                   absl::StrCat(member.partitions.size())});
    }
    members.Print(console);
  }
  if (!progress.empty()) {
    console.out << "\n";
    Table table(
        {"TOPIC", "PARTITION", "COMMITTED", "START", "END", "LAG", "MEMBER"});
    for (const auto& [partition, entry] : progress) {
      table.Add({partition.topic, absl::StrCat(partition.partition),
                 Text(entry.committed), Text(entry.start), Text(entry.end),
                 Text(entry.lag()), Printable(entry.member)});
    }
    table.Print(console);
  }
  console.out << std::flush;
}

absl::Status RunDescribe(Context& context, const std::string& name,
                         const std::vector<std::string>& lists) {
  const absl::Status valid = CheckName(name);
  if (!valid.ok()) return valid;
  const absl::StatusOr<std::unique_ptr<broker::Admin>> admin =
      BrokerAdmin(context, lists);
  if (!admin.ok()) return admin.status();
  absl::StatusOr<broker::GroupView> group = broker::GroupView();
  absl::StatusOr<std::map<TopicPartition, Progressed>> progress =
      std::map<TopicPartition, Progressed>();
  {
    const Progress waiting(context.console(), "waiting for the controller");
    group = (*admin)->DescribeGroup(name);
    if (!group.ok()) return group.status();
    progress = ProgressOf(**admin, *group);
    if (!progress.ok()) return progress.status();
  }
  const Console& console = context.console();
  if (console.json) {
    PrintJson(console, name, *group, *progress);
  } else {
    PrintText(console, name, *group, *progress);
  }
  return absl::OkStatus();
}

struct ResetOptions {
  std::string group;
  std::string topic;
  std::string to;
  std::optional<int64_t> offset;  // if `to` is a number
  std::optional<int64_t> partition;
};

// Where it is in a partition.
absl::StatusOr<int64_t> OffsetFor(broker::Admin& admin,
                                  const TopicPartition& where,
                                  const ResetOptions& options) {
  const absl::StatusOr<int64_t> start =
      admin.ListOffset(where, broker::OffsetAt::kEarliest);
  if (!start.ok() || options.to == "earliest") return start;
  const absl::StatusOr<int64_t> end =
      admin.ListOffset(where, broker::OffsetAt::kLatest);
  if (!end.ok() || !options.offset) return end;
  if (*options.offset < *start || *options.offset > *end) {
    return UsageError(absl::StrCat(ToString(where), " begins at ", *start,
                                   " and ends at ", *end, "; ", *options.offset,
                                   " is not between them"));
  }
  return *options.offset;
}

absl::StatusOr<broker::TopicState> FindTopic(broker::Admin& admin,
                                             const std::string& name) {
  const absl::StatusOr<broker::MetadataView> view = admin.Metadata();
  if (!view.ok()) return view.status();
  const auto topic = view->image.topics.find(name);
  if (topic != view->image.topics.end()) return topic->second;
  return broker::BrokerError(broker::ErrorKind::kNoTopic,
                             absl::StrCat("there is no topic ", name));
}

absl::StatusOr<std::map<TopicPartition, int64_t>> OffsetsFor(
    broker::Admin& admin, const broker::TopicState& topic,
    const ResetOptions& options) {
  const auto count = static_cast<int32_t>(topic.partitions.size());
  if (options.partition.value_or(0) >= count) {
    return UsageError(absl::StrCat("topic ", options.topic, " has ", count,
                                   " partitions, from 0 on; there is no ",
                                   *options.partition));
  }
  std::map<TopicPartition, int64_t> offsets;
  for (int32_t p = 0; p < count; ++p) {
    if (options.partition.value_or(p) != p) continue;
    const TopicPartition where = {options.topic, p};
    const absl::StatusOr<int64_t> offset = OffsetFor(admin, where, options);
    if (!offset.ok()) return PartitionError(offset.status(), options.topic);
    offsets[where] = *offset;
  }
  return offsets;
}

absl::Status RunReset(Context& context, ResetOptions options,
                      const std::vector<std::string>& lists) {
  const absl::Status valid = CheckName(options.group);
  if (!valid.ok()) return valid;
  if (int64_t offset = 0; absl::SimpleAtoi(options.to, &offset)) {
    options.offset = offset;
  } else if (options.to != "earliest" && options.to != "latest") {
    return UsageError(absl::StrCat(
        "where to? Give --to earliest, latest or an offset; found \"",
        Printable(options.to), "\""));
  }
  const absl::StatusOr<std::unique_ptr<broker::Admin>> admin =
      BrokerAdmin(context, lists);
  if (!admin.ok()) return admin.status();
  absl::StatusOr<std::map<TopicPartition, int64_t>> offsets =
      std::map<TopicPartition, int64_t>();
  {
    const Progress waiting(context.console(), "waiting for the brokers");
    const absl::StatusOr<broker::TopicState> topic =
        FindTopic(**admin, options.topic);
    if (!topic.ok()) return topic.status();
    offsets = OffsetsFor(**admin, *topic, options);
    if (!offsets.ok()) return offsets.status();
    const absl::Status committed = (*admin)->CommitOffsets(
        options.group, *offsets, {{options.topic, topic->topic_id}},
        /*rewind=*/true);
    if (!committed.ok()) return committed;
  }
  const Console& console = context.console();
  for (const auto& [where, offset] : *offsets) {
    if (console.json) {
      console.out << Dump({{"group", options.group},
                           {"topic", where.topic},
                           {"partition", where.partition},
                           {"committed", offset}})
                  << "\n";
    } else {
      console.out << options.group << " goes on in " << ToString(where)
                  << " at " << offset << "\n";
    }
  }
  console.out << std::flush;
  return absl::OkStatus();
}

void AddReset(Verb& group, Context& context) {
  auto options = std::make_shared<ResetOptions>();
  Verb verb = group.AddVerb(
      "reset", "set where a group without members goes on in a topic");
  const BrokerLists lists = AddBrokersOption(verb);
  verb.Positional("GROUP", &options->group, "the group")
      .Positional("TOPIC", &options->topic, "the topic")
      .Option("--to", &options->to, "WHERE", "earliest, latest or an offset")
      .Option("--partition", Number{&options->partition, 0, 999}, "N",
              "only this one")
      .Example("quorate group reset billing orders --to earliest")
      .Example("quorate group reset billing orders --partition 2 --to 1700")
      .Does([options, lists, &context] {
        return RunReset(context, *options, *lists);
      });
}

absl::Status RunDelete(Context& context, const std::string& name,
                       const std::vector<std::string>& lists) {
  const absl::Status valid = CheckName(name);
  if (!valid.ok()) return valid;
  const absl::StatusOr<std::unique_ptr<broker::Admin>> admin =
      BrokerAdmin(context, lists);
  if (!admin.ok()) return admin.status();
  const absl::Status status = [&] {
    const Progress progress(context.console(), "waiting for the controller");
    return (*admin)->DeleteGroup(name);
  }();
  if (!status.ok()) return status;
  const Console& console = context.console();
  if (console.json) {
    console.out << Dump({{"group", name}, {"done", "deleted"}}) << std::endl;
  } else {
    console.out << "deleted " << name << std::endl;
  }
  return absl::OkStatus();
}

// A verb with the name of a group alone.
void AddNamed(Verb& group, Context& context, const std::string& name,
              const std::string& help,
              absl::Status (*run)(Context&, const std::string&,
                                  const std::vector<std::string>&)) {
  auto id = std::make_shared<std::string>();
  Verb verb = group.AddVerb(name, help);
  const BrokerLists lists = AddBrokersOption(verb);
  verb.Positional("NAME", id.get(), "the group")
      .Example(absl::StrCat("quorate group ", name, " billing"))
      .Does([id, lists, run, &context] { return run(context, *id, *lists); });
}

}  // namespace

void AddGroupVerbs(CommandLine& line, Context& context) {
  Verb group = line.AddVerb("group", "groups of consumers");
  Verb list = group.AddVerb("list", "print the groups");
  const BrokerLists lists = AddBrokersOption(list);
  list.Example("quorate group list").Does([lists, &context] {
    return RunList(context, *lists);
  });
  AddNamed(group, context, "describe",
           "print a group's members, and how far it has come", RunDescribe);
  AddReset(group, context);
  AddNamed(group, context, "delete",
           "delete a group without members, with its offsets", RunDelete);
}

}  // namespace quorate::tools
