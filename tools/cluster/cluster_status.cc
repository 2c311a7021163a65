#include "tools/cluster/cluster_status.h"

#include <algorithm>
#include <ostream>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "coord/base/status_macros.h"
#include "coord/client/admin.h"
#include "coord/client/error.h"
#include "coord/runtime/posix_file_system.h"
#include "coord/storage/hard_state_file.h"
#include "tools/cluster/cluster_brokers.h"
#include "tools/cluster/cluster_ensembles.h"
#include "tools/cluster/links.h"
#include "tools/cluster/orphans.h"
#include "tools/common/failure.h"
#include "tools/common/parallel.h"
#include "tools/common/table.h"
#include "tools/provision/contact.h"
#include "tools/provision/machine.h"

namespace quorate::tools {
namespace {

constexpr int64_t kStatusTimeoutMs = 1000;

auto ClientFor(const ClusterFile& cluster, std::vector<std::string> endpoints) {
  return client::AdminClient::Create({.endpoints = std::move(endpoints),
                                      .timeout_ms = kStatusTimeoutMs,
                                      .tls = cluster.tls});
}

// The membership as `seen` know it. It is empty if no admitted member runs.
absl::StatusOr<coord::v1::MembersResponse> AskMembership(
    const ClusterFile& cluster, const std::vector<SeenMember>& seen) {
  std::vector<std::string> admitted;
  for (const SeenMember& one : seen) {
    if (one.Runs() && !one.WaitsToJoin())
      admitted.push_back(one.member.address);
  }
  if (admitted.empty()) return coord::v1::MembersResponse();
  ASSIGN_OR_RETURN(const auto admin, ClientFor(cluster, std::move(admitted)));
  return admin->Members();
}

// The leader's list. It is empty without a leader, and during a change, which
// may still be rolled back.
coord::v1::MembersResponse AskSettledMembership(const std::string& directory,
                                                const ClusterFile& cluster) {
  std::string address;
  std::pair<uint32_t, bool> best;
  for (const SeenMember& one : LookAtMembers(cluster)) {
    if (!one.Serves()) continue;
    const std::pair rank(one.status->epoch(), one.Leads());
    if (rank < best) continue;
    best = rank;
    address = one.member.address;
  }
  if (address.empty()) return {};
  const auto members = EnsembleContact({.endpoints = {address},
                                        .timeout_ms = kStatusTimeoutMs,
                                        .tls = cluster.tls})
                           .Look();
  if (!members.ok() || !IsSettled(*members) ||
      members->ensemble_id() != EnsembleIn(directory)) {
    return {};
  }
  return *members;
}

const char* StateName(ProcessState state) {
  switch (state) {
    case ProcessState::kGone:
      return "stopped";
    case ProcessState::kRunning:
      return "running";
    case ProcessState::kPaused:
      return "paused";
  }
  return "";
}

std::string RoleText(const SeenMember& seen) {
  if (seen.state != ProcessState::kRunning) return "";
  if (!seen.status.ok()) return "does not answer";
  return absl::StrCat(seen.status->role(),
                      seen.status->serving() ? "" : ", not serving",
                      seen.status->unsafe() ? ", UNSAFE" : "");
}

// A refusal is an answer too.
bool HasReplied(const SeenBroker& seen) {
  return seen.image.ok() || client::ErrorInfoOf(seen.image.status());
}

std::string RoleText(const SeenBroker& seen) {
  if (seen.state != ProcessState::kRunning) return "";
  const char* role = seen.IsController() ? "controller" : "broker";
  if (seen.is_out_of_date) role = "broker, out of date";
  if (!seen.image.ok())
    role = HasReplied(seen) ? "not ready" : "does not answer";
  if (client::IsError(seen.image.status(), "WrongEnsemble"))
    role = "in another ensemble";
  return absl::StrCat(role, seen.unsafe ? ", UNSAFE" : "");
}

Json StatusJson(const SeenMember& seen) {
  const ClusterMember& member = seen.member;
  const bool gone = seen.state == ProcessState::kGone;
  Json json = {{"id", member.id},
               {"process", StateName(seen.state)},
               {"pid", gone ? 0 : member.process.pid},
               {"address", member.address},
               {"metrics", member.metrics},
               {"answers", seen.status.ok()},
               {"retired", member.retired},
               {"zookeeper", member.ZooKeeperAddress()},
               {"member_id",
                member.successor_id != 0 ? member.successor_id : member.id}};
  if (seen.status.ok()) {
    json["role"] = seen.status->role();
    json["serving"] = seen.status->serving();
    json["unsafe"] = seen.status->unsafe();
  }
  return json;
}

Json StatusJson(const SeenBroker& seen) {
  const ClusterBroker& broker = seen.broker;
  const bool gone = seen.state == ProcessState::kGone;
  const bool has_image =
      seen.image.ok() || KindOf(seen.image.status()) == "WrongEnsemble";
  Json json = {{"broker", broker.id},
               {"process", StateName(seen.state)},
               {"pid", gone ? 0 : broker.process.pid},
               {"address", broker.address},
               {"metrics", broker.metrics},
               {"answers", has_image}};
  if (has_image) {
    json["controller"] = seen.IsController();
    json["unsafe"] = seen.unsafe;
  }
  return json;
}

void PrintStatus(const Console& console, const std::vector<SeenMember>& members,
                 const std::vector<SeenBroker>& brokers) {
  Table table(
      {"MEMBER", "PROCESS", "PID", "ROLE", "ADDRESS", "METRICS", "ZOOKEEPER"});
  std::vector<uint64_t> retired;
  std::string new_ids;
  const auto add = [&table](const std::string& name, const auto& server,
                            const auto& seen, const std::string& zookeeper) {
    const bool gone = seen.state == ProcessState::kGone;
    table.Add({name, StateName(seen.state),
               gone ? "" : absl::StrCat(server.process.pid), RoleText(seen),
               server.address, server.metrics, zookeeper});
  };
  for (const SeenMember& seen : members) {
    const ClusterMember& member = seen.member;
    if (member.retired) {
      retired.push_back(member.id);
      continue;
    }
    if (member.successor_id != 0) {
      absl::StrAppend(&new_ids, "member ", member.id, " has the new id ",
                      member.successor_id,
                      " in the ensemble; the cluster commands accept both\n");
    }
    add(absl::StrCat(member.id), member, seen, member.ZooKeeperAddress());
    if (!seen.status.ok()) table.PaintLast(Colour::kYellow);
    if (seen.Leads()) table.PaintLast(Colour::kGreen);
  }
  for (const SeenBroker& seen : brokers) {
    add(BrokerName(seen.broker.id), seen.broker, seen, "");
    if (!seen.image.ok()) table.PaintLast(Colour::kYellow);
    if (seen.IsController()) table.PaintLast(Colour::kGreen);
  }
  table.Print(console);
  if (!new_ids.empty()) console.out << "\n" << new_ids;
  if (!retired.empty()) {
    console.out << "\npermanently removed: " << absl::StrJoin(retired, ", ")
                << "\n";
  }
  console.out << std::flush;
}

}  // namespace

std::vector<SeenMember> LookAtMembers(const ClusterFile& cluster) {
  const auto admin = ClientFor(cluster, cluster.MemberAddresses());
  return AskInParallel(cluster.members, [&](const ClusterMember& member) {
    SeenMember seen{.member = member, .state = StateOf(member.process)};
    if (seen.Runs() && admin.ok())
      seen.status = (*admin)->Status(member.address);
    return seen;
  });
}

absl::StatusOr<bool> HasQuorum(const ClusterFile& cluster,
                               const std::vector<SeenMember>& seen) {
  ASSIGN_OR_RETURN(const auto all, AskMembership(cluster, seen));
  std::set<uint64_t> running;
  for (const SeenMember& one : seen) {
    if (one.Runs()) running.insert(cluster.IdInEnsemble(one.member.id));
  }
  int lead = 0;
  int outgoing_lead = 0;
  for (const coord::v1::MemberInfo& member : all.members()) {
    const int vote = running.contains(member.id()) ? 1 : -1;
    if (member.voter()) lead += vote;
    if (member.outgoing_voter()) outgoing_lead += vote;
  }
  return lead > 0 && (!all.joint() || outgoing_lead > 0);
}

std::vector<uint64_t> FindHeldBack(const ClusterFile& cluster) {
  const std::vector<SeenMember> seen = LookAtMembers(cluster);
  if (std::ranges::none_of(seen, &SeenMember::Leads)) return {};
  const auto all = AskMembership(cluster, seen);
  if (!all.ok() || std::count_if(all->members().begin(), all->members().end(),
                                 IsLearner) < all->limits().max_learners()) {
    return {};
  }
  std::vector<uint64_t> ids;
  for (const SeenMember& one : seen) {
    // A machine that has lost its disk is still listed, and needs no new place.
    if (one.WaitsToJoin() &&
        !FindMachineAt(MachinesOf(*all), one.member.address))
      ids.push_back(one.member.id);
  }
  return ids;
}

std::string UsableConnectString(const ClusterFile& cluster) {
  if (std::ranges::none_of(cluster.members, &ClusterMember::joins))
    return cluster.ConnectString();
  const std::vector<SeenMember> seen = LookAtMembers(cluster);
  const auto all =
      AskMembership(cluster, seen).value_or(coord::v1::MembersResponse());
  std::vector<uint64_t> left_out;
  for (const SeenMember& one : seen) {
    const auto* info = FindMember(all, cluster.IdInEnsemble(one.member.id));
    if (one.WaitsToJoin() || (one.member.lists_all && info && IsLearner(*info)))
      left_out.push_back(one.member.id);
  }
  return cluster.ConnectString(left_out);
}

std::vector<uint64_t> FindRemoved(const std::string& directory) {
  const absl::StatusOr<ClusterFile> cluster = LoadCluster(directory);
  if (!cluster.ok() || cluster->Rejoins()) return {};
  const auto members = AskSettledMembership(directory, *cluster);
  const std::vector<Machine> machines = MachinesOf(members);
  std::vector<uint64_t> removed;
  for (const ClusterMember* member : cluster->Present()) {
    if (member->knows_removal ||
        (FindMachine(machines, member->id) == nullptr &&
         WasRemoved(members, cluster->IdInEnsemble(member->id)))) {
      removed.push_back(member->id);
    }
  }
  // A cluster.json without members could not be read again.
  if (removed.size() == cluster->Present().size()) removed.clear();
  return removed;
}

std::vector<uint64_t> FindRemovedForGood(const std::string& directory) {
  const ClusterFile cluster = LoadCluster(directory).value_or(ClusterFile());
  // This comes first, because an empty member may join at any moment.
  std::vector<const ClusterMember*> empty = cluster.Present();
  std::erase_if(empty, [&](const ClusterMember* member) {
    const auto slot =
        storage::ReadHardState(*storage::MakePosixFileSystem(),
                               MemberDataDirectory(directory, member->id));
    return member->knows_removal ||
           (slot.ok() && !slot->state.ensemble.IsNone());
  });
  std::vector<uint64_t> removed = FindRemoved(directory);
  for (const ClusterMember* member : empty) std::erase(removed, member->id);
  return removed;
}

absl::StatusOr<ClusterFile> LoadWithRemovals(const ClusterContext& context) {
  ASSIGN_OR_RETURN(ClusterFile cluster, LoadCluster(context.directory));
  const auto has_stopped = [](const ClusterMember* member) {
    return member != nullptr && StateOf(member->process) == ProcessState::kGone;
  };
  if (std::ranges::none_of(cluster.Present(), has_stopped)) return cluster;
  for (const uint64_t id : FindRemoved(context.directory)) {
    ClusterMember* member = cluster.Find(id);
    if (has_stopped(member)) member->retired = true;
  }
  return cluster;
}

absl::Status RunClusterStatus(const ClusterContext& context) {
  ASSIGN_OR_RETURN(const ClusterFile cluster, LoadWithRemovals(context));
  RETURN_IF_ERROR(CheckServersVisible(context.directory, cluster));
  const Console& console = context.console;
  const auto [members, brokers] =
      WithProgress(console, "waiting for the members", [&] {
        return std::pair{LookAtMembers(cluster),
                         LookAtBrokers(context.directory, cluster)};
      });
  if (console.json) {
    for (const SeenMember& seen : members) console.Print(StatusJson(seen));
    for (const SeenBroker& seen : brokers) console.Print(StatusJson(seen));
  } else {
    PrintStatus(console, members, brokers);
  }
  if (const Sides sides = ReadSides(context.directory, cluster);
      !sides.empty()) {
    console.Warn(absl::StrCat("the cluster is partitioned into ",
                              DescribeSides(sides), "; quorate cluster heal",
                              console.destination_flags,
                              " restores the links"));
  }
  const std::string split = DescribeSplit(context.directory, cluster);
  return split.empty() ? absl::OkStatus() : LocalError(split);
}

absl::Status RunConnectString(const ClusterContext& context) {
  ASSIGN_OR_RETURN(const ClusterFile cluster, LoadWithRemovals(context));
  // The founders' ports do not depend on their processes.
  if (std::ranges::any_of(cluster.members, &ClusterMember::joins))
    RETURN_IF_ERROR(CheckServersVisible(context.directory, cluster));
  const std::string hosts = UsableConnectString(cluster);
  if (hosts.empty()) {
    return LocalError(absl::StrCat(
        "no member has a ZooKeeper port, because an earlier release started "
        "them; restart them with the current coordd: quorate cluster "
        "rolling-restart --dir ",
        context.directory));
  }
  context.console.Print({{"connect_string", hosts}}, hosts);
  return absl::OkStatus();
}

}  // namespace quorate::tools
