// dlq list, show, replay, drop

#include <algorithm>
#include <cstdint>
#include <limits>
#include <memory>
#include <optional>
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
#include "broker/error/broker_error.h"
#include "broker/record/record_batch.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/command_line.h"
#include "coord/runtime/json.h"
#include "tools/common/console.h"
#include "tools/common/failure.h"
#include "tools/common/interrupt.h"
#include "tools/common/table.h"
#include "tools/common/text.h"
#include "tools/quorate/context.h"
#include "tools/quorate/verbs/broker/broker_contact.h"
#include "tools/quorate/verbs/broker/letter_store.h"
#include "tools/quorate/verbs/broker/record_json.h"
#include "tools/quorate/verbs/broker/signal_timer.h"
#include "tools/quorate/verbs/verbs.h"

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
        "pass exactly one of --spool FILE and --queue TOPIC@HOST:PORT,...");
  }
  if (!options.spool.empty()) return OpenSpoolStore(options.spool);
  ASSIGN_OR_RETURN(const LetterQueue queue,
                   ParseLetterQueue(context, options.queue));
  return MakeTopicStore(context.console(), queue.client, queue.topic);
}

// For commands that send nothing. A queue with its own addresses ignores the
// pin file, so no error of theirs may blame that file.
absl::StatusOr<std::unique_ptr<LetterStore>> OpenStoreOnly(
    Context& context, const DlqOptions& options) {
  if (options.queue.find('@') != std::string::npos) {
    context.options().pin_file.clear();
    context.ForgetDestination();
  }
  return Open(context, options);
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
  ASSIGN_OR_RETURN(const auto store, OpenStoreOnly(context, options));
  const Console& console = context.console();
  Table table({"ID", "STATE", "TOPIC", "KEY", "CAUSE", "ATTEMPTS", "FIRST",
               "LAST", "VALUE"});
  LetterFilter filter = options.filter;
  filter.done = options.all;
  const absl::Status listed =
      store->List(filter, [&](const StoredLetter& stored) {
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
    ASSIGN_OR_RETURN(const LetterCounts counts, store->Count());
    table.Print(console);
    std::string remark =
        absl::StrCat(counts.waiting, " waiting, ", counts.done, " done");
    if (counts.bytes) {
      absl::StrAppend(&remark, ", ",
                      FormatBytes(static_cast<uint64_t>(*counts.bytes)),
                      " in all");
    }
    console.Remark(remark);
  }
  console.out << std::flush;
  return absl::OkStatus();
}

absl::Status RunShow(Context& context, const DlqOptions& options) {
  ASSIGN_OR_RETURN(const auto store, OpenStoreOnly(context, options));
  ASSIGN_OR_RETURN(const StoredLetter stored, store->Get(options.id));
  const Console& console = context.console();
  if (console.json) {
    console.Print(JsonOf(stored));
    return absl::OkStatus();
  }
  const broker::DeadLetter& letter = stored.letter;
  std::vector<std::pair<std::string, std::string>> pairs = {
      {"id", stored.id},
      {"state", StateOf(stored)},
      {"message id", letter.message_id},
      {"topic", letter.topic},
      {"partition",
       letter.partition < 0 ? "-" : absl::StrCat(letter.partition)},
      {"cause", letter.cause},
      {"message", Printable(letter.message)},
      {"attempts", absl::StrCat(letter.attempts)},
      {"first", FormatTime(letter.first_ms)},
      {"last", FormatTime(letter.last_ms)}};
  if (stored.spooled) {
    pairs.push_back(
        {"replays that failed", absl::StrCat(stored.spooled->replays)});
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
  return absl::OkStatus();
}

// Success means that no dead letter is left of those that were asked for.
absl::Status ReplayVerdict(const broker::ReplayResult& result,
                           const LetterFilter& filter, int64_t waiting) {
  const std::string left = absl::StrCat(
      waiting, waiting == 1 ? " dead letter is" : " dead letters are",
      " still waiting; run the command again");
  if (result.stopped && waiting > 0) {
    return KindError(absl::StatusCode::kAborted, "Interrupted", left);
  }
  if (result.failed > 0) {
    return KindError(
        absl::StatusCode::kAborted, "NotDelivered",
        absl::StrCat(
            result.failed,
            result.failed == 1 ? " dead letter" : " dead letters",
            " could not be delivered and will keep waiting; the first error: ",
            KindOf(result.first_failure), ": ",
            result.first_failure.message()));
  }
  const bool wants_all = filter.topic.empty() && filter.group.empty() &&
                         !filter.spool_id && result.done < filter.limit;
  if (waiting == 0 || !wants_all) return absl::OkStatus();
  return KindError(
      absl::StatusCode::kAborted, "NotDelivered",
      absl::StrCat(
          left,
          ". More arrived during this replay, or another replay is running"));
}

absl::StatusOr<LetterFilter> ReplayFilter(const Console& console,
                                          LetterStore& store,
                                          const DlqOptions& options) {
  if (options.id.empty()) return options.filter;
  if (options.spool.empty()) {
    return UsageError(
        "dead letters in a topic are replayed in order: omit the ID, and pass "
        "--limit 1 to send only the next one");
  }
  if (!options.filter.topic.empty() || !options.filter.group.empty())
    return UsageError(
        "an ID selects one dead letter: omit --topic and --group");
  ASSIGN_OR_RETURN(const StoredLetter stored, store.Get(options.id));
  if (stored.done)
    console.Warn("dead letter " + stored.id + " has been replayed already");
  return LetterFilter{.spool_id = stored.spooled->id};
}

absl::Status RunReplay(Context& context, const DlqOptions& options) {
  ASSIGN_OR_RETURN(const auto store, Open(context, options));
  ASSIGN_OR_RETURN(const LetterFilter filter,
                   ReplayFilter(context.console(), *store, options));
  ASSIGN_OR_RETURN(broker::ClientOptions client,
                   BrokerClientOptions(context, context.options().brokers));
  ASSIGN_OR_RETURN(const auto producer,
                   broker::Producer::Create(NewProducerOptions(
                       std::move(client), options.delivery_timeout)));
  const Interrupt interrupt;
  const SignalTimer stop_sending(interrupt, kSendAfterSignal,
                                 [&] { producer->Close(0).IgnoreError(); });
  absl::StatusOr<broker::ReplayResult> result = broker::ReplayResult();
  {
    Progress progress(context.console(), "sending");
    broker::ReplayOptions replay = {.to_topic = options.to_topic};
    replay.should_stop = [&interrupt] { return interrupt.HasCome(); };
    replay.on_progress = [&progress](int64_t done, int64_t failed) {
      progress.Update(absl::StrCat(done, " sent, ", failed, " failed"));
    };
    replay.on_first_failure = [&](const absl::Status& cause) {
      context.console().Warn(absl::StrCat(
          "a dead letter was not delivered, and will keep waiting: ",
          KindOf(cause), ": ", context.NamePinFile(cause).message()));
    };
    result = store->Replay(*producer, filter, replay);
  }
  if (!result.ok()) return result.status();
  ASSIGN_OR_RETURN(const LetterCounts counts, store->Count());
  result->first_failure = context.NamePinFile(result->first_failure);
  result->stopped =
      result->stopped || (interrupt.HasCome() && result->failed > 0);
  context.console().Print(
      {{"done", result->done},
       {"failed", result->failed},
       {"interrupted", result->stopped},
       {"waiting", counts.waiting}},
      absl::StrCat(result->done, " sent again, ", result->failed, " failed",
                   (result->stopped ? ", interrupted" : ""), "; ",
                   counts.waiting, " waiting"));
  absl::Status verdict = ReplayVerdict(*result, filter, counts.waiting);
  if (options.to_topic.empty() &&
      broker::Is(result->first_failure, broker::ErrorKind::kBadRequest)) {
    return WithHint(verdict,
                    "if the topic lacks a dead letter's partition, pass --to "
                    "TOPIC, which chooses the partitions again. That sends all "
                    "replayed dead letters to this one topic, so filter a "
                    "spool with --topic TOPIC");
  }
  return verdict;
}

absl::Status RunDrop(Context& context, const DlqOptions& options) {
  if (!options.id.empty() + options.all + options.done != 1) {
    return UsageError(
        "pass exactly one of an ID, --done (replayed dead letters) and --all "
        "(including waiting ones)");
  }
  ASSIGN_OR_RETURN(const auto store, OpenStoreOnly(context, options));
  int64_t dropped = 1;
  if (!options.id.empty()) {
    RETURN_IF_ERROR(store->DropOne(options.id));
  } else {
    ASSIGN_OR_RETURN(const int64_t count,
                     store->Drop(options.filter, options.all));
    dropped = count;
  }
  context.console().Print({{"dropped", dropped}},
                          absl::StrCat("dropped ", dropped));
  return absl::OkStatus();
}

void AddStore(Verb& verb, DlqOptions& options) {
  verb.Option("--spool,--dlq", &options.spool, "FILE",
              "use the dead letters in this spool file");
  verb.Option(
      "--queue", &options.queue, "TOPIC@HOST:PORT,...",
      "use the dead letters in this topic, on the cluster of these brokers");
}

void AddFilter(Verb& verb, DlqOptions& options) {
  verb.Option("--topic", &options.filter.topic, "TOPIC",
              "only dead letters addressed to this topic");
  verb.Option("--group", &options.filter.group, "G",
              "only dead letters that this group could not process");
}

}  // namespace

void AddDlqVerbs(CommandLine& line, Context& context) {
  auto options = std::make_shared<DlqOptions>();
  Verb dlq = line.AddVerb("dlq",
                          "manage dead letters: undeliverable messages stored "
                          "in a file or a topic");
  Verb list =
      AddBrokerCommand(dlq, context, "list",
                       "list the dead letters that are waiting to be replayed");
  AddStore(list, *options);
  AddFilter(list, *options);
  list.Flag("--all", &options->all, "also list replayed dead letters")
      .Option("--limit", Number{&options->filter.limit, 1, kEndless}, "N",
              "at most N dead letters")
      .Example("quorate dlq list --spool orders.spool")
      .Example("quorate dlq list --queue dead@10.0.1.1:7500 --all")
      .Does([options, &context] { return RunList(context, *options); });

  Verb show =
      AddBrokerCommand(dlq, context, "show", "print one dead letter in full");
  show.Positional("ID", &options->id, "the id shown by dlq list");
  AddStore(show, *options);
  show.Example("quorate dlq show 17 --spool orders.spool")
      .Does([options, &context] { return RunShow(context, *options); });

  Verb replay = AddBrokerCommand(
      dlq, context, "replay",
      "resend the waiting dead letters. Each is marked as done once "
      "acknowledged, so the command can be interrupted and run again. It exits "
      "with 0 only if none of them is left");
  replay.OptionalPositional("ID", &options->id,
                            "send only this dead letter of a spool, by the id "
                            "that dlq list shows");
  AddStore(replay, *options);
  AddFilter(replay, *options);
  replay.Option("--limit", Number{&options->filter.limit, 1, kEndless}, "N",
                "at most N dead letters");
  replay.Option("--to", &options->to_topic, "TOPIC",
                "send to this topic (default: each message's original topic)");
  replay.Option("--delivery-timeout", &options->delivery_timeout, "TIME",
                "how long to retry each message (default 30s)");
  replay.Example("quorate dlq replay --spool orders.spool")
      .Example("quorate dlq replay --queue dead@10.0.1.1:7500 --limit 100")
      .Does([options, &context] { return RunReplay(context, *options); });

  Verb drop =
      AddBrokerCommand(dlq, context, "drop", "delete dead letters permanently");
  drop.OptionalPositional("ID", &options->id, "the id shown by dlq list");
  AddStore(drop, *options);
  AddFilter(drop, *options);
  drop.Flag("--done", &options->done, "delete the replayed dead letters")
      .Flag("--all", &options->all,
            "delete all dead letters, including waiting ones")
      .Example("quorate dlq drop --done --spool orders.spool")
      .Example("quorate dlq drop 0/17 --queue dead@10.0.1.1:7500")
      .Does([options, &context] { return RunDrop(context, *options); });
}

}  // namespace quorate::tools
