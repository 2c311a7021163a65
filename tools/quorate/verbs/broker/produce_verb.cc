// produce

#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <ostream>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/string_view.h"
#include "absl/time/time.h"
#include "broker/client/client_options.h"
#include "broker/client/delivery.h"
#include "broker/client/message_id.h"
#include "broker/client/producer.h"
#include "broker/client/producer_core.h"
#include "broker/dlq/spool.h"
#include "broker/dlq/topic_dlq.h"
#include "broker/record/record_batch.h"
#include "coord/base/checksum.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/command_line.h"
#include "coord/runtime/executor.h"
#include "coord/runtime/json.h"
#include "tools/common/atomic_file.h"
#include "tools/common/console.h"
#include "tools/common/failure.h"
#include "tools/common/interrupt.h"
#include "tools/common/table.h"
#include "tools/common/text.h"
#include "tools/common/words.h"
#include "tools/quorate/context.h"
#include "tools/quorate/verbs/broker/broker_contact.h"
#include "tools/quorate/verbs/broker/failed_lines.h"
#include "tools/quorate/verbs/broker/line_format.h"
#include "tools/quorate/verbs/broker/line_source.h"
#include "tools/quorate/verbs/broker/queue_topic.h"
#include "tools/quorate/verbs/broker/signal_timer.h"
#include "tools/quorate/verbs/verbs.h"

namespace quorate::tools {
namespace {

constexpr int64_t kMaxBatchBytes = 8 << 20;
// Those that are closed before their messages have ended wait for so long more.
constexpr int64_t kCloseSlackMs = 10'000;
// How long failed lines are collected before they are named.
constexpr int64_t kNameFailuresMs = 2'000;
// A dead letter queue can store so many lines soon after a signal.
constexpr size_t kMaxUnsettledLines = 20'000;
// The producer's buffer has space for this and the longest line, so Send()
// never blocks.
constexpr size_t kMaxUnsettledBytes = 32 << 20;
constexpr int64_t kCapacityPollMs = 5;
constexpr size_t kIdPrefixBytes = 36;  // enough for a UUID
constexpr int64_t kTypicalLineBytes = 256;

struct ProduceOptions {
  std::string topic;
  std::string file;
  std::string key_separator;
  std::string id;
  std::optional<int64_t> partition;
  std::string dlq;
  std::string dlq_topic;
  absl::Duration delivery_timeout = absl::Seconds(30);
  int64_t linger_ms = 5;
  int64_t batch_bytes = 256 << 10;
  bool unsafe_no_pin = false;
};

// What has become of the messages.
class Tally {
 public:
  // Until EndOfInput(), it names failed lines on the console as they occur.
  explicit Tally(const Context& context)
      : context_(context), console_(context.console()) {
    NameFailuresSoon();
  }

  void EndOfInput() { timer_.Stop(); }
  // Names the failed lines that have not been named yet.
  void NameFailures() {
    const std::lock_guard<std::mutex> lock(mutex_);
    std::exchange(unnamed_lines_, {}).Remark(console_);
  }

  void OnDelivery(int64_t line, const broker::Delivery& delivery) {
    const std::lock_guard<std::mutex> lock(mutex_);
    if (delivery.outcome == broker::DeliveryOutcome::kFailed) {
      Fail(line, delivery.cause);
    } else if (delivery.outcome == broker::DeliveryOutcome::kDeadLettered) {
      const std::string kind = KindOf(delivery.cause);
      // A replay would fail in the same way until the user acts.
      if (++dead_causes_[kind] == 1 && kind == "WrongEnsemble") {
        console_.Warn(context_.NamePinFile(delivery.cause).message());
      }
    }
  }
  void OnRefused(int64_t line, const absl::Status& why) {
    const std::lock_guard<std::mutex> lock(mutex_);
    Fail(line, why);
    ++refused_;
  }

  int64_t refused() const {
    const std::lock_guard<std::mutex> lock(mutex_);
    return refused_;
  }
  std::map<std::string, int64_t> dead_causes() const {
    const std::lock_guard<std::mutex> lock(mutex_);
    return dead_causes_;
  }
  std::map<std::string, int64_t> failed_causes() const {
    const std::lock_guard<std::mutex> lock(mutex_);
    return failed_causes_;
  }
  FailedLines failed_lines() const {
    const std::lock_guard<std::mutex> lock(mutex_);
    return failed_lines_;
  }
  absl::Status first_failure() const {
    const std::lock_guard<std::mutex> lock(mutex_);
    return first_failure_;
  }

 private:
  void NameFailuresSoon() {
    timer_.After(kNameFailuresMs, [this] {
      NameFailures();
      NameFailuresSoon();
    });
  }
  void Fail(int64_t line, const absl::Status& cause) {
    const absl::Status why = context_.NamePinFile(cause);
    if (!console_.json) unnamed_lines_.Add(line, why);
    failed_lines_.Add(line, why);
    ++failed_causes_[KindOf(why)];
    if (first_failure_.ok()) first_failure_ = why;
  }

  const Context& context_;
  const Console& console_;
  mutable std::mutex mutex_;
  int64_t refused_ = 0;
  std::map<std::string, int64_t> dead_causes_;
  std::map<std::string, int64_t> failed_causes_;
  absl::Status first_failure_;
  FailedLines failed_lines_;
  FailedLines unnamed_lines_;
  Executor timer_{1};
};

// One job may send several inputs with the same `text`, so the content counts
// too. The text is cut, or an id would grow with each stage of a pipeline.
std::string IdOfLine(absl::string_view text, int64_t line,
                     const broker::Record& record) {
  uint64_t hash = storage::Checksum(text, 0);
  if (record.key) hash = storage::Checksum(*record.key, hash);
  hash = storage::Checksum(record.value, hash);
  size_t kept = kIdPrefixBytes;
  // The cut must not split a character of UTF-8.
  while (kept > 0 && kept < text.size() && (text[kept] & 0xC0) == 0x80) --kept;
  return absl::StrCat(text.substr(0, kept), "-", line, "-",
                      absl::Hex(hash, absl::kZeroPad16));
}

broker::Message MessageOf(const ProduceOptions& options, int64_t line,
                          LineFormat::Parts parts) {
  broker::Message message = {.topic = options.topic};
  if (options.partition) {
    message.partition = static_cast<int32_t>(*options.partition);
  }
  message.record.key = std::move(parts.key);
  message.record.value = std::move(parts.value);
  if (!options.id.empty()) {
    message.record.headers.push_back(
        {.name = broker::kMessageIdHeader,
         .value = IdOfLine(options.id, line, message.record)});
    // A repeated line must reach the worker that knows its id. Runs of lines
    // share a partition, which keeps them in order and their batches large.
    const int64_t run_lines = options.batch_bytes / kTypicalLineBytes + 1;
    message.turn = storage::Checksum(options.id, 0) +
                   static_cast<uint64_t>((line - 1) / run_lines);
  }
  return message;
}

std::string ProgressText(const broker::ProducerStats& stats) {
  return absl::StrCat(stats.acknowledged, " acknowledged, ",
                      stats.dead_lettered, " dead letters, ", stats.failed,
                      " failed, ", stats.unsettled, " in flight");
}

// Returns the flags for a replay. Servers that were refused would be refused
// again, so the user must name the brokers, unless a pin alone chooses them.
std::string ReplayFlags(const Context& context, const Tally& tally) {
  const std::string& flags = context.console().destination_flags;
  if (!tally.dead_causes().contains("WrongEnsemble")) return flags;
  const GlobalOptions& given = context.options();
  const auto flag = [](const char* name,
                       const std::vector<std::string>& lists) {
    return absl::StrCat(" ", name, " ", QuoteWord(absl::StrJoin(lists, ",")));
  };
  const std::string kept =
      absl::StrReplaceAll(flags, {{flag("--brokers", given.brokers), ""},
                                  {flag("--endpoints", given.endpoints), ""}});
  if (kept == flags && !given.pin_file.empty()) return flags;
  return kept + " --brokers HOST:PORT,...";
}

// The error that tells that not all was acknowledged.
absl::Status Verdict(const std::string& replay_flags,
                     const ProduceOptions& options, int64_t dead,
                     int64_t failed, const absl::Status& first_failure) {
  if (dead == 0 && failed == 0) return absl::OkStatus();

  std::string text;
  if (failed > 0) {
    absl::StrAppend(&text, failed,
                    failed == 1 ? " message was" : " messages were",
                    " neither acknowledged nor kept in a dead letter queue; "
                    "the first error: ",
                    KindOf(first_failure), ": ", first_failure.message());
  }
  if (dead > 0) {
    absl::StrAppend(&text, text.empty() ? "" : "; ", dead,
                    dead == 1 ? " message is a dead letter; to send it"
                              : " messages are dead letters; to send them",
                    " again: quorate dlq replay ",
                    options.dlq.empty() ? "--queue " : "--spool ",
                    QuoteWord(options.dlq + options.dlq_topic), replay_flags);
  }
  return KindError(absl::StatusCode::kAborted,
                   failed > 0 ? "NotDelivered" : "DeadLettered", text);
}

// The error that tells that Ctrl-C came before the last line. `unsent`: how
// many were left; nothing: that is not known. `verdict` is on those that were
// read.
absl::Status Interrupted(int64_t read, std::optional<int64_t> unsent,
                         const absl::Status& verdict) {
  std::string text =
      unsent ? absl::StrCat(*unsent, *unsent == 1 ? " line was" : " lines were",
                            " not sent, only the first ", read)
             : absl::StrCat("the input after line ", read, " was not sent");
  if (!verdict.ok()) {
    absl::StrAppend(&text, "; of these, ", verdict.message());
  }
  return KindError(absl::StatusCode::kAborted, "Interrupted", text);
}

void PrintSummary(const Console& console, const broker::ProducerStats& stats,
                  Tally& tally, int64_t read, bool interrupted) {
  const int64_t failed = stats.failed + tally.refused();
  if (console.json) {
    Json json = {{"lines", read},
                 {"acknowledged", stats.acknowledged},
                 {"saved_by_retry", stats.saved_by_retry},
                 {"dead_lettered", stats.dead_lettered},
                 {"failed", failed},
                 {"interrupted", interrupted},
                 {"causes", Json::object()}};
    std::map<std::string, int64_t> causes = tally.dead_causes();
    for (const auto& [kind, count] : tally.failed_causes()) {
      causes[kind] += count;
    }
    for (const auto& [kind, count] : causes) {
      json["causes"][kind] = count;
    }
    if (failed > 0) json["failed_lines"] = tally.failed_lines().ToJson();
    console.Print(json);
    return;
  }
  tally.NameFailures();
  std::vector<std::pair<std::string, std::string>> pairs = {
      {"acknowledged",
       absl::StrCat(stats.acknowledged, " of ", read, ", ",
                    stats.saved_by_retry, " of them saved by a retry")}};
  const auto add = [&](const char* outcome, int64_t total,
                       const std::map<std::string, int64_t>& causes) {
    pairs.push_back({outcome, absl::StrCat(total)});
    for (const auto& [kind, count] : causes) {
      pairs.push_back({absl::StrCat("  ", kind), absl::StrCat(count)});
    }
  };
  add("dead letters", stats.dead_lettered, tally.dead_causes());
  add("failed", failed, tally.failed_causes());
  PrintPairs(console, pairs);
}

// With --dlq, this also opens `spool`.
absl::StatusOr<std::unique_ptr<broker::Producer>> NewProducer(
    const Context& context, const ProduceOptions& options,
    std::shared_ptr<broker::DeadLetterQueue> queue,
    std::shared_ptr<broker::SpoolDlq>& spool) {
  const bool has_queue = queue != nullptr || !options.dlq.empty();
  ASSIGN_OR_RETURN(
      broker::ClientOptions client,
      BrokerClientOptions(
          context, context.options().brokers,
          has_queue ? IfNoBroker::kKeepSearching : IfNoBroker::kFail,
          options.unsafe_no_pin ? Accept::kAnyEnsemble : Accept::kOneEnsemble));
  broker::ProducerOptions producer =
      NewProducerOptions(std::move(client), options.delivery_timeout);
  producer.client.unsafe_no_ensemble_pin = options.unsafe_no_pin;
  producer.limits.linger_ms = options.linger_ms;
  producer.limits.batch_bytes = static_cast<size_t>(options.batch_bytes);
  // All of the input is to get there, however long nothing can be delivered:
  // a queue that is full says so itself.
  if (has_queue) producer.limits.breaker.max_letters = 0;
  if (!options.dlq.empty()) {
    ASSIGN_OR_RETURN(spool, broker::SpoolDlq::Open(options.dlq));
    queue = spool;
  }
  producer.dead_letters = std::move(queue);
  return broker::Producer::Create(std::move(producer));
}

// Waits until more input may be read, or until a signal comes.
void AwaitCapacity(broker::Producer& producer, const ProduceOptions& options,
                   const Interrupt& interrupt) {
  const bool has_queue = !options.dlq.empty() || !options.dlq_topic.empty();
  while (!interrupt.HasCome()) {
    const broker::ProducerStats stats = producer.stats();
    if (stats.buffered_bytes < kMaxUnsettledBytes &&
        (!has_queue || stats.unsettled < kMaxUnsettledLines)) {
      return;
    }
    // Unlike a sleep, this also sends the batches that linger.
    producer.Flush(kCapacityPollMs).IgnoreError();
  }
}

absl::Status Run(Context& context, const ProduceOptions& options) {
  RETURN_IF_ERROR(CheckNotDash("--dlq", options.dlq));
  if (context.in_shell() && (options.file.empty() || options.file == "-")) {
    return UsageError("the shell is reading standard input; use --file FILE");
  }
  const Interrupt interrupt;
  ASSIGN_OR_RETURN(auto lines, LineSource::Open(options.file, interrupt.fd()));
  Tally tally(context);  // outlives the producer
  ASSIGN_OR_RETURN(const QueueTopic opened,
                   OpenQueueTopic(context, options.dlq_topic, options.dlq,
                                  IfNoQueue::kWarn));
  const std::shared_ptr<broker::TopicDlq>& topic_dlq = opened.queue;
  std::shared_ptr<broker::SpoolDlq> spool;
  ASSIGN_OR_RETURN(const auto producer,
                   NewProducer(context, options, topic_dlq, spool));
  const SignalTimer stop_storing(interrupt, kStoreAfterSignal, [&] {
    if (topic_dlq != nullptr) topic_dlq->Close();
  });
  int64_t read = 0;
  absl::Status input;
  LineFormat format(options.key_separator);
  {
    Progress progress(context.console(), "sending");
    for (;;) {
      if (!lines->has_line()) AwaitCapacity(*producer, options, interrupt);
      absl::StatusOr<std::optional<std::string>> line = lines->Next();
      input = line.status();
      if (!line.ok() || !line->has_value()) break;
      absl::StatusOr<LineFormat::Parts> parts = format.Split(**std::move(line));
      input = parts.status();
      if (!parts.ok()) break;
      ++read;
      const absl::Status sent =
          producer->Send(MessageOf(options, read, *std::move(parts)),
                         [&tally, read](const broker::Delivery& delivery) {
                           tally.OnDelivery(read, delivery);
                         });
      if (!sent.ok()) tally.OnRefused(read, sent);
      if (read % 1'000 == 0) {
        progress.Update(ProgressText(producer->stats()));
      }
    }
    tally.EndOfInput();
    // It starts only now, so that no line meets a closed producer.
    const SignalTimer stop_sending(interrupt, kSendAfterSignal,
                                   [&] { producer->Close(0).IgnoreError(); });
    progress.Update("waiting for the last acknowledgements");
    // Whatever has no end in time becomes a dead letter, and is counted.
    static_cast<void>(producer->Close(
        absl::ToInt64Milliseconds(options.delivery_timeout) + kCloseSlackMs));
  }
  const broker::ProducerStats stats = producer->stats();
  // Ctrl-C may have come behind the last line.
  std::optional<int64_t> unsent = 0;
  if (lines->interrupted()) unsent = lines->CountRest();
  const bool interrupted = unsent != 0;
  for (const std::string& text : format.Warnings())
    context.console().Warn(text);
  if (spool != nullptr && stats.dead_lettered > 0) {
    const absl::Status copied = spool->Checkpoint();
    if (!copied.ok()) context.console().Warn(std::string(copied.message()));
  }
  PrintSummary(context.console(), stats, tally, read, interrupted);
  if (!input.ok()) return input;
  const absl::Status verdict =
      Verdict(ReplayFlags(context, tally), options, stats.dead_lettered,
              stats.failed + tally.refused(), tally.first_failure());
  return interrupted ? Interrupted(read, unsent, verdict) : verdict;
}

}  // namespace

void AddProduceVerb(CommandLine& line, Context& context) {
  auto options = std::make_shared<ProduceOptions>();
  Verb verb =
      AddBrokerCommand(line.global(), context, "produce",
                       "send each input line as a message; exits with 0 only "
                       "if all in-sync replicas acknowledged every message");
  verb.Positional("TOPIC", &options->topic, "the topic to write to")
      .Option("--file", &options->file, "FILE",
              "read the lines from FILE (default: standard input)")
      .Option("--key-separator", &options->key_separator, "TEXT",
              "use the text before this separator as the message's key; \\t is "
              "a tab")
      .Option("--partition", Number{&options->partition, 0, 999}, "N",
              "send all messages to this partition (default: by the key's "
              "hash; without keys, whole batches, or with --id about 1,000 "
              "lines, go to the partitions in turn, "
              "so pass --batch-bytes 1 to spread a few jobs over all workers)")
      .Option(
          "--id", &options->id, "TEXT",
          "make each line's message id from TEXT, the line's number and its "
          "content, so that `quorate process` skips the line if it is sent "
          "again (default: random ids)")
      .Option("--dlq", &options->dlq, "SPOOL",
              "store undeliverable messages in this file as dead letters "
              "(default: they fail)")
      .Option("--dlq-topic", &options->dlq_topic, "TOPIC@HOST:PORT,...",
              "store dead letters in this topic instead, preferably on another "
              "cluster")
      .Option("--delivery-timeout", &options->delivery_timeout, "TIME",
              "how long to retry each message (default 30s)")
      .Option("--linger-ms", Number{&options->linger_ms, 0, 60'000}, "MS",
              "how long a batch waits for more messages (default 5)")
      .Option("--batch-bytes", Number{&options->batch_bytes, 1, kMaxBatchBytes},
              "BYTES", "maximum size of a batch (default 262144)")
      .Flag(
          "--unsafe-no-ensemble-pin", &options->unsafe_no_pin,
          "UNSAFE: accept brokers of any ensemble, for demonstrating an outage")
      .Example("quorate produce orders --file /etc/services --dlq orders.spool")
      .Example("quorate produce orders --key-separator : < orders.txt")
      .Example("quorate produce orders --dlq-topic dead@10.0.1.1:7500")
      .Does([options, &context] { return Run(context, *options); });
}

}  // namespace quorate::tools
