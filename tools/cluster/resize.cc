#include "tools/cluster/resize.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/time/time.h"
#include "coord/base/status_macros.h"
#include "proto/coord/v1/admin.pb.h"
#include "tools/cluster/await_serving.h"
#include "tools/cluster/cluster_file.h"
#include "tools/cluster/local_cluster.h"
#include "tools/cluster/process.h"
#include "tools/common/console.h"
#include "tools/common/failure.h"
#include "tools/provision/apply.h"
#include "tools/provision/contact.h"
#include "tools/provision/declaration.h"
#include "tools/provision/provisioner.h"

namespace quorate::tools {
namespace {

using coord::v1::MembersResponse;

absl::StatusOr<MembersResponse> Look(const ClusterContext& context,
                                     const ClusterFile& file,
                                     const ApplyOptions& apply) {
  EnsembleContact::Options options;
  options.ensemble_id = apply.contact.ensemble_id;
  options.endpoints = file.MemberAddresses();
  options.tls = apply.contact.tls;
  EnsembleContact ensemble(std::move(options));
  const Progress progress(context.console, "waiting for the leader");
  return ensemble.AwaitLeader(apply.provision.patience);
}

// As a member of the declaration; nullptr: it is none.
const DeclaredMember* Find(const Declaration& declaration, uint64_t id) {
  const auto found = std::find_if(
      declaration.members.begin(), declaration.members.end(),
      [id](const DeclaredMember& member) { return member.id == id; });
  return found == declaration.members.end() ? nullptr : &*found;
}

void Leave(Declaration& declaration, uint64_t id) {
  std::erase_if(declaration.members,
                [id](const DeclaredMember& m) { return m.id == id; });
}

// Members of the cluster that could take a place: those that were made and do
// not vote, but `except`; learners only to become voters.
std::vector<uint64_t> Spare(const LocalCluster& cluster,
                            const MembersResponse& members,
                            const Declaration& present, bool to_vote,
                            uint64_t except) {
  std::vector<uint64_t> spare;
  for (const uint64_t id : cluster.Ids()) {
    const uint64_t own = cluster.file().IdInEnsemble(id);
    const DeclaredMember* member = Find(present, own);
    const bool free = member == nullptr || (to_vote && !member->voter);
    if (free && own != except && !WasRemoved(members, own)) spare.push_back(id);
  }
  return spare;
}

// Starts the member if it does not run, and declares it.
absl::Status StartAndDeclare(const ClusterContext& context,
                             LocalCluster& cluster, uint64_t id, bool voter,
                             Declaration& declaration) {
  ASSIGN_OR_RETURN(const ProcessState state, cluster.StateOfMember(id));
  if (state == ProcessState::kGone) {
    RETURN_IF_ERROR(
        StartMember(context.console, cluster, id, WaitFor::kAnswers));
  }
  const uint64_t own = cluster.file().IdInEnsemble(id);
  Leave(declaration, own);
  for (const ClusterMember& member : cluster.file().members) {
    if (member.id != id) continue;
    declaration.members.push_back(
        {.id = own, .address = member.address, .voter = voter});
  }
  return absl::OkStatus();
}

// Starts and declares `count` of the `spare` members, and new ones if there are
// fewer.
absl::Status BringIn(const ClusterContext& context, LocalCluster& cluster,
                     std::vector<uint64_t> spare, size_t count, bool voters,
                     Declaration& declaration) {
  while (spare.size() < count) {
    ASSIGN_OR_RETURN(const uint64_t id, cluster.Add());
    spare.push_back(id);
  }
  spare.resize(count);
  for (const uint64_t id : spare) {
    RETURN_IF_ERROR(StartAndDeclare(context, cluster, id, voters, declaration));
  }
  return absl::OkStatus();
}

// Makes the ensemble so, and ends the processes of those that were removed.
absl::Status Settle(const ClusterContext& context,
                    const Declaration& declaration,
                    const ApplyOptions& options) {
  absl::Status status = ApplyDeclaration(context.console, declaration, options);
  if (!status.ok()) return status;
  ASSIGN_OR_RETURN(LocalCluster cluster, OpenFounded(context));
  ASSIGN_OR_RETURN(const MembersResponse members,
                   Look(context, cluster.file(), options));
  const Progress progress(context.console, "stopping the removed members");
  for (const uint64_t id : cluster.Ids()) {
    if (!WasRemoved(members, cluster.file().IdInEnsemble(id))) continue;
    status = cluster.Retire(id);
    if (!status.ok()) return status;
  }
  return absl::OkStatus();
}

// What Resize() gives to a command to plan its change with.
struct Plan {
  LocalCluster& cluster;
  const MembersResponse& members;
  const Declaration before;
  // Only the members that join or leave: other commands may change the
  // membership while this one waits.
  Declaration change = {};

  int64_t voters() const { return static_cast<int64_t>(before.VoterCount()); }
};

absl::Status Resize(const ClusterContext& context, const ApplyOptions& options,
                    const std::function<absl::Status(Plan&)>& make_plan) {
  Declaration change;
  {
    // Not held while the rules let time pass: others may want to kill a member.
    ASSIGN_OR_RETURN(LocalCluster cluster, OpenFounded(context));
    ASSIGN_OR_RETURN(const MembersResponse members,
                     Look(context, cluster.file(), options));
    Plan plan{cluster, members, DeclarationOf(members)};
    plan.change.ensemble_id = plan.before.ensemble_id;
    plan.change.leaving.emplace();
    RETURN_IF_ERROR(make_plan(plan));
    change = std::move(plan.change);
  }
  return Settle(context, change, options);
}

}  // namespace

absl::Status RunGrow(const ClusterContext& context, int64_t voters,
                     const ApplyOptions& options) {
  return Resize(context, options, [&](Plan& plan) {
    if (plan.voters() > voters) {
      return UsageError(absl::StrCat(
          "there are ", plan.voters(), " voters, more than ", voters,
          "; to remove some: quorate cluster shrink ", voters));
    }
    RemarkIfEven(context.console, static_cast<size_t>(voters));
    return BringIn(
        context, plan.cluster,
        Spare(plan.cluster, plan.members, plan.before, /*to_vote=*/true, 0),
        static_cast<size_t>(voters - plan.voters()), /*voters=*/true,
        plan.change);
  });
}

absl::Status RunShrink(const ClusterContext& context, int64_t voters,
                       const ApplyOptions& options) {
  return Resize(context, options, [&](Plan& plan) {
    if (plan.voters() < voters) {
      return UsageError(
          absl::StrCat("there are ", plan.voters(), " voters, fewer than ",
                       voters, "; to add some: quorate cluster grow ", voters));
    }
    RemarkIfEven(context.console, static_cast<size_t>(voters));
    // The leader stays, whoever does not run goes first, then the newest.
    std::vector<std::tuple<bool, bool, uint64_t>> ranks;
    for (const DeclaredMember& member : plan.before.members) {
      if (!member.voter) continue;
      const absl::StatusOr<ProcessState> state =
          plan.cluster.StateOfMember(member.id);
      const bool gone = state.ok() && *state == ProcessState::kGone;
      ranks.emplace_back(member.id != plan.members.leader_id(), gone,
                         member.id);
    }
    std::sort(ranks.rbegin(), ranks.rend());
    ranks.resize(static_cast<size_t>(plan.voters() - voters));
    for (const auto& [stays, gone, id] : ranks) {
      plan.change.leaving->push_back(id);
    }
    return absl::OkStatus();
  });
}

absl::Status RunReplace(const ClusterContext& context, int64_t id,
                        const ApplyOptions& options) {
  const auto old = static_cast<uint64_t>(id);
  return Resize(context, options, [&](Plan& plan) {
    plan.change.leaving = {old};
    if (const DeclaredMember* member = Find(plan.before, old)) {
      return BringIn(
          context, plan.cluster,
          Spare(plan.cluster, plan.members, plan.before, member->voter, old), 1,
          member->voter, plan.change);
    }
    // If it is gone already, only its process may be left to be stopped.
    if (WasRemoved(plan.members, old)) return absl::OkStatus();
    return UsageError(absl::StrCat(
        "the ensemble has no member ", id, "; its members are ",
        absl::StrJoin(plan.before.members, ", ",
                      [](std::string* out, const DeclaredMember& other) {
                        absl::StrAppend(out, other.id);
                      })));
  });
}

}  // namespace quorate::tools
