// dlq list, show, replay, drop

#include <algorithm>
#include <cstdint>
#include <limits>
#include <memory>
#include <ostream>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/time/time.h"
#include "broker/client/client_options.h"
#include "broker/client/dead_letter_queue.h"
#include "broker/client/producer.h"
#include "broker/dlq/replay.h"
#include "broker/record/record_batch.h"
#include "coord/client/error.h"
#include "coord/runtime/command_line.h"
#include "coord/runtime/json.h"
#include "tools/common/console.h"
#include "tools/common/failure.h"
#include "tools/common/interrupt.h"
#include "tools/common/table.h"
#include "tools/common/text.h"
#include "tools/quorate/context.h"
#include "tools/quorate/verbs/broker/broker_contact.h"
#include "tools/quorate/verbs/broker/client_verbs.h"
#include "tools/quorate/verbs/broker/letter_store.h"
#include "tools/quorate/verbs/broker/record_json.h"

namespace quorate::tools {
namespace {

constexpr int64_t kEndless = std::numeric_limits<int64_t>::max();

struct DlqOptions {
  std::string spool;
  std::string queue;
  LetterFilter filter;
  bool all = false;
  bool done = false;
  std::string id;
  std::string to_topic;
  absl::Duration delivery_timeout = absl::Seconds(30);
};

absl::StatusOr<std::unique_ptr<LetterStore>> Open(const Context& context,
                                                  const DlqOptions& options) {
  if (options.spool.empty() == options.queue.empty()) {
    return UsageError(
        "which letters? Give --spool FILE, or --queue TOPIC@HOST:PORT,...");
  }
  if (!options.spool.empty()) return OpenSpoolStore(options.spool);
  const absl::StatusOr<LetterQueue> queue =
      ParseLetterQueue(context, options.queue);
  if (!queue.ok()) return queue.status();
  return MakeTopicStore(queue->client, queue->topic);
}

std::string StateOf(const StoredLetter& stored) {
  if (!stored.done) return "waiting";
  if (!stored.spooled) return "done";
  return absl::StrCat("done, at ", stored.spooled->done_partition, "/",
                      stored.spooled->done_offset);
}

Json JsonOf(const StoredLetter& stored) {
  const broker::DeadLetter& letter = stored.letter;
  Json json = {{"id", stored.id},
               {"state", stored.done ? "done" : "waiting"},
               {"message_id", letter.message_id},
               {"topic", letter.topic},
               {"partition", letter.partition},
               {"cause", letter.cause},
               {"message", letter.message},
               {"attempts", letter.attempts},
               {"first", FormatTime(letter.first_ms)},
               {"last", FormatTime(letter.last_ms)},
               {"producer_id", letter.producer_id},
               {"producer_epoch", letter.producer_epoch},
               {"sequence", letter.sequence}};
  if (!letter.group.empty()) {
    json["group"] = letter.group;
    json["offset"] = letter.offset;
  }
  if (stored.spooled) {
    json["id"] = stored.spooled->id;
    json["puts"] = stored.spooled->puts;
    json["replays"] = stored.spooled->replays;
  }
  if (stored.spooled && stored.done) {
    json["done"] = FormatTime(stored.spooled->done_ms);
    json["done_partition"] = stored.spooled->done_partition;
    json["done_offset"] = stored.spooled->done_offset;
  }
  SetRecordJson(letter.record, json);
  return json;
}

absl::Status RunList(Context& context, const DlqOptions& options) {
  const auto store = Open(context, options);
  if (!store.ok()) return store.status();
  const Console& console = context.console();
  Table table({"ID", "STATE", "TOPIC", "KEY", "CAUSE", "ATTEMPTS", "FIRST",
               "LAST", "VALUE"});
  LetterFilter filter = options.filter;
  filter.done = options.all;
  const absl::Status listed =
      (*store)->List(filter, [&](const StoredLetter& stored) {
        if (console.json) {
          console.out << Dump(JsonOf(stored)) << "\n";
          return;
        }
        const broker::DeadLetter& letter = stored.letter;
        table.Add({stored.id, StateOf(stored), letter.topic,
                   Printable(letter.record.key.value_or(""), 30), letter.cause,
                   absl::StrCat(letter.attempts), FormatTime(letter.first_ms),
                   FormatTime(letter.last_ms),
                   Printable(letter.record.value, 50)});
      });
  if (!listed.ok()) return listed;
  if (!console.json) {
    const absl::StatusOr<LetterCounts> counts = (*store)->Count();
    if (!counts.ok()) return counts.status();
    table.Print(console);
    std::string remark =
        absl::StrCat(counts->waiting, " waiting, ", counts->done, " done");
    if (counts->bytes) {
      absl::StrAppend(&remark, ", ",
                      FormatBytes(static_cast<uint64_t>(*counts->bytes)),
                      " in all");
    }
    console.Remark(remark);
  }
  console.out << std::flush;
  return absl::OkStatus();
}

absl::Status RunShow(Context& context, const DlqOptions& options) {
  const auto store = Open(context, options);
  if (!store.ok()) return store.status();
  const absl::StatusOr<StoredLetter> stored = (*store)->Get(options.id);
  if (!stored.ok()) return stored.status();
  const Console& console = context.console();
  if (console.json) {
    console.out << Dump(JsonOf(*stored)) << std::endl;
    return absl::OkStatus();
  }
  const broker::DeadLetter& letter = stored->letter;
  std::vector<std::pair<std::string, std::string>> pairs = {
      {"id", stored->id},
      {"state", StateOf(*stored)},
      {"message id", letter.message_id},
      {"topic", letter.topic},
      {"partition",
       letter.partition < 0 ? "-" : absl::StrCat(letter.partition)},
      {"cause", letter.cause},
      {"message", Printable(letter.message)},
      {"attempts", absl::StrCat(letter.attempts)},
      {"first", FormatTime(letter.first_ms)},
      {"last", FormatTime(letter.last_ms)}};
  if (stored->spooled) {
    pairs.push_back(
        {"replays that failed", absl::StrCat(stored->spooled->replays)});
  }
  if (letter.sequence >= 0) {
    pairs.push_back({"sequence", absl::StrCat(letter.sequence, " of producer ",
                                              letter.producer_id, ", epoch ",
                                              letter.producer_epoch)});
  }
  if (!letter.group.empty()) {
    pairs.push_back({"given up by group", letter.group});
    pairs.push_back({"offset", absl::StrCat(letter.offset)});
  }
  if (letter.record.key.has_value()) {
    pairs.push_back({"key", Printable(*letter.record.key)});
  }
  for (const broker::RecordHeader& header : letter.record.headers) {
    pairs.push_back({absl::StrCat("header ", Printable(header.name)),
                     Printable(header.value)});
  }
  pairs.push_back({"value", Printable(letter.record.value)});
  PrintPairs(console, pairs);
  console.out << std::flush;
  return absl::OkStatus();
}

absl::StatusOr<std::unique_ptr<broker::Producer>> NewProducer(
    const Context& context, const DlqOptions& options,
    const std::vector<std::string>& brokers) {
  absl::StatusOr<broker::ClientOptions> client =
      BrokerClientOptions(context, brokers);
  if (!client.ok()) return client.status();
  broker::ProducerOptions producer;
  producer.client = *std::move(client);
  producer.limits.delivery_timeout_ms =
      absl::ToInt64Milliseconds(options.delivery_timeout);
  producer.limits.request_timeout_ms = std::min(
      producer.limits.request_timeout_ms, producer.limits.delivery_timeout_ms);
  return broker::Producer::Create(std::move(producer));
}

absl::Status RunReplay(Context& context, const DlqOptions& options,
                       const std::vector<std::string>& brokers) {
  const auto store = Open(context, options);
  if (!store.ok()) return store.status();
  const auto producer = NewProducer(context, options, brokers);
  if (!producer.ok()) return producer.status();
  const Interrupt interrupt;
  absl::StatusOr<broker::ReplayResult> result = broker::ReplayResult();
  {
    Progress progress(context.console(), "sending");
    broker::ReplayOptions replay = {.to_topic = options.to_topic};
    replay.should_stop = [&interrupt] { return interrupt.HasCome(); };
    replay.on_progress = [&progress](int64_t done, int64_t failed) {
      progress.Update(absl::StrCat(done, " sent, ", failed, " failed"));
    };
    result = (*store)->Replay(**producer, options.filter, replay);
  }
  if (!result.ok()) return result.status();
  const absl::StatusOr<LetterCounts> counts = (*store)->Count();
  if (!counts.ok()) return counts.status();
  const Console& console = context.console();
  if (console.json) {
    console.out << Dump({{"done", result->done},
                         {"failed", result->failed},
                         {"interrupted", result->stopped},
                         {"waiting", counts->waiting}})
                << std::endl;
  } else {
    console.out << result->done << " sent again, " << result->failed
                << " failed" << (result->stopped ? ", interrupted" : "") << "; "
                << counts->waiting << " wait\n"
                << std::flush;
  }
  if (result->failed == 0) return absl::OkStatus();
  client::ErrorInfo info;
  info.kind = "NotDelivered";
  return client::MakeError(
      absl::StatusCode::kAborted,
      absl::StrCat(result->failed,
                   " letters could not be delivered, and wait "
                   "on; the first: ",
                   KindOf(result->first_failure), ": ",
                   std::string(result->first_failure.message())),
      info);
}

absl::Status RunDrop(Context& context, const DlqOptions& options) {
  if (!options.id.empty() + options.all + options.done != 1) {
    return UsageError(
        "what to drop? Give an ID, or --done for those that were replayed, or "
        "--all for those that wait, too");
  }
  const auto store = Open(context, options);
  if (!store.ok()) return store.status();
  int64_t dropped = 1;
  if (!options.id.empty()) {
    const absl::Status status = (*store)->DropOne(options.id);
    if (!status.ok()) return status;
  } else {
    const absl::StatusOr<int64_t> count =
        (*store)->Drop(options.filter, options.all);
    if (!count.ok()) return count.status();
    dropped = *count;
  }
  const Console& console = context.console();
  if (console.json) {
    console.out << Dump({{"dropped", dropped}}) << std::endl;
  } else {
    console.out << "dropped " << dropped << "\n" << std::flush;
  }
  return absl::OkStatus();
}

void AddStore(Verb& verb, DlqOptions& options) {
  verb.Option("--spool", &options.spool, "FILE", "the letters of this file");
  verb.Option("--queue", &options.queue, "TOPIC@HOST:PORT,...",
              "the letters of this topic, of the cluster of these brokers");
}

void AddFilter(Verb& verb, DlqOptions& options) {
  verb.Option("--topic", &options.filter.topic, "TOPIC", "only of this topic");
  verb.Option("--group", &options.filter.group, "G",
              "only those that this group could not process");
}

}  // namespace

void AddDlqVerbs(CommandLine& line, Context& context) {
  auto options = std::make_shared<DlqOptions>();
  Verb dlq = line.AddVerb("dlq",
                          "messages that could not be delivered: dead letters, "
                          "in a file or a topic");
  Verb list = dlq.AddVerb("list", "the letters that wait");
  AddStore(list, *options);
  AddFilter(list, *options);
  list.Flag("--all", &options->all, "also those that were replayed")
      .Option("--limit", Number{&options->filter.limit, 1, kEndless}, "N",
              "at most so many")
      .Example("quorate dlq list --spool orders.spool")
      .Example("quorate dlq list --queue dead@10.0.1.1:7500 --all")
      .Does([options, &context] { return RunList(context, *options); });

  Verb show = dlq.AddVerb("show", "all of one letter");
  show.Positional("ID", &options->id, "as list shows it");
  AddStore(show, *options);
  show.Example("quorate dlq show 17 --spool orders.spool")
      .Does([options, &context] { return RunShow(context, *options); });

  Verb replay = dlq.AddVerb(
      "replay",
      "send the letters that wait again; each is marked once acknowledged, so "
      "it can be cut short and run again");
  AddStore(replay, *options);
  AddFilter(replay, *options);
  replay.Option("--limit", Number{&options->filter.limit, 1, kEndless}, "N",
                "at most so many");
  replay.Option("--to", &options->to_topic, "TOPIC",
                "to this topic; else each to its own");
  replay.Option("--delivery-timeout", &options->delivery_timeout, "TIME",
                "how long each is tried (default 30s)");
  const BrokerLists brokers = AddBrokersOption(replay);
  replay.Example("quorate dlq replay --spool orders.spool")
      .Example("quorate dlq replay --queue dead@10.0.1.1:7500 --limit 100")
      .Does([options, brokers, &context] {
        return RunReplay(context, *options, *brokers);
      });

  Verb drop = dlq.AddVerb("drop", "remove letters for good");
  drop.OptionalPositional("ID", &options->id, "as list shows it");
  AddStore(drop, *options);
  AddFilter(drop, *options);
  drop.Flag("--done", &options->done, "those that were replayed")
      .Flag("--all", &options->all, "all, those that wait too")
      .Example("quorate dlq drop --done --spool orders.spool")
      .Example("quorate dlq drop 0/17 --queue dead@10.0.1.1:7500")
      .Does([options, &context] { return RunDrop(context, *options); });
}

}  // namespace quorate::tools
