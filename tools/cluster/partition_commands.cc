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
#include "absl/strings/str_split.h"
#include "absl/strings/string_view.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "coord/base/status_macros.h"
#include "coord/client/admin.h"
#include "coord/runtime/json.h"
#include "proto/coord/v1/admin.pb.h"
#include "tools/cluster/await_serving.h"
#include "tools/cluster/cluster_commands.h"
#include "tools/cluster/cluster_file.h"
#include "tools/cluster/links.h"
#include "tools/cluster/local_cluster.h"
#include "tools/cluster/process.h"
#include "tools/common/console.h"
#include "tools/common/failure.h"

namespace quorate::tools {
namespace {

constexpr absl::Duration kNoticeTimeout = absl::Seconds(20);
constexpr int64_t kSidePollTimeoutMs = 1'000;

absl::StatusOr<Sides> ParseSides(const ClusterContext& context,
                                 const ClusterFile& cluster,
                                 const std::vector<std::string>& words) {
  std::set<uint64_t> rest;
  for (const ClusterMember* member : cluster.Present()) rest.insert(member->id);
  Sides sides;
  for (const std::string& word : words) {
    std::vector<uint64_t>& side = sides.emplace_back();
    for (const absl::string_view name : absl::StrSplit(word, ',')) {
      ASSIGN_OR_RETURN(const ClusterNode node,
                       FindNode(context, cluster, std::string(name)));
      if (node.is_broker) {
        return UsageError(
            "only members can be partitioned; to silence a broker, use quorate "
            "cluster pause");
      }
      if (rest.erase(node.id) == 0) {
        return UsageError(
            absl::StrCat(NameOf(node), " is named twice, or was removed"));
      }
      side.push_back(node.id);
    }
    std::ranges::sort(side);
  }
  if (!rest.empty()) sides.emplace_back(rest.begin(), rest.end());
  if (sides.size() > 1) return sides;
  return UsageError("a partition needs at least two sides, as in: 1,2 3");
}

// What the running members of one side report.
struct SideState {
  uint64_t leader = 0;  // 0: none of them leads
  bool has_majority = false;
  bool is_settled = true;  // they serve if, and only if, they have a majority
};

bool AreMajority(const coord::v1::MembersResponse& all,
                 const std::set<uint64_t>& ids) {
  int lead = 0;
  int outgoing_lead = 0;
  for (const coord::v1::MemberInfo& member : all.members()) {
    const int vote = ids.contains(member.id()) ? 1 : -1;
    if (member.voter()) lead += vote;
    if (member.outgoing_voter()) outgoing_lead += vote;
  }
  return lead > 0 && (!all.joint() || outgoing_lead > 0);
}

SideState PollSide(const ClusterFile& cluster,
                   const std::vector<uint64_t>& side) {
  client::AdminOptions options{
      .endpoints = {}, .timeout_ms = kSidePollTimeoutMs, .tls = cluster.tls};
  std::vector<const ClusterMember*> running;
  std::set<uint64_t> ids;
  for (const ClusterMember* member : cluster.Present()) {
    if (std::ranges::count(side, member->id) == 0 ||
        StateOf(member->process) != ProcessState::kRunning) {
      continue;
    }
    running.push_back(member);
    ids.insert(cluster.IdInEnsemble(member->id));
    options.endpoints.push_back(member->address);
  }
  const auto admin = client::AdminClient::Create(std::move(options));
  if (!admin.ok()) return {};  // No member of this side runs.
  const auto all = (*admin)->Members();
  SideState state{.has_majority = all.ok() && AreMajority(*all, ids),
                  .is_settled = all.ok()};
  for (const ClusterMember* member : running) {
    const auto status = (*admin)->Status(member->address);
    const bool serves = status.ok() && status->serving();
    if (serves && status->role() == "leader") state.leader = member->id;
    if (serves != state.has_majority ||
        (serves && !ids.contains(status->leader_id()))) {
      state.is_settled = false;
    }
  }
  return state;
}

void ReportSides(const ClusterContext& context, const ClusterFile& cluster,
                 const Sides& sides) {
  const absl::Time deadline =
      absl::Now() + context.timeout.value_or(kNoticeTimeout);
  for (const std::vector<uint64_t>& side : sides) {
    const SideState state =
        WithProgress(context.console, "waiting for the members to notice", [&] {
          SideState polled = PollSide(cluster, side);
          while (!polled.is_settled && absl::Now() < deadline) {
            absl::SleepFor(absl::Milliseconds(100));
            polled = PollSide(cluster, side);
          }
          return polled;
        });
    std::string text = state.has_majority ? "no leader yet" : "no quorum";
    if (state.leader != 0) {
      text = absl::StrCat("member ", state.leader, " leads");
    }
    context.console.Print(
        {{"members", side},
         {"leader", state.leader},
         {"settled", state.is_settled}},
        absl::StrCat(DescribeSides({side}), ": ", text,
                     state.is_settled ? "" : "; not all members have noticed"));
  }
}

}  // namespace

absl::Status RunPartition(const ClusterContext& context,
                          const std::vector<std::string>& words) {
  ASSIGN_OR_RETURN(const LocalCluster cluster, OpenFounded(context));
  ASSIGN_OR_RETURN(const Sides sides,
                   ParseSides(context, cluster.file(), words));
  RETURN_IF_ERROR(SetSides(cluster.directory(), cluster.file(), sides));
  ReportSides(context, cluster.file(), sides);
  return absl::OkStatus();
}

absl::Status RunHeal(const ClusterContext& context) {
  ASSIGN_OR_RETURN(const LocalCluster cluster,
                   OpenCluster(context.console, context.directory));
  RETURN_IF_ERROR(SetSides(cluster.directory(), cluster.file(), {}));
  ReportSides(context, cluster.file(), {cluster.Ids()});
  return absl::OkStatus();
}

}  // namespace quorate::tools
