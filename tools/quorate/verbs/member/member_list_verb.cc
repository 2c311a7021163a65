// member list

#include <ostream>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "coord/base/status_macros.h"
#include "coord/base/unknown_lag.h"
#include "coord/client/admin.h"
#include "coord/runtime/command_line.h"
#include "coord/runtime/json.h"
#include "proto/coord/v1/admin.pb.h"
#include "tools/common/console.h"
#include "tools/common/failure.h"
#include "tools/common/table.h"
#include "tools/common/text.h"
#include "tools/provision/machine.h"
#include "tools/quorate/context.h"
#include "tools/quorate/verbs/member/refusal.h"
#include "tools/quorate/verbs/verbs.h"

namespace quorate::tools {
namespace {

using coord::v1::MemberInfo;
using coord::v1::MembersResponse;

std::string RoleOf(const MembersResponse& all, const MemberInfo& member) {
  std::string role = member.voter() ? "voter" : "learner";
  if (member.outgoing_voter()) {
    role = member.voter() ? "voter (both)" : "leaving voter";
  }
  if (member.id() == all.leader_id()) role = absl::StrCat("leader, ", role);
  return role;
}

void AddFacts(const MemberInfo& member, Json& row) {
  if (member.has_last_heard_ms()) {
    row["last_heard_ms"] = member.last_heard_ms();
  }
  row["last_zxid"] = FormatZxid(member.last_zxid());
  row["lag_records"] = member.lag_records();
  row["lag_bytes"] = member.lag_bytes();
  row["fsync_ms"] = member.fsync_ms();
  row["seasoned"] = member.seasoned();
  if (member.has_seasoned_in_ms()) {
    row["seasoned_in_ms"] = member.seasoned_in_ms();
  }
  if (member.has_voter_for_ms()) row["voter_for_ms"] = member.voter_for_ms();
  if (member.has_proven_for_ms()) {
    row["proven_for_ms"] = member.proven_for_ms();
  }
  if (!IsLearner(member)) return;
  if (member.can_replace() != 0) row["can_replace"] = member.can_replace();
  row["promotable"] = !member.has_promotion_refusal();
  if (member.has_promotion_refusal()) {
    row["promotion_refusal"] = RefusalJson(member.promotion_refusal());
  }
}

Json MembersJson(const MembersResponse& all) {
  Json json = {{"ensemble_id", FormatId(all.ensemble_id())},
               {"configuration_version", all.configuration_version()},
               {"configuration", all.configuration()},
               {"joint", all.joint()},
               {"leader_id", all.leader_id()},
               {"from_leader", all.from_leader()},
               {"unsafe", all.unsafe()},
               {"members", Json::array()},
               {"removed", Json::array()}};
  for (const MemberInfo& member : all.members()) {
    Json row = {{"id", member.id()},
                {"incarnation", absl::StrFormat("%016x", member.incarnation())},
                {"address", member.address()},
                {"role", RoleOf(all, member)},
                {"voter", member.voter()},
                {"outgoing_voter", member.outgoing_voter()}};
    if (member.stands_in_for() != 0)
      row["stands_in_for"] = member.stands_in_for();
    if (member.known()) AddFacts(member, row);
    json["members"].push_back(std::move(row));
  }
  for (const uint64_t id : all.removed()) json["removed"].push_back(id);
  return json;
}

// "yes", "in 7.2 s"; "no": not while it is silent; empty: it has no vote.
std::string Seasoned(const MemberInfo& member) {
  if (!member.voter()) return "";
  if (member.seasoned()) return "yes";
  return member.has_seasoned_in_ms() ? FormatRetry(member.seasoned_in_ms())
                                     : "no";
}

std::vector<std::string> RowOf(const MembersResponse& all,
                               const MemberInfo& member) {
  std::vector<std::string> row = {
      absl::StrCat(member.id()), absl::StrFormat("%016x", member.incarnation()),
      member.address(), RoleOf(all, member)};
  if (!member.known()) {
    row.resize(9);
    return row;
  }
  if (member.last_zxid() == 0) {
    // It has acknowledged nothing to this leader, but may well have data.
    row.insert(row.end(), 2, "unknown");
  } else {
    row.push_back(FormatZxid(member.last_zxid()));
    row.push_back(IsLagUnknown(member.lag_bytes())
                      ? "unknown"
                      : absl::StrCat(member.lag_records(), " (",
                                     FormatBytes(member.lag_bytes()), ")"));
  }
  row.push_back(member.has_last_heard_ms()
                    ? absl::StrCat(FormatAge(member.last_heard_ms()), " ago")
                    : "");
  row.push_back(absl::StrCat(member.fsync_ms(), "ms"));
  row.push_back(Seasoned(member));
  return row;
}

// Of each learner, whether it could be promoted now.
void PrintLearners(const Console& console, const MembersResponse& all) {
  Table table({"LEARNER", "PROMOTION", "EARLIEST", "WHY"});
  bool any = false;
  for (const MemberInfo& member : all.members()) {
    if (!member.known() || !IsLearner(member)) continue;
    any = true;
    const std::string id = absl::StrCat(member.id());
    if (member.can_replace() != 0) {
      table.Add({id, "in place of a silent voter", "now",
                 absl::StrCat("quorate member replace ", member.can_replace(),
                              " --by ", id, console.destination_flags)});
      continue;
    }
    if (!member.has_promotion_refusal()) {
      table.Add({id, "possible", "now",
                 absl::StrCat("quorate member promote ", id,
                              console.destination_flags)});
      continue;
    }
    const coord::v1::ErrorDetail& refusal = member.promotion_refusal();
    table.Add({id, absl::StrCat("refused by ", NameOfRefusal(refusal)),
               refusal.has_retry_after_ms()
                   ? FormatRetry(refusal.retry_after_ms())
                   : "",
               refusal.message()});
  }
  if (!any) return;
  console.out << "\n";
  table.Print(console);
}

absl::Status RunList(Context& context) {
  ASSIGN_OR_RETURN(client::AdminClient * admin, context.Admin());
  ASSIGN_OR_RETURN(const MembersResponse all,
                   WithProgress(context.console(), "waiting for the members",
                                [&] { return admin->Members(); }));
  const Console& console = context.console();
  if (console.json) {
    console.Print(MembersJson(all));
    return absl::OkStatus();
  }
  Table table({"ID", "INCARNATION", "ADDRESS", "ROLE", "LAST ZXID", "LAG",
               "HEARD", "FSYNC", "SEASONED"});
  for (const MemberInfo& member : all.members()) {
    table.Add(RowOf(all, member));
    if (member.id() == all.leader_id()) table.PaintLast(Colour::kGreen);
  }
  table.Print(console);
  PrintLearners(console, all);
  console.out << "\nconfiguration " << all.configuration() << ", ensemble "
              << FormatId(all.ensemble_id()) << "\n";
  if (all.removed_size() > 0) {
    console.out << "permanently removed: " << absl::StrJoin(all.removed(), ", ")
                << "\n";
  }
  if (all.unsafe()) {
    console.out << console.Paint(Colour::kRed, kUnsafeNote) << "\n";
  }
  if (all.ensemble_id().empty()) {
    console.out << "the member that answered belongs to no ensemble yet; "
                   "quorate status shows what it is waiting for\n";
  } else if (!all.from_leader() && all.leader_id() != 0) {
    console.out << "member " << all.leader_id()
                << " leads, but it cannot be reached from here, so this list "
                   "comes from another member and may be stale\n";
  } else if (!all.from_leader()) {
    console.out << "no leader answered, and the member that did knows none, so "
                   "this list may be stale. If quorate status shows the same "
                   "for all running members, and a majority of the voters is "
                   "permanently lost, see quorate rescue --help\n";
  }
  console.out << std::flush;
  return absl::OkStatus();
}

}  // namespace

void AddMemberListVerb(Verb& group, Context& context) {
  group
      .AddVerb("list",
               "print the members as the leader sees them, and whether each "
               "learner can be promoted")
      .Example("quorate member list")
      .Example("quorate member list --json")
      .Does([&context] { return RunList(context); });
}

}  // namespace quorate::tools
