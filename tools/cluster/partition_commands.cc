#include "tools/cluster/partition_commands.h"

#include <algorithm>
#include <cstdint>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/strings/string_view.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "broker/image/cluster_image.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/json.h"
#include "tools/cluster/await_serving.h"
#include "tools/cluster/cluster_brokers.h"
#include "tools/cluster/cluster_commands.h"
#include "tools/cluster/cluster_file.h"
#include "tools/cluster/cluster_status.h"
#include "tools/cluster/links.h"
#include "tools/cluster/local_cluster.h"
#include "tools/cluster/process.h"
#include "tools/common/console.h"
#include "tools/common/failure.h"

namespace quorate::tools {
namespace {

constexpr absl::Duration kNoticeTimeout = absl::Seconds(20);
// A broker is missed only when its session has expired.
constexpr absl::Duration kBrokerNoticeTimeout = absl::Seconds(40);

// Turns "{1 2} and {3}", as DescribeSides() prints it, into "1,2" and "3".
std::vector<std::string> WithoutBraces(const std::vector<std::string>& words) {
  std::string text = absl::StrJoin(words, " ");
  if (text.find('{') == std::string::npos) return words;
  bool is_inside = false;
  for (char& c : text) {
    if (c == '{' || c == '}') is_inside = c == '{';
    if (c == ' ' && is_inside) c = ',';
  }
  if (is_inside) return words;
  std::vector<std::string> sides =
      absl::StrSplit(text, absl::ByAnyChar("{} "), absl::SkipEmpty());
  std::erase(sides, "and");
  return sides;
}

absl::StatusOr<Sides> ParseSides(const ClusterContext& context,
                                 const LocalCluster& cluster,
                                 const std::vector<std::string>& words) {
  Side rest = {.members = cluster.Ids(), .brokers = cluster.BrokerIds()};
  Sides sides;
  for (const std::string& word : WithoutBraces(words)) {
    Side& side = sides.emplace_back();
    for (const absl::string_view name : absl::StrSplit(word, ',')) {
      ASSIGN_OR_RETURN(const ClusterNode node,
                       FindNode(context, cluster.file(), std::string(name)));
      const auto broker = static_cast<int32_t>(node.id);
      if (node.is_broker && std::erase(rest.brokers, broker) > 0) {
        side.brokers.push_back(broker);
      } else if (!node.is_broker && std::erase(rest.members, node.id) > 0) {
        side.members.push_back(node.id);
      } else {
        return UsageError(
            absl::StrCat(NameOf(node), " is named twice, or was removed"));
      }
    }
    std::ranges::sort(side.members);
    std::ranges::sort(side.brokers);
  }
  // Unless a broker is named, the brokers stay connected to every side.
  if (rest.brokers == cluster.BrokerIds()) rest.brokers.clear();
  if (rest != Side()) sides.push_back(std::move(rest));
  if (sides.size() > 1) return sides;
  return UsageError("a partition needs at least two sides, as in: 1,2 3");
}

// What the running servers of one side report.
struct SideState {
  uint64_t leader = 0;  // 0: none of them leads
  bool has_majority = false;
  bool is_settled = true;  // they serve if, and only if, they have a majority
  int32_t controller = 0;  // 0: its brokers do not agree on one of them
};

SideState PollMembers(const ClusterFile& cluster,
                      const std::vector<uint64_t>& side) {
  std::vector<SeenMember> seen = LookAtMembers(cluster);
  std::erase_if(seen, [&](const SeenMember& one) {
    return std::ranges::count(side, one.member.id) == 0 || !one.Runs() ||
           one.WaitsToJoin();
  });
  std::set<uint64_t> ids;
  for (const SeenMember& one : seen)
    ids.insert(cluster.IdInEnsemble(one.member.id));
  const absl::StatusOr<bool> quorum = HasQuorum(cluster, seen);
  SideState state{.has_majority = quorum.value_or(false),
                  .is_settled = quorum.ok()};
  for (const SeenMember& one : seen) {
    const bool serves = one.status.ok() && one.status->serving();
    if (serves && one.Leads()) state.leader = one.member.id;
    if (serves != state.has_majority ||
        (serves && !ids.contains(one.status->leader_id()))) {
      state.is_settled = false;
    }
  }
  return state;
}

// Sets the controller once the side's running brokers agree on one of them, and
// list exactly each other as registered.
void PollBrokers(const std::vector<SeenBroker>& seen,
                 const std::vector<int32_t>& side, SideState& state) {
  std::set<int32_t> running;
  std::set<int32_t> controllers;
  std::set<std::set<int32_t>> registered;
  for (const SeenBroker& one : seen) {
    if (std::ranges::count(side, one.broker.id) == 0 ||
        one.state != ProcessState::kRunning) {
      continue;
    }
    running.insert(one.broker.id);
    const auto image = one.image.value_or(broker::ClusterImage());
    controllers.insert(one.is_out_of_date ? 0 : image.controller.broker_id);
    std::set<int32_t> ids;
    for (const auto& [id, info] : image.brokers) ids.insert(id);
    registered.insert(std::move(ids));
  }
  if (running.empty()) return;
  if (controllers.size() == 1 && running.contains(*controllers.begin()) &&
      registered.size() == 1 && *registered.begin() == running) {
    state.controller = *controllers.begin();
  } else {
    state.is_settled = false;
  }
}

SideState PollSide(const LocalCluster& cluster, const Side& side) {
  SideState state = PollMembers(cluster.file(), side.members);
  if (state.has_majority && !side.brokers.empty()) {
    PollBrokers(LookAtBrokers(cluster.directory(), cluster.file()),
                side.brokers, state);
  }
  return state;
}

std::string DescribeState(const Side& side, const SideState& state) {
  if (side.members.empty()) return "cut off from the ensemble";
  std::string text = state.has_majority ? "no leader yet" : "no quorum";
  if (state.leader != 0) text = absl::StrCat("member ", state.leader, " leads");
  if (state.controller != 0) {
    absl::StrAppend(&text, ", ", BrokerName(state.controller),
                    " is the controller");
  }
  if (state.is_settled) return text;
  return absl::StrCat(text, "; not all members ",
                      side.brokers.empty() ? "" : "and brokers ",
                      "have noticed");
}

bool HasBrokers(const Sides& sides) {
  return std::ranges::any_of(
      sides, [](const Side& side) { return !side.brokers.empty(); });
}

void ReportSides(const ClusterContext& context, const LocalCluster& cluster,
                 const Sides& sides) {
  const absl::Time deadline =
      absl::Now() + context.timeout.value_or(HasBrokers(sides)
                                                 ? kBrokerNoticeTimeout
                                                 : kNoticeTimeout);
  const std::vector<uint64_t> removed = FindRemoved(cluster.directory());
  for (Side side : sides) {
    for (const uint64_t id : removed) std::erase(side.members, id);
    if (side == Side()) continue;
    const SideState state =
        WithProgress(context.console, "waiting for the servers to notice", [&] {
          SideState polled = PollSide(cluster, side);
          while (!polled.is_settled && absl::Now() < deadline) {
            absl::SleepFor(absl::Milliseconds(100));
            polled = PollSide(cluster, side);
          }
          return polled;
        });
    Json json = {{"members", side.members},
                 {"leader", state.leader},
                 {"settled", state.is_settled}};
    if (HasBrokers(sides)) {
      json["brokers"] = side.brokers;
      json["controller"] = state.controller;
    }
    context.console.Print(json, absl::StrCat(DescribeSides({side}), ": ",
                                             DescribeState(side, state)));
  }
}

}  // namespace

absl::Status RunPartition(const ClusterContext& context,
                          const std::vector<std::string>& words) {
  ASSIGN_OR_RETURN(const LocalCluster cluster, OpenFounded(context));
  ASSIGN_OR_RETURN(const Sides sides, ParseSides(context, cluster, words));
  RETURN_IF_ERROR(SetSides(cluster.directory(), cluster.file(), sides));
  ReportSides(context, cluster, sides);
  return absl::OkStatus();
}

absl::Status RunHeal(const ClusterContext& context) {
  ASSIGN_OR_RETURN(const LocalCluster cluster,
                   OpenCluster(context.console, context.directory));
  Side all = {.members = cluster.Ids()};
  if (HasBrokers(ReadSides(cluster.directory(), cluster.file()))) {
    all.brokers = cluster.BrokerIds();
  }
  RETURN_IF_ERROR(SetSides(cluster.directory(), cluster.file(), {}));
  ReportSides(context, cluster, {all});
  return absl::OkStatus();
}

}  // namespace quorate::tools
