#include "tools/cluster/add_members.h"

#include <optional>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/time/clock.h"
#include "coord/base/status_macros.h"
#include "coord/consensus/membership/limits.h"
#include "coord/consensus/membership/rule.h"
#include "tools/cluster/await_serving.h"
#include "tools/cluster/cluster_status.h"
#include "tools/common/failure.h"
#include "tools/provision/contact.h"
#include "tools/provision/machine.h"

namespace quorate::tools {
namespace {

constexpr absl::Duration kAdmissionTimeout = absl::Seconds(60);
// Without the rules, the newcomers would have elected a leader long before.
constexpr absl::Duration kLeaderlessTimeout = absl::Seconds(10);

Json NewMemberJson(const ClusterMember& member) {
  return {{"member", member.id},
          {"address", member.address},
          {"zookeeper", member.ZooKeeperAddress()}};
}

// Replaces `timeout` if every newcomer says that it has no ensemble, and the
// old members have no leader to admit them.
absl::Status ExplainWait(const Console& console, const absl::Status& timeout,
                         EnsembleContact& ensemble,
                         const std::vector<std::string>& newcomers) {
  if (KindOf(timeout) != "Timeout" || ensemble.Look().ok()) return timeout;
  for (const auto& [address, status] : ensemble.AskAll(newcomers)) {
    if (!status.ok() || !status->ensemble_id().empty()) return timeout;
  }
  const std::string text = absl::StrCat(
      "the newcomers wait and have no leader: ", consensus::kWhyNewcomersWait);
  console.Remark(text);
  return WithHint(KindError(absl::StatusCode::kUnavailable, "NoLeader", text),
                  "they join once the old members have a leader; see quorate "
                  "cluster status");
}

}  // namespace

absl::Status RunAdd(const ClusterContext& context, int64_t count) {
  ASSIGN_OR_RETURN(LocalCluster cluster, OpenFounded(context));
  for (int64_t i = 0; i < count; ++i) {
    ASSIGN_OR_RETURN(const uint64_t id, cluster.Add());
    RETURN_IF_ERROR(StartMember(context.console, cluster, id,
                                WaitFor::kAdmitted,
                                context.timeout.value_or(kAdmissionTimeout)));
    const ClusterMember& member = cluster.file().members.back();
    context.console.Print(
        NewMemberJson(member),
        absl::StrCat("member ", id, " runs at ", member.address,
                     " and was admitted as a learner; to promote it: quorate "
                     "member promote ",
                     id, " --retry-for 1m", context.console.destination_flags));
  }
  return absl::OkStatus();
}

absl::Status RunAddListed(const ClusterContext& context, int64_t count) {
  ASSIGN_OR_RETURN(LocalCluster cluster, OpenFounded(context));
  const ClusterFile& file = cluster.file();
  ASSIGN_OR_RETURN(ClusterFile known, LoadWithRemovals(context));
  for (const uint64_t id : cluster.Ids()) {
    if (known.Find(id)->retired) RETURN_IF_ERROR(cluster.Retire(id));
  }
  const int64_t listed = std::ssize(file.Present()) + count;
  if (listed > int64_t{consensus::kMaxVoters}) {
    return UsageError(absl::StrCat("a list has at most ", consensus::kMaxVoters,
                                   " members, not ", listed,
                                   "; lower --count"));
  }
  EnsembleContact ensemble(
      {.endpoints = file.MemberAddresses(), .tls = file.tls});
  const auto before = WithProgress(context.console, "asking the old members",
                                   [&] { return ensemble.Look(); });
  std::vector<uint64_t> ids;
  std::vector<std::string> addresses;
  for (int64_t i = 0; i < count; ++i) {
    ASSIGN_OR_RETURN(ids.emplace_back(), cluster.Add());
    addresses.push_back(file.members.back().address);
  }
  for (const uint64_t id : ids)
    RETURN_IF_ERROR(cluster.Start(id, /*lists_all=*/true));
  const std::string names = absl::StrCat("{", absl::StrJoin(ids, " "), "}");
  context.console.Remark(
      absl::StrCat("started ", names, " with empty disks and a list of all ",
                   listed, " members; they are ",
                   2 * count > listed ? "a" : "no", " majority of that list"));

  std::optional<EndedMember> ended;
  RETURN_IF_ERROR(AwaitMembers(context.console, cluster, ids, WaitFor::kAnswers,
                               absl::Now() + kAdmissionTimeout, &ended));
  const absl::Duration timeout = context.timeout.value_or(
      before.ok() ? kAdmissionTimeout : kLeaderlessTimeout);
  const absl::Status admitted =
      AwaitMembers(context.console, cluster, ids, WaitFor::kAdmitted,
                   absl::Now() + timeout, &ended);
  if (!admitted.ok())
    return ExplainWait(context.console, admitted, ensemble, addresses);
  ASSIGN_OR_RETURN(const auto after, ensemble.AwaitLeader(timeout));
  // A member keeps its ensemble for ever, so none of these has founded another.
  Json members = Json::array();
  for (const ClusterMember* member : file.Present()) {
    if (member->id < ids.front()) continue;
    if (FindMember(after, member->id) == nullptr) {
      return LocalError(absl::StrCat("member ", member->id, " is not in ",
                                     after.configuration(), "; see its log"));
    }
    members.push_back(NewMemberJson(*member));
  }
  const bool is_same = before.ok() && before->leader_id() == after.leader_id();
  context.console.Print(
      {{"members", members},
       {"leader_id", after.leader_id()},
       {"same_leader", is_same},
       {"configuration", after.configuration()}},
      absl::StrCat(
          "they elected no leader of their own: ", consensus::kWhyNewcomersWait,
          "\nmember ", after.leader_id(),
          is_same ? " still leads" : " leads now",
          ", and they were admitted as learners: ", after.configuration()));
  return absl::OkStatus();
}

}  // namespace quorate::tools
