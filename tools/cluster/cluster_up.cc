#include "tools/cluster/cluster_up.h"

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <ostream>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "coord/base/ids.h"
#include "coord/base/status_macros.h"
#include "coord/base/zxid.h"
#include "coord/runtime/json.h"
#include "proto/coord/v1/admin.pb.h"
#include "tools/cluster/await_serving.h"
#include "tools/cluster/cluster_brokers.h"
#include "tools/cluster/cluster_ensembles.h"
#include "tools/cluster/cluster_file.h"
#include "tools/cluster/cluster_status.h"
#include "tools/cluster/find_program.h"
#include "tools/cluster/links.h"
#include "tools/cluster/local_cluster.h"
#include "tools/cluster/log_size.h"
#include "tools/cluster/orphans.h"
#include "tools/cluster/process.h"
#include "tools/cluster/restore_file.h"
#include "tools/common/atomic_file.h"
#include "tools/common/console.h"
#include "tools/common/failure.h"
#include "tools/common/interrupt.h"
#include "tools/common/table.h"
#include "tools/common/text.h"
#include "tools/provision/contact.h"
#include "tools/provision/machine.h"

namespace quorate::tools {
namespace {

// How often another program may be quicker to take a port.
constexpr int kPortAttempts = 5;
constexpr int64_t kDefaultMembers = 3;

absl::Status StartAll(LocalCluster& cluster, const std::vector<uint64_t>& ids) {
  for (const uint64_t id : ids) {
    RETURN_IF_ERROR(cluster.Start(id));
  }
  return absl::OkStatus();
}

absl::Status RetireAndReport(const Console& console, LocalCluster& cluster,
                             uint64_t id) {
  RETURN_IF_ERROR(cluster.Retire(id));
  console.Remark(absl::StrCat(
      "member ", id,
      " was removed from the ensemble, so it is retired and will not be "
      "started again; to add another: quorate cluster add --dir ",
      cluster.directory()));
  return absl::OkStatus();
}

// Members have ended because they may never run again, and the others serve. If
// those say that it was because they were removed, all is well; else `why`.
absl::Status RetireRemoved(const Console& console, LocalCluster& cluster,
                           const std::vector<uint64_t>& serving,
                           const std::vector<uint64_t>& resigned,
                           const absl::Status& why) {
  EnsembleContact::Options options;
  for (const ClusterMember& member : cluster.file().members) {
    if (std::find(serving.begin(), serving.end(), member.id) != serving.end()) {
      options.endpoints.push_back(member.address);
    }
  }
  options.tls = cluster.file().tls;
  EnsembleContact ensemble(std::move(options));
  const absl::StatusOr<coord::v1::MembersResponse> members = ensemble.Look();
  if (!members.ok()) return why;
  for (const uint64_t id : resigned) {
    if (!WasRemoved(*members, cluster.file().IdInEnsemble(id))) return why;
    RETURN_IF_ERROR(RetireAndReport(console, cluster, id));
  }
  return absl::OkStatus();
}

// Those that run already, beside `ids`.
std::vector<uint64_t> OthersThatRun(const LocalCluster& cluster,
                                    const std::vector<uint64_t>& ids) {
  std::vector<uint64_t> others;
  for (const ClusterMember* member : cluster.file().Present()) {
    if (std::find(ids.begin(), ids.end(), member->id) == ids.end() &&
        StateOf(member->process) == ProcessState::kRunning) {
      others.push_back(member->id);
    }
  }
  return others;
}

std::vector<uint64_t> StoppedMembers(const LocalCluster& cluster,
                                     const std::vector<uint64_t>& left_out) {
  std::vector<uint64_t> stopped;
  for (const ClusterMember* member : cluster.file().Present()) {
    if (StateOf(member->process) == ProcessState::kGone &&
        std::ranges::count(left_out, member->id) == 0) {
      stopped.push_back(member->id);
    }
  }
  return stopped;
}

// Waits until the members serve, but for those that were removed from the
// ensemble while they were down.
absl::Status AwaitServing(const ClusterContext& context, LocalCluster& cluster,
                          std::vector<uint64_t> ids, absl::Time deadline,
                          const Interrupt& interrupt,
                          std::optional<EndedMember>* ended) {
  const std::vector<uint64_t> others = OthersThatRun(cluster, ids);
  std::vector<uint64_t> resigned;
  absl::Status why;  // of the first of them
  while (!ids.empty()) {
    absl::Status status =
        AwaitMembers(context.console, cluster, ids, WaitFor::kServingOrRemoved,
                     deadline, ended, &interrupt);
    if (status.ok()) break;
    const bool resigns = ended->has_value() && ids.size() + others.size() > 1 &&
                         ((*ended)->exit_code == kStoppedForGood ||
                          (*ended)->exit_code == kCannotUseDirectory);
    if (!resigns) return resigned.empty() ? status : why;
    if (resigned.empty()) why = std::move(status);
    resigned.push_back((*ended)->id);
    std::erase(ids, (*ended)->id);
  }
  if (resigned.empty()) return absl::OkStatus();
  ids.insert(ids.end(), others.begin(), others.end());
  return RetireRemoved(context.console, cluster, ids, resigned, why);
}

// Flags that a member does not understand are not kept in a new cluster: each
// further `up` would fail with them. Returns what to say about it.
absl::StatusOr<std::string> ForgetBadFlags(
    LocalCluster& cluster, const std::optional<EndedMember>& ended) {
  const bool are_bad = ended && ended->exit_code == kBadFlags &&
                       !WithoutDefaultLogSize(cluster.file().flags).empty() &&
                       cluster.MayChangeFlags();
  if (!are_bad) return std::string();
  RETURN_IF_ERROR(cluster.SetFlags({}));
  return "; none of the given flags was saved, so pass the correct ones again";
}

// Which members run now that `ids` do no more.
std::string WhatRuns(const LocalCluster& cluster,
                     const std::vector<uint64_t>& ids) {
  const std::vector<uint64_t> others = OthersThatRun(cluster, ids);
  if (others.empty()) return "; the members were stopped again";
  return absl::StrCat("; members still running: ", absl::StrJoin(others, ", "));
}

// Starts `ids`, which are all founders of a new cluster, or any of an old one.
absl::Status StartAndAwait(const ClusterContext& context, LocalCluster& cluster,
                           const std::vector<uint64_t>& ids, bool may_move,
                           absl::Time deadline, const Interrupt& interrupt) {
  for (int attempt = 1;; ++attempt) {
    std::optional<EndedMember> ended;
    absl::Status status = StartAll(cluster, ids);
    if (status.ok()) {
      status = AwaitServing(context, cluster, ids, deadline, interrupt, &ended);
    }
    if (status.ok()) return cluster.SetFounded();
    const bool taken = ended && ended->exit_code == kCannotListen;
    // Too slow is not dead: they may serve yet.
    if (!ended && KindOf(status) == "Timeout") return status;
    absl::Status stopped;
    {
      const Progress progress(context.console, "stopping the members");
      stopped = cluster.Stop(ids);
    }
    if (!stopped.ok()) return stopped;
    if (!taken || attempt == kPortAttempts) {
      ASSIGN_OR_RETURN(const std::string flags, ForgetBadFlags(cluster, ended));
      return LocalError(
          absl::StrCat(status.message(), WhatRuns(cluster, ids), flags));
    }
    if (may_move && !cluster.HoldsEnsemble()) {
      context.console.Remark("another process took a port; trying other ports");
      RETURN_IF_ERROR(cluster.ChooseOtherPorts());
    } else if (attempt == 1) {
      // It may be one that a client of anything was given for a moment.
      context.console.Remark(
          absl::StrCat("another process is using a port of member ", ended->id,
                       ", whose address cannot change; trying again"));
    }
  }
}

void Print(const Console& console, const LocalCluster& cluster) {
  const ClusterFile& file = cluster.file();
  Json json = {{"dir", cluster.directory()}, {"members", Json::array()}};
  Table table({"MEMBER", "ADDRESS", "METRICS", "PID", "LOG"});
  const std::string scheme = file.tls.empty() ? "http://" : "https://";
  const std::string page = scheme + file.Present().front()->metrics + "/";
  json["status_page"] = page;
  const auto add = [&](const char* key, const std::string& name,
                       const auto& node, const std::string& log) -> Json {
    table.Add({name, node.address, scheme + node.metrics + "/metrics",
               absl::StrCat(node.process.pid), log});
    return {{key, node.id},
            {"address", node.address},
            {"metrics", node.metrics},
            {"pid", node.process.pid},
            {"log", log}};
  };
  for (const ClusterMember* member : file.Present()) {
    Json row = add("id", absl::StrCat(member->id), *member,
                   MemberLogPath(cluster.directory(), member->id));
    row["zookeeper"] = member->ZooKeeperAddress();
    json["members"].push_back(std::move(row));
  }
  for (const ClusterBroker& broker : file.brokers) {
    json["brokers"].push_back(
        add("broker", BrokerName(broker.id), broker,
            BrokerLogPath(cluster.directory(), broker.id)));
  }
  if (console.json) return console.Print(json);
  table.Print(console);
  console.out << "\n";
  if (!file.tls.empty())
    console.out << "certificates are in " << TlsDirectory(cluster.directory())
                << "\n";
  console.out << "status page at " << page << "\n";
  if (const std::string hosts = UsableConnectString(file); !hosts.empty()) {
    console.out << "ZooKeeper clients connect to " << hosts << "\n";
  }
  console.out << "serving at " << absl::StrJoin(file.MemberAddresses(), ",")
              << std::endl;
  if (file.brokers.empty()) return;
  console.out << "brokers at " << absl::StrJoin(file.BrokerAddresses(), ",")
              << std::endl;
}

// The data of the only member, before it is started.
absl::Status RestoreInto(const ClusterContext& context, LocalCluster& cluster,
                         const std::string& snapshot) {
  absl::Status status = cluster.SetRestored();
  if (!status.ok()) return status;
  const ClusterMember& member = *cluster.file().Present().front();
  const std::string home = MemberDirectory(cluster.directory(), member.id);
  std::error_code error;
  std::filesystem::create_directories(home, error);
  const absl::StatusOr<Restored> restored = RestoreFile(
      context.console, {.file = snapshot,
                        .directory = absl::StrCat(home, "/data"),
                        .id = member.id,
                        .address = member.address,
                        .require_tls = !cluster.file().tls.empty()});
  if (!restored.ok()) {
    status = cluster.Forget();
    return status.ok() ? restored.status() : status;
  }
  context.console.Remark(
      absl::StrCat("restored ", ToString(restored->zxid), " as ensemble ",
                   ToString(restored->ensemble), ", which names ",
                   ToString(restored->parent),
                   " as its parent; grow it with quorate cluster add and "
                   "quorate member promote"));
  return absl::OkStatus();
}

// The members serve: now the brokers, if there are any, and what it has come
// to.
absl::Status FinishUp(const ClusterContext& context, LocalCluster& cluster,
                      const std::string& brokerd, const UpOptions& options,
                      absl::Time deadline, const Interrupt& interrupt) {
  absl::Status status = BringBrokersUp(context, cluster, brokerd,
                                       options.brokers, deadline, interrupt);
  if (status.ok()) Print(context.console, cluster);
  return status;
}

// What an `up --from-snapshot` has left that was cut short: nothing ran yet.
absl::Status ForgetHalfRestored(const std::string& directory) {
  if (!FileExists(ClusterFilePath(directory))) return absl::OkStatus();
  ASSIGN_OR_RETURN(LocalCluster cluster, LocalCluster::Open(directory));
  const std::vector<ClusterMember>& members = cluster.file().members;
  const bool is_half = !cluster.file().founded && members.size() == 1 &&
                       members[0].joins &&
                       StateOf(members[0].process) == ProcessState::kGone &&
                       !cluster.HoldsEnsemble();
  return is_half ? cluster.Forget() : absl::OkStatus();
}

// An `up` before this one was too impatient: all members run, and may serve
// yet.
absl::Status AwaitCutShort(const ClusterContext& context, LocalCluster& cluster,
                           absl::Time deadline, const Interrupt& interrupt) {
  std::optional<EndedMember> ended;
  const absl::Status status = AwaitServing(context, cluster, cluster.Ids(),
                                           deadline, interrupt, &ended);
  if (status.ok()) return cluster.SetFounded();
  if (ended || !interrupt.HasCome()) return status;
  return LocalError(absl::StrCat(
      status.message(),
      "; the members are still running, and quorate cluster down --dir ",
      cluster.directory(), " stops them"));
}

// Usage: an option that only a new cluster takes.
absl::Status CheckOptionsAgain(const LocalCluster& cluster,
                               const UpOptions& options) {
  const std::vector<ClusterMember>& members = cluster.file().members;
  const int64_t founders =
      std::count_if(members.begin(), members.end(),
                    [](const ClusterMember& member) { return !member.joins; });
  if (options.members.value_or(founders) == founders && !options.base_port &&
      (options.flags.empty() || cluster.MayChangeFlags()) &&
      options.from_snapshot.empty() &&
      (!options.tls || !cluster.file().tls.empty())) {
    return absl::OkStatus();
  }
  return UsageError(absl::StrCat(
      cluster.directory(), " holds a cluster of ", founders,
      " founders already: --members, --base-port, --coordd-flag, --tls "
      "and --from-snapshot apply only to a new cluster; choose "
      "another directory, or omit them"));
}

// Which program runs from now on, and how.
absl::Status SetProgram(const ClusterContext& context, LocalCluster& cluster,
                        const UpOptions& options) {
  ASSIGN_OR_RETURN(const std::string coordd,
                   FindProgram(context.program, "coordd", options.coordd,
                               cluster.file().coordd));
  const absl::Status status = cluster.SetCoordd(coordd);
  if (!status.ok() || options.flags.empty()) return status;
  return cluster.SetFlags(options.flags);
}

// Starts those that have stopped, and waits until all serve.
absl::Status BringMembersUp(const ClusterContext& context,
                            LocalCluster& cluster,
                            const std::vector<uint64_t>& stopped,
                            absl::Time deadline, const Interrupt& interrupt) {
  const bool founded = cluster.file().founded;
  if (stopped.empty()) {
    return founded ? absl::OkStatus()
                   : AwaitCutShort(context, cluster, deadline, interrupt);
  }
  const bool may_move = !founded && stopped.size() == cluster.Ids().size();
  return StartAndAwait(context, cluster, stopped, may_move, deadline,
                       interrupt);
}

// "2, broker-1": as `cluster resume` wants them; empty: none is.
std::string DescribePaused(const ClusterFile& cluster) {
  std::vector<std::string> paused;
  for (const ClusterMember* member : cluster.Present()) {
    if (StateOf(member->process) == ProcessState::kPaused) {
      paused.push_back(absl::StrCat(member->id));
    }
  }
  for (const ClusterBroker& broker : cluster.brokers) {
    if (StateOf(broker.process) == ProcessState::kPaused) {
      paused.push_back(BrokerName(broker.id));
    }
  }
  return absl::StrJoin(paused, ", ");
}

absl::Status AlreadyRunning(const std::string& directory,
                            const ClusterFile& cluster) {
  const std::string paused = DescribePaused(cluster);
  if (!paused.empty()) {
    return LocalError(absl::StrCat(
        "already running, but paused: ", paused,
        "; to resume: quorate cluster resume ID --dir ", directory));
  }
  return LocalError(
      absl::StrCat("already running: all members and brokers of ", directory,
                   " are up; see quorate cluster status --dir ", directory));
}

absl::Status UpAgain(const ClusterContext& context,
                     const std::string& directory, const UpOptions& options,
                     absl::Time deadline) {
  ASSIGN_OR_RETURN(LocalCluster cluster,
                   OpenCluster(context.console, directory));
  absl::Status status = CheckOptionsAgain(cluster, options);
  if (!status.ok()) return status;
  ASSIGN_OR_RETURN(
      const std::string brokerd,
      CheckBrokerOptions(context, cluster.file(), options.brokers));
  const std::vector<uint64_t> removed = FindRemovedForGood(directory);
  const std::vector<uint64_t> stopped = StoppedMembers(cluster, removed);
  const bool retires =
      !removed.empty() &&
      std::ranges::any_of(LookAtMembers(cluster.file()), &SeenMember::Serves);
  if (!ReadSides(directory, cluster.file()).empty()) {
    context.console.Warn(
        "the cluster is partitioned, so some members may not serve until you "
        "run quorate cluster heal" +
        context.console.destination_flags);
  }
  if (stopped.empty() && !retires && cluster.file().founded &&
      !BrokersAreMissing(cluster.file(), options.brokers)) {
    return AlreadyRunning(directory, cluster.file());
  }
  const std::string split = DescribeSplit(directory, cluster.file());
  if (!split.empty()) return LocalError(split);
  status = SetProgram(context, cluster, options);
  if (!status.ok()) return status;
  const Interrupt interrupt;
  status = BringMembersUp(context, cluster, stopped, deadline, interrupt);
  if (!status.ok()) return status;
  for (const uint64_t id : FindRemovedForGood(directory)) {
    // One that missed its removal would not stop by itself.
    RETURN_IF_ERROR(cluster.Stop({id}));
    RETURN_IF_ERROR(RetireAndReport(context.console, cluster, id));
  }
  for (const uint64_t id : FindHeldBack(cluster.file())) {
    context.console.Warn(
        absl::StrCat("member ", id,
                     " waits to be admitted, because there are too many "
                     "learners (rule 16); promote or remove one of them"));
  }
  status = FinishUp(context, cluster, brokerd, options, deadline, interrupt);
  if (status.ok() || KindOf(status) != "Local") return status;
  // The ensemble has data and clients of its own, whatever a broker lacks; and
  // after a rescue none of the old brokers can serve.
  return LocalError(
      absl::StrCat(status.message(), "; the members are serving"));
}

absl::Status UpNew(const ClusterContext& context, const std::string& directory,
                   const UpOptions& options, absl::Time deadline) {
  const bool restores = !options.from_snapshot.empty();
  const int64_t members =
      options.members.value_or(restores ? 1 : kDefaultMembers);
  if (restores && members != 1) {
    return UsageError(absl::StrCat(
        "--from-snapshot creates a cluster of one member; found --members ",
        members,
        ". Add members afterwards: quorate cluster add, quorate member "
        "promote"));
  }
  if (members % 2 == 0) {
    return UsageError(absl::StrCat("--members must be 1, 3, 5 or 7: ", members,
                                   " would survive no more failures than ",
                                   members - 1));
  }
  ASSIGN_OR_RETURN(const std::string coordd,
                   FindProgram(context.program, "coordd", options.coordd, ""));
  ASSIGN_OR_RETURN(const std::string brokerd,
                   CheckBrokerOptions(context, ClusterFile(), options.brokers));
  absl::StatusOr<LocalCluster> cluster =
      LocalCluster::Make(directory, static_cast<uint64_t>(members),
                         static_cast<uint16_t>(options.base_port.value_or(0)),
                         coordd, options.flags, options.tls);
  if (!cluster.ok()) {
    // Another `up` may have been quicker.
    return FileExists(ClusterFilePath(directory))
               ? UpAgain(context, directory, options, deadline)
               : cluster.status();
  }
  if (restores) {
    RETURN_IF_ERROR(RestoreInto(context, *cluster, options.from_snapshot));
  }
  // Where a restored member is, is in its data.
  const bool may_move = !options.base_port && !restores;
  const Interrupt interrupt;
  absl::Status status = StartAndAwait(context, *cluster, cluster->Ids(),
                                      may_move, deadline, interrupt);
  if (!status.ok()) return status;
  status = FinishUp(context, *cluster, brokerd, options, deadline, interrupt);
  // Too slow is not dead: they may be ready yet.
  if (status.ok() || KindOf(status) == "Timeout") return status;
  // Nobody needs a new ensemble yet that lacks what it was made for.
  const absl::Status stopped = cluster->Stop(cluster->Ids());
  return stopped.ok() ? status : stopped;
}

}  // namespace

absl::Status RunUp(const ClusterContext& context, const UpOptions& options) {
  const absl::Time deadline = absl::Now() + options.wait;
  if (!FindOrphans(context.directory).empty()) {
    context.console.Warn(absl::StrCat(
        "servers whose files were deleted from ", context.directory,
        " are still running; quorate cluster down",
        context.console.destination_flags, " stops them too"));
  }
  if (!options.from_snapshot.empty()) {
    RETURN_IF_ERROR(ForgetHalfRestored(context.directory));
  }
  absl::Status status =
      FileExists(ClusterFilePath(context.directory))
          ? UpAgain(context, context.directory, options, deadline)
          : UpNew(context, context.directory, options, deadline);
  if (KindOf(status) != "Timeout" || absl::Now() < deadline) return status;
  return WithHint(status, "check quorate cluster status, or increase --wait");
}

}  // namespace quorate::tools
