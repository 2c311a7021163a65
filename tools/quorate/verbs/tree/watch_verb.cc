// watch

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "coord/base/status_macros.h"
#include "coord/client/session.h"
#include "coord/client/types.h"
#include "coord/runtime/command_line.h"
#include "coord/runtime/json.h"
#include "tools/common/console.h"
#include "tools/common/failure.h"
#include "tools/common/interrupt.h"
#include "tools/common/pipe_reader.h"
#include "tools/common/text.h"
#include "tools/quorate/context.h"
#include "tools/quorate/verbs/tree/event_queue.h"
#include "tools/quorate/verbs/tree/value_watch.h"
#include "tools/quorate/verbs/verbs.h"

namespace quorate::tools {
namespace {

struct WatchOptions {
  std::string path;
  bool recursive = false;
  bool values = false;
  std::optional<int64_t> count;
  std::optional<absl::Duration> duration;
};

const char* NameOf(client::EventType type) {
  switch (type) {
    case client::EventType::kCreated:
      return "created";
    case client::EventType::kDeleted:
      return "deleted";
    case client::EventType::kDataChanged:
      return "changed";
    case client::EventType::kChildrenChanged:
      return "children";
    case client::EventType::kGap:
      return "gap";
  }
  return "unknown";
}

void Print(const Console& console, const client::Event& event) {
  console.Print({{"event", NameOf(event.type)},
                 {"path", event.path},
                 {"zxid", FormatZxid(event.zxid)}},
                absl::StrCat(NameOf(event.type), " ", Printable(event.path),
                             "  ", FormatZxid(event.zxid)));
}

// Calls `print_next` until it has printed enough, time is up, Ctrl-C, nobody
// reads the output, or it fails.
absl::Status PrintEvents(
    const Console& console, const WatchOptions& options,
    const Interrupt& interrupt,
    absl::FunctionRef<absl::StatusOr<bool>(absl::Duration)> print_next) {
  const absl::Time deadline = options.duration ? absl::Now() + *options.duration
                                               : absl::InfiniteFuture();
  int64_t printed = 0;
  while ((!options.count || printed < *options.count) &&
         IsStillRead(console.out)) {
    const absl::Duration left = deadline - absl::Now();
    if (left <= absl::ZeroDuration()) break;
    if (interrupt.HasCome()) {
      // Without an end of its own, the command was asked to run until a signal.
      if (!options.count && !options.duration) break;
      return KindError(
          absl::StatusCode::kAborted, "Interrupted",
          absl::StrCat("a signal came before ",
                       options.count ? "--count" : "--for", " was reached"));
    }
    ASSIGN_OR_RETURN(const bool has_printed,
                     print_next(std::min(left, absl::Milliseconds(100))));
    if (has_printed) ++printed;
  }
  return absl::OkStatus();
}

absl::Status FollowEvents(const Console& console, const WatchOptions& options,
                          const client::Session& session, EventQueue& queue) {
  const Interrupt interrupt;
  console.Remark(absl::StrCat("watching ", Printable(options.path)));
  if (console.json)
    console.err << Dump({{"watching", options.path}}) << std::endl;
  const auto print_next = [&](absl::Duration timeout) -> absl::StatusOr<bool> {
    const std::optional<client::Event> event = queue.Pop(timeout);
    if (event) {
      Print(console, *event);
    } else if (session.state() == client::SessionState::kExpired) {
      return WithHint(KindError(absl::StatusCode::kAborted, "SessionExpired",
                                "the session has expired; run watch again"),
                      "quorate watch --values goes on by itself");
    }
    return event.has_value();
  };
  return PrintEvents(console, options, interrupt, print_next);
}

absl::Status Run(Context& context, const WatchOptions& options) {
  RETURN_IF_ERROR(CheckPath(options.path));
  ASSIGN_OR_RETURN(client::Session * session, context.Session());
  if (options.values) {
    ValueWatch values(context, *session, options.path);
    return PrintEvents(
        context.console(), options, Interrupt(),
        [&](absl::Duration timeout) { return values.PrintNext(timeout); });
  }
  // A member accepts this watch without permission, and withholds its events.
  const absl::Status read = session->GetData(options.path).status();
  if (KindOf(read) != "NoNode") RETURN_IF_ERROR(read);
  auto queue = std::make_shared<EventQueue>();
  const absl::StatusOr<uint64_t> watch = session->AddWatch(
      options.path,
      options.recursive ? client::WatchKind::kRecursive
                        : client::WatchKind::kPersistent,
      [queue](const client::Event& event) { queue->Push(event); });
  if (!watch.ok()) return watch.status();
  const absl::Status status =
      FollowEvents(context.console(), options, *session, *queue);
  // In a shell the session lives on. If it is over, so is the watch.
  if (context.in_shell()) session->RemoveWatch(*watch).IgnoreError();
  return status;
}

}  // namespace

void AddWatchVerb(CommandLine& line, Context& context) {
  auto options = std::make_shared<WatchOptions>();
  line.AddVerb("watch",
               "print events until Ctrl-C: created, deleted, changed (data), "
               "children (added or removed), and gap (events were missed; read "
               "the znodes again)")
      .Positional("PATH", &options->path,
                  "the znode; it does not have to exist yet")
      .Flag("-r,--recursive", &options->recursive, "also watch all descendants")
      .Flag("--values", &options->values,
            "print the znode's present value instead, and then each new one. "
            "It may skip a value, but never the newest, and goes on after an "
            "outage or an expired session. With --json, the events are value, "
            "missing and deleted")
      .Excludes("--values", "--recursive")
      .Option("--count", Number{&options->count, 1}, "N",
              "stop after N events, or N values")
      .Option("--for", &options->duration, "TIME", "stop after this time")
      .Example("quorate watch --recursive /jobs")
      .Example("quorate watch --values /config")
      .Does([options, &context] { return Run(context, *options); });
}

}  // namespace quorate::tools
