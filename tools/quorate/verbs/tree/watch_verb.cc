// watch

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/synchronization/mutex.h"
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
#include "tools/quorate/verbs/verbs.h"

namespace quorate::tools {
namespace {

struct WatchOptions {
  std::string path;
  bool recursive = false;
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

// Events on their way from the session's thread to ours. The handler may
// outlive the verb, so both own it. If nobody takes what we print, events are
// dropped, and a gap says so.
class EventQueue {
 public:
  void Push(const client::Event& event) {
    const absl::MutexLock lock(&mutex_);
    if (events_.size() < kMaxEvents) {
      events_.push_back(event);
    } else {
      events_.back().type = client::EventType::kGap;
    }
  }

  // The next event; nothing: none came within `timeout`.
  std::optional<client::Event> Pop(absl::Duration timeout) {
    const absl::MutexLock lock(&mutex_);
    mutex_.AwaitWithTimeout(
        absl::Condition(
            +[](EventQueue* queue) { return !queue->events_.empty(); }, this),
        timeout);
    if (events_.empty()) return std::nullopt;
    client::Event event = std::move(events_.front());
    events_.pop_front();
    return event;
  }

 private:
  static constexpr size_t kMaxEvents = 100'000;

  absl::Mutex mutex_;
  std::deque<client::Event> events_;
};

void Print(const Console& console, const client::Event& event) {
  console.Print({{"event", NameOf(event.type)},
                 {"path", event.path},
                 {"zxid", FormatZxid(event.zxid)}},
                absl::StrCat(NameOf(event.type), " ", Printable(event.path),
                             "  ", FormatZxid(event.zxid)));
}

// Prints events until there were enough, time is up, Ctrl-C, nobody reads them,
// or the session is over.
absl::Status PrintEvents(const Console& console, const WatchOptions& options,
                         const client::Session& session, EventQueue& queue) {
  const Interrupt interrupt;
  console.Remark(absl::StrCat("watching ", Printable(options.path)));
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
    const std::optional<client::Event> event =
        queue.Pop(std::min(left, absl::Milliseconds(100)));
    if (event) {
      Print(console, *event);
      ++printed;
    } else if (session.state() == client::SessionState::kExpired) {
      return absl::AbortedError("the session has expired; run watch again");
    }
  }
  return absl::OkStatus();
}

absl::Status Run(Context& context, const WatchOptions& options) {
  RETURN_IF_ERROR(CheckPath(options.path));
  ASSIGN_OR_RETURN(client::Session * session, context.Session());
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
      PrintEvents(context.console(), options, *session, *queue);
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
      .Option("--count", Number{&options->count, 1}, "N", "stop after N events")
      .Option("--for", &options->duration, "TIME", "stop after this time")
      .Example("quorate watch --recursive /jobs")
      .Example("quorate watch /config --count 1 && quorate get /config")
      .Does([options, &context] { return Run(context, *options); });
}

}  // namespace quorate::tools
