// session info, session end, dump, who

#include <cstdint>
#include <memory>
#include <ostream>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "coord/base/status_macros.h"
#include "coord/client/admin.h"
#include "coord/client/error.h"
#include "coord/client/session.h"
#include "coord/client/types.h"
#include "coord/runtime/command_line.h"
#include "coord/runtime/json.h"
#include "proto/coord/v1/admin.pb.h"
#include "tools/common/cancellation.h"
#include "tools/common/console.h"
#include "tools/common/failure.h"
#include "tools/common/table.h"
#include "tools/common/text.h"
#include "tools/health/statuses.h"
#include "tools/quorate/context.h"
#include "tools/quorate/verbs/tree/clients.h"
#include "tools/quorate/verbs/verbs.h"

namespace quorate::tools {
namespace {

absl::Status RunInfo(Context& context) {
  ASSIGN_OR_RETURN(client::Session * session, context.Session());
  const Console& console = context.console();
  const client::Pin pin = session->pin();
  if (console.json) {
    console.Print({{"session", FormatSession(session->id())},
                   {"timeout_ms", session->timeout_ms()},
                   {"endpoint", session->endpoint()},
                   {"ensemble_id", FormatId(pin.ensemble_id)},
                   {"highest_zxid", FormatZxid(pin.highest_zxid)}});
    return absl::OkStatus();
  }
  PrintPairs(console, {{"session", FormatSession(session->id())},
                       {"timeout", FormatAge(session->timeout_ms())},
                       {"connected to", session->endpoint()},
                       {"ensemble", FormatId(pin.ensemble_id)},
                       {"seen up to", FormatZxid(pin.highest_zxid)}});
  return absl::OkStatus();
}

std::string KindsText(uint32_t kinds) {
  std::vector<std::string> names;
  const auto add = [&](client::WatchKind kind, const char* name) {
    if ((kinds & static_cast<uint32_t>(kind)) != 0) names.push_back(name);
  };
  add(client::WatchKind::kData, "data");
  add(client::WatchKind::kChild, "children");
  add(client::WatchKind::kPersistent, "persistent");
  add(client::WatchKind::kRecursive, "recursive");
  return absl::StrJoin(names, "+");
}

void PrintDump(const Console& console, const std::string& endpoint,
               const coord::v1::DumpResponse& dump, const Clients& clients) {
  Table sessions({"SESSION", "TIMEOUT", "EPHEMERALS", "CONNECTED HERE",
                  "CLIENT", "LOGIN", "MEMBER"});
  for (const auto& session : dump.sessions()) {
    sessions.Add(clients.Extend(
        {FormatSession(session.session_id()), FormatAge(session.timeout_ms()),
         absl::StrCat(session.ephemerals()),
         session.attached_here() ? "yes" : "no"},
        session.session_id()));
  }
  Table watches({"SESSION", "KIND", "PATH"});
  for (const auto& watch : dump.watches()) {
    watches.Add({FormatSession(watch.session_id()), KindsText(watch.kinds()),
                 Printable(watch.path())});
  }
  console.out << "sessions known to " << endpoint << "\n";
  sessions.Print(console);
  console.out << "\nwatches set at " << endpoint << "\n";
  watches.Print(console);
  if (dump.unsafe()) {
    console.out << "\n" << console.Paint(Colour::kRed, kUnsafeNote) << "\n";
  }
  if (dump.more()) console.out << "\nthe list is truncated; increase --limit\n";
  console.out << std::flush;
}

Json DumpJson(const std::string& endpoint, const coord::v1::DumpResponse& dump,
              const Clients& clients) {
  Json json = {{"endpoint", endpoint},
               {"sessions", Json::array()},
               {"watches", Json::array()},
               {"more", dump.more()},
               {"unsafe", dump.unsafe()}};
  for (const auto& session : dump.sessions()) {
    json["sessions"].push_back(
        clients.ExtendJson({{"session", FormatSession(session.session_id())},
                            {"timeout_ms", session.timeout_ms()},
                            {"ephemerals", session.ephemerals()},
                            {"attached_here", session.attached_here()}},
                           session.session_id()));
  }
  for (const auto& watch : dump.watches()) {
    json["watches"].push_back({{"session", FormatSession(watch.session_id())},
                               {"kinds", KindsText(watch.kinds())},
                               {"path", watch.path()}});
  }
  return json;
}

struct DumpOptions {
  std::string endpoint;
  int64_t limit = 1000;
};

// The check of a pin puts the quickest member first. This restores the user's
// first choice among the members of the pinned ensemble that answer.
absl::StatusOr<std::vector<std::string>> PreferGivenOrder(
    Context& context, std::vector<std::string> checked) {
  ASSIGN_OR_RETURN(const auto given, context.Endpoints());
  if (given == checked) return checked;
  ASSIGN_OR_RETURN(const std::string pinned, context.PinnedEnsemble());
  ASSIGN_OR_RETURN(const auto probe, context.NewAdmin(absl::Seconds(1)));
  for (const std::string& endpoint : given) {
    // A name for several machines may lead to another ensemble the next time.
    if (endpoint == checked.front() || !AddressesBehind(endpoint).empty())
      break;
    const auto member = probe->Status(endpoint);
    if (!member.ok() || member->ensemble_id() != pinned) continue;
    std::erase(checked, endpoint);
    checked.insert(checked.begin(), endpoint);
    break;
  }
  return checked;
}

absl::Status RunDump(Context& context, const DumpOptions& options) {
  if (!options.endpoint.empty()) {
    RETURN_IF_ERROR(CheckEndpoint(options.endpoint));
  }
  ASSIGN_OR_RETURN(client::AdminClient * admin, context.Admin());
  std::vector<std::string> endpoints = {options.endpoint};
  if (options.endpoint.empty()) {
    ASSIGN_OR_RETURN(endpoints, PreferGivenOrder(context, admin->endpoints()));
  }
  coord::v1::DumpRequest request;
  request.set_limit(static_cast<uint32_t>(options.limit));
  absl::Status first_failure;
  for (const std::string& endpoint : endpoints) {
    const absl::StatusOr<coord::v1::DumpResponse> dump =
        WithProgress(context.console(), "waiting for " + endpoint,
                     [&] { return admin->DumpMatching(endpoint, request); });
    if (!dump.ok()) {
      first_failure.Update(dump.status());
      continue;
    }
    const Clients clients = Clients::Ask(context, request).value_or(Clients());
    if (context.console().json) {
      context.console().Print(DumpJson(endpoint, *dump, clients));
    } else {
      PrintDump(context.console(), endpoint, *dump, clients);
    }
    return absl::OkStatus();
  }
  return first_failure;
}

absl::StatusOr<int64_t> ParseSession(const std::string& text) {
  uint64_t id = 0;
  if (text.starts_with("0x") ? absl::SimpleHexAtoi(text, &id)
                             : absl::SimpleAtoi(text, &id)) {
    if (id != 0) return static_cast<int64_t>(id);
  }
  return UsageError(
      absl::StrCat("expected a session id such as 0x100000005, found \"",
                   Printable(text, 100), "\""));
}

absl::Status RunWho(Context& context, const std::string& what) {
  coord::v1::DumpRequest request;
  request.set_path(what.starts_with('/') ? what : "/");
  RETURN_IF_ERROR(CheckPath(request.path()));
  if (!what.starts_with('/')) {
    const absl::StatusOr<int64_t> session = ParseSession(what);
    if (!session.ok())
      return WithHint(session.status(), "a path starts with /");
    request.set_session_id(*session);
  }
  ASSIGN_OR_RETURN(const Clients clients, Clients::Ask(context, request));
  Table table({"KIND", "PATH", "SESSION", "CLIENT", "LOGIN", "MEMBER"});
  bool any = false;
  const auto add = [&](const std::string& kind, const std::string& path,
                       int64_t id) {
    any = true;
    table.Add(
        clients.Extend({kind, Printable(path), FormatSession(id)}, id),
        clients.ExtendJson(
            {{"kind", kind}, {"path", path}, {"session", FormatSession(id)}},
            id));
  };
  const coord::v1::DumpResponse& first = clients.dumps().front();
  if (request.session_id() != 0 && !first.sessions().empty()) {
    add("session", "", request.session_id());
  }
  for (const auto& ephemeral : first.ephemerals()) {
    add("ephemeral", ephemeral.path(), ephemeral.session_id());
  }
  bool more = false;
  for (const coord::v1::DumpResponse& dump : clients.dumps()) {
    more |= dump.more();
    for (const auto& watch : dump.watches()) {
      add(KindsText(watch.kinds()) + " watch", watch.path(),
          watch.session_id());
    }
  }
  if (!any) {
    return KindError(
        absl::StatusCode::kNotFound, "NoHolder",
        request.session_id() != 0
            ? "there is no session " + what
            : "there is no ephemeral znode or watch at or below " + what);
  }
  table.Print(context.console());
  if (more) context.console().Warn("the list is truncated; name a deeper path");
  return absl::OkStatus();
}

absl::Status RunEnd(Context& context, const std::string& text) {
  ASSIGN_OR_RETURN(const int64_t id, ParseSession(text));
  ASSIGN_OR_RETURN(client::AdminClient * admin, context.Admin());
  const absl::Status ended =
      WithProgress(context.console(), "waiting for the leader",
                   [&] { return admin->EndSession(id); });
  if (KindOf(ended) == "SessionExpired") {
    return WithHint(ended, "quorate dump lists the open sessions");
  }
  RETURN_IF_ERROR(ended);
  // The leader has only proposed the end, and its successor may drop it. A
  // write that follows shows that it is decided.
  const absl::Status later = context.Write(client::Check{"/"}).status();
  if (!client::IsError(later, "NoAuth")) RETURN_IF_ERROR(later);
  coord::v1::DumpRequest request;
  request.set_session_id(id);
  // A session with very many ephemerals ends in steps.
  const absl::Time deadline = absl::Now() + context.timeout();
  while (true) {
    ASSIGN_OR_RETURN(const Clients clients, Clients::Ask(context, request));
    if (clients.dumps().front().sessions().empty()) break;
    if (absl::Now() >= deadline) {
      return TimeoutError("the session is still open; run the command again");
    }
    RETURN_IF_ERROR(SleepUnlessCancelled(absl::Milliseconds(500)));
  }
  context.console().Print({{"session", FormatSession(id)}, {"ended", true}},
                          "ended session " + FormatSession(id));
  return absl::OkStatus();
}

}  // namespace

void AddSessionVerbs(CommandLine& line, Context& context) {
  auto what = std::make_shared<std::string>();
  line.AddVerb("who",
               "list the clients that own ephemeral znodes or watches under a "
               "path; the oldest znodes come first")
      .Positional("PATH|SESSION", what.get(),
                  "a znode, such as a lock, or a session id")
      .Example("quorate who /locks/backup")
      .Example("quorate who 0x100000005")
      .Does([what, &context] { return RunWho(context, *what); });
  Verb group = line.AddVerb("session", "inspect and end sessions");
  group
      .AddVerb("end",
               "end a session as if it had expired, which deletes its "
               "ephemeral znodes")
      .Positional("SESSION", what.get(), "the id, as quorate who prints it")
      .Example("quorate session end 0x100000005")
      .Does([what, &context] { return RunEnd(context, *what); });
  group
      .AddVerb("info",
               "open a session, or use the shell's, and print its id, timeout "
               "and endpoint")
      .Example("quorate session info")
      .Does([&context] { return RunInfo(context); });
  auto options = std::make_shared<DumpOptions>();
  line.AddVerb(
          "dump",
          "list sessions with their clients, and the watches set at one member")
      .Option("--from", &options->endpoint, "HOST:PORT",
              "the member to ask (default: the first that answers)")
      .Option("--limit", Number{&options->limit, 1, 1'000'000}, "N",
              "print at most N sessions and N watches (default 1000)")
      .Example("quorate dump")
      .Does([options, &context] { return RunDump(context, *options); });
}

}  // namespace quorate::tools
