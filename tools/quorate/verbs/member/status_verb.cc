// status

#include <algorithm>
#include <cstddef>
#include <map>
#include <memory>
#include <ostream>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/time/time.h"
#include "coord/base/status_macros.h"
#include "coord/client/admin.h"
#include "coord/runtime/command_line.h"
#include "coord/runtime/json.h"
#include "proto/coord/v1/admin.pb.h"
#include "tools/common/cancellation.h"
#include "tools/common/console.h"
#include "tools/common/failure.h"
#include "tools/common/parallel.h"
#include "tools/common/table.h"
#include "tools/common/text.h"
#include "tools/health/statuses.h"
#include "tools/quorate/context.h"
#include "tools/quorate/no_quorum.h"
#include "tools/quorate/verbs/verbs.h"

namespace quorate::tools {
namespace {

// Who answers at all does so at once. If nobody does, --timeout counts.
constexpr absl::Duration kPatience = absl::Seconds(1);

// What else there is to say about a member.
std::string NotesOn(const coord::v1::StatusResponse& status) {
  std::vector<std::string> notes;
  if (status.unsafe()) notes.push_back("UNSAFE");
  if (status.has_stopped()) {
    notes.push_back(absl::StrCat("stopped: ", status.stopped().message()));
  }
  for (const std::string& conflict :
       {status.ensemble_conflict(), status.history_conflict()}) {
    if (conflict.empty() || status.has_stopped()) continue;
    notes.push_back("conflict: " + Printable(conflict, 400));
  }
  if (status.joint()) notes.push_back("configuration is joint");
  if (status.tls() == "optional") notes.push_back("TLS is optional");
  if (!status.plaintext_addresses().empty())
    notes.push_back("open to anyone at " +
                    absl::StrJoin(status.plaintext_addresses(), ", "));
  if (status.disk_full()) notes.push_back("disk full");
  if (!status.waits_for().empty()) {
    notes.push_back(status.waits_for());
  } else if (!status.impairment().empty()) {
    notes.push_back(absl::StrCat("not serving: ", status.impairment()));
  } else if (!status.serving() && !status.has_stopped()) {
    notes.push_back("not serving");
  }
  return absl::StrJoin(notes, "; ");
}

Json StatusJson(const std::string& endpoint, const StatusAnswer& answer) {
  Json json = {{"endpoint", endpoint}, {"reachable", answer.ok()}};
  if (!answer.ok()) {
    json["error"] = std::string(answer.status().message());
    return json;
  }
  const coord::v1::StatusResponse& status = *answer;
  json["ensemble_id"] = FormatId(status.ensemble_id());
  json["member_id"] = status.member_id();
  json["incarnation"] = absl::StrFormat("%016x", status.incarnation());
  json["address"] = status.address();
  json["role"] = status.role();
  json["leader_id"] = status.leader_id();
  json["leader_address"] = status.leader_address();
  json["epoch"] = status.epoch();
  json["last_zxid"] = FormatZxid(status.last_zxid());
  json["commit_zxid"] = FormatZxid(status.commit_zxid());
  json["applied_zxid"] = FormatZxid(status.applied_zxid());
  json["snapshot_zxid"] = FormatZxid(status.snapshot_zxid());
  json["configuration_version"] = status.configuration_version();
  json["joint"] = status.joint();
  json["serving"] = status.serving();
  json["disk_full"] = status.disk_full();
  if (status.has_stopped()) json["stopped"] = status.stopped().message();
  json["version"] = status.version();
  json["uptime_ms"] = status.uptime_ms();
  json["connections"] = status.connections();
  json["sessions"] = status.sessions();
  json["watches"] = status.watches();
  json["znodes"] = status.znodes();
  json["waiting_requests"] = status.waiting_requests();
  json["digest"] = absl::StrFormat("%016x", status.digest());
  if (!status.parent_ensemble_id().empty()) {
    json["parent_ensemble_id"] = FormatId(status.parent_ensemble_id());
  }
  json["unsafe"] = status.unsafe();
  json["tls"] = status.tls().empty() ? "off" : status.tls();
  json["plaintext_addresses"] = std::vector(
      status.plaintext_addresses().begin(), status.plaintext_addresses().end());
  if (!status.waits_for().empty()) json["waits_for"] = status.waits_for();
  if (!status.founders().empty()) json["founders"] = status.founders();
  if (!status.impairment().empty()) json["impairment"] = status.impairment();
  if (!status.ensemble_conflict().empty())
    json["ensemble_conflict"] = status.ensemble_conflict();
  if (!status.history_conflict().empty())
    json["history_conflict"] = status.history_conflict();
  return json;
}

void AddRow(Table& table, const std::string& endpoint,
            const StatusAnswer& answer) {
  if (!answer.ok()) {
    table.Add({endpoint, "", "unreachable", "", "", "", "", "", "",
               Printable(answer.status().message(), 120)},
              StatusJson(endpoint, answer));
    table.PaintLast(Colour::kRed);
    return;
  }
  const coord::v1::StatusResponse& status = *answer;
  table.Add({endpoint, absl::StrCat(status.member_id()), status.role(),
             absl::StrCat(status.epoch()), FormatZxid(status.last_zxid()),
             FormatZxid(status.applied_zxid()),
             absl::StrCat("v", status.configuration_version()),
             absl::StrCat(status.znodes()), absl::StrCat(status.sessions()),
             NotesOn(status)},
            StatusJson(endpoint, answer));
  if (!status.serving() || status.disk_full() || status.unsafe()) {
    table.PaintLast(Colour::kYellow);
  } else if (status.role() == "leader") {
    table.PaintLast(Colour::kGreen);
  }
}

bool AnyAnswers(const std::vector<StatusAnswer>& answers) {
  return std::any_of(answers.begin(), answers.end(),
                     [](const StatusAnswer& answer) { return answer.ok(); });
}

// True if the members that answered take part in elections and know no leader.
// Members that are stopped or joining cannot tell.
bool ReportNoQuorum(const std::vector<StatusAnswer>& answers) {
  bool any_can_tell = false;
  for (const StatusAnswer& answer : answers) {
    if (!answer.ok() || answer->has_stopped() || answer->ensemble_id().empty())
      continue;
    if (answer->leader_id() != 0) return false;
    any_can_tell |= answer->impairment().empty();
  }
  return any_can_tell;
}

void PrintAll(const Console& console, const std::vector<std::string>& endpoints,
              const std::vector<StatusAnswer>& answers) {
  Table table({"ENDPOINT", "ID", "ROLE", "EPOCH", "LOGGED", "APPLIED", "CONFIG",
               "ZNODES", "SESSIONS", "NOTES"});
  // The founders' long advice differs only in their own addresses.
  std::map<std::string, std::string> first_with_advice;
  for (size_t i = 0; i < endpoints.size(); ++i) {
    StatusAnswer answer = answers[i];
    if (!console.json && answer.ok() && IsFounder(*answer)) {
      const auto [first, is_new] = first_with_advice.try_emplace(
          absl::StrReplaceAll(answer->waits_for(), {{answer->address(), ""}}),
          endpoints[i]);
      if (!is_new) answer->set_waits_for("waiting like " + first->second);
    }
    AddRow(table, endpoints[i], answer);
  }
  table.Print(console);
  if (console.json) return;
  const client::Ensembles ensembles = EnsemblesOf(endpoints, answers);
  if (!ensembles.empty()) console.out << "\n";
  for (const auto& [id, at] : ensembles) {
    console.out << "ensemble " << FormatId(id);
    if (ensembles.size() > 1) console.out << " at " << absl::StrJoin(at, ",");
    console.out << "\n";
  }
  if (ensembles.size() > 1) {
    console.out << console.Paint(
        Colour::kRed, "these endpoints belong to different ensembles\n");
  }
  const bool any_serves = std::any_of(answers.begin(), answers.end(),
                                      [](const StatusAnswer& answer) {
                                        return answer.ok() && answer->serving();
                                      });
  if (!AnyAnswers(answers)) {
    console.out << "none of these addresses answered: the members are stopped "
                   "or unreachable, or have other addresses now\n";
  } else if (ensembles.empty()) {
    console.out << "none of these members belongs to an ensemble yet\n";
  } else if (!any_serves && !ReportNoQuorum(answers)) {
    console.out
        << "none of the members that answered is serving, but others may be: "
           "see the notes, and pass all members to --endpoints\n";
  } else if (!any_serves) {
    console.out
        << "no member is serving, and those that answered know no leader: a "
           "majority of the voters must be running and "
           "able to reach each other (quorate member list shows the voters). "
           "If the majority is permanently lost, see quorate rescue --help\n";
  }
  for (const StatusAnswer& answer : answers) {
    if (!answer.ok() || !answer->unsafe()) continue;
    console.out << console.Paint(Colour::kRed, kUnsafeNote) << "\n";
    break;
  }
  console.out << std::flush;
}

// A founder that has heard of no ensemble also suggests `quorate init`.
void AdviseOnlyJoining(std::vector<StatusAnswer>& answers) {
  std::map<std::string, const coord::v1::StatusResponse*> running;
  for (const StatusAnswer& answer : answers) {
    if (IsRunningMember(answer)) running[answer->ensemble_id()] = &*answer;
  }
  for (StatusAnswer& answer : answers) {
    if (running.empty() || !answer.ok() || !IsFounder(*answer) ||
        !answer->heard_ensemble_id().empty()) {
      continue;
    }
    std::vector<std::string> advice;
    advice.reserve(running.size());
    for (const auto& [id, member] : running)
      advice.push_back(AdviseFounder(*answer, *member));
    answer->set_waits_for(absl::StrJoin(advice, "; "));
  }
}

// Adds the other addresses of each name, except those of a member that has
// answered already.
void AddOtherAddresses(client::AdminClient& admin,
                       std::vector<std::string>& endpoints,
                       std::vector<StatusAnswer>& answers) {
  std::vector<std::string> others;
  for (const std::string& endpoint : endpoints) {
    for (const std::string& address : AddressesBehind(endpoint)) {
      if (std::ranges::count(endpoints, address) == 0)
        others.push_back(address);
    }
  }
  const std::vector<StatusAnswer> more = AskInParallel(
      others,
      [&](const std::string& address) { return admin.Status(address); });
  for (size_t i = 0; i < others.size(); ++i) {
    const auto is_same_member = [&](const StatusAnswer& known) {
      return known.ok() && known->incarnation() == more[i]->incarnation() &&
             known->address() == more[i]->address();
    };
    if (more[i].ok() && std::ranges::any_of(answers, is_same_member)) continue;
    endpoints.push_back(others[i]);
    answers.push_back(more[i]);
  }
}

absl::Status Run(Context& context) {
  std::unique_ptr<client::AdminClient> admin;
  std::vector<StatusAnswer> answers;
  const absl::Time deadline = absl::Now() + context.timeout();
  for (const absl::Duration patience : {kPatience, context.timeout()}) {
    // Probing before the first round would cost every call a connection.
    if (!answers.empty()) context.AwaitStart(deadline);
    const Progress progress(context.console(), "waiting for the members");
    ASSIGN_OR_RETURN(const auto endpoints, context.EndpointsWithoutRemoved());
    ASSIGN_OR_RETURN(auto options, context.NewAdminOptions(patience));
    options.endpoints = endpoints;
    ASSIGN_OR_RETURN(admin, client::AdminClient::Create(options));
    answers = AskEveryEndpoint(*admin);
    AddOtherAddresses(*admin, options.endpoints, answers);
    if (options.endpoints != endpoints) {
      ASSIGN_OR_RETURN(admin, client::AdminClient::Create(options));
    }
    RETURN_IF_ERROR(CheckNotCancelled());
    if (AnyAnswers(answers)) break;
    for (const StatusAnswer& answer : answers) {
      if (absl::IsUnauthenticated(answer.status())) return answer.status();
    }
  }
  AdviseOnlyJoining(answers);
  PrintAll(context.console(), admin->endpoints(), answers);
  if (AnyAnswers(answers)) return CheckOneEnsemble(*admin, answers);
  return WithHint(
      AsListOfAddresses(TimeoutError(absl::StrCat(
          "no member answered: ", answers.front().status().message()))),
      "start the members, or pass their addresses with --endpoints, or a local "
      "cluster with --dir");
}

}  // namespace

void AddStatusVerb(CommandLine& line, Context& context) {
  line.AddVerb("status",
               "print the role and state of every endpoint; fails if none "
               "answers, or if they belong to different ensembles")
      .Example("quorate status")
      .Example("quorate status --json | jq .role")
      .Does([&context] { return Run(context); });
}

}  // namespace quorate::tools
