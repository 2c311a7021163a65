#include "tools/cluster/cluster_commands.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <ostream>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "broker/image/cluster_image.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/json.h"
#include "tools/cluster/await_serving.h"
#include "tools/cluster/cluster_brokers.h"
#include "tools/cluster/cluster_file.h"
#include "tools/cluster/cluster_status.h"
#include "tools/cluster/find_program.h"
#include "tools/cluster/links.h"
#include "tools/cluster/local_cluster.h"
#include "tools/cluster/orphans.h"
#include "tools/cluster/process.h"
#include "tools/common/atomic_file.h"
#include "tools/common/cancellation.h"
#include "tools/common/console.h"
#include "tools/common/failure.h"
#include "tools/common/interrupt.h"
#include "tools/common/text.h"

namespace quorate::tools {
namespace {

// Without --timeout.
constexpr absl::Duration kLeaderPatience = absl::Seconds(10);
constexpr absl::Duration kSettlePatience = absl::Seconds(5);

// Opens the cluster and finds the node, then does `act`, and says so. With
// --json it returns the result instead, which the caller prints. `act` gets the
// cluster, and with it the lock.
template <typename Act>
absl::StatusOr<Json> WithNode(const ClusterContext& context,
                              const std::string& word, const char* done,
                              Act act) {
  if (word == "leader" || word == "controller") {
    RETURN_IF_ERROR(CheckClusterRuns(context.directory,
                                     /*or_brokers=*/word == "controller"));
  }
  ASSIGN_OR_RETURN(LocalCluster cluster,
                   OpenCluster(context.console, context.directory));
  ASSIGN_OR_RETURN(const ClusterNode node,
                   FindNode(context, cluster.file(), word));
  RETURN_IF_ERROR(act(std::move(cluster), node));
  if (!context.console.json)
    context.console.out << NameOf(node) << " " << done << std::endl;
  return Json{{node.is_broker ? "broker" : "member", node.id}, {"done", done}};
}

absl::Status PrintIfJson(const Console& console,
                         const absl::StatusOr<Json>& result) {
  if (result.ok() && console.json) console.Print(*result);
  return result.status();
}

absl::StatusOr<Json> Signal(const ClusterContext& context,
                            const std::string& word, const char* done,
                            absl::Status (*signal)(const NamedProcess&)) {
  return WithNode(context, word, done,
                  [signal](LocalCluster cluster, const ClusterNode& node) {
                    ASSIGN_OR_RETURN(const NamedProcess process,
                                     cluster.ProcessOf(node));
                    return signal(process);
                  });
}

absl::StatusOr<ClusterNode> FindLeader(const ClusterFile& cluster,
                                       absl::Duration patience) {
  const absl::Time deadline = absl::Now() + patience;
  while (true) {
    for (const SeenMember& seen : LookAtMembers(cluster)) {
      if (seen.Leads()) return ClusterNode{.id = seen.member.id};
    }
    if (absl::Now() >= deadline) {
      return TimeoutError(absl::StrCat(
          "no leader was found after ", absl::FormatDuration(patience),
          "; a majority must be running, see quorate cluster status"));
    }
    RETURN_IF_ERROR(SleepUnlessCancelled(absl::Milliseconds(50)));
  }
}

}  // namespace

absl::StatusOr<ClusterNode> FindNode(const ClusterContext& context,
                                     const ClusterFile& cluster,
                                     const std::string& word) {
  if (word == "leader" || word == "controller")
    RETURN_IF_ERROR(CheckServersVisible(context.directory, cluster));
  if (word == "leader") {
    const Progress progress(context.console, "looking for the leader");
    return FindLeader(cluster, context.timeout.value_or(kLeaderPatience));
  }
  if (word == "controller" && !cluster.brokers.empty()) {
    ASSIGN_OR_RETURN(const broker::ControllerToken last,
                     FindController(context, cluster, /*in_office=*/false));
    return BrokerNode(last.broker_id);
  }
  uint64_t id = 0;
  std::vector<std::string> words;
  const bool is_number = absl::SimpleAtoi(word, &id);
  for (const ClusterMember& member : cluster.members) {
    if (is_number && (member.id == id || cluster.IdInEnsemble(member.id) == id))
      return ClusterNode{.id = member.id};
    if (!member.retired) words.push_back(absl::StrCat(member.id));
  }
  words.push_back("leader");
  for (const ClusterBroker& broker : cluster.brokers) {
    words.push_back(BrokerName(broker.id));
    if (word == words.back()) return BrokerNode(broker.id);
  }
  if (!cluster.brokers.empty()) words.push_back("controller");
  return UsageError(
      absl::StrCat("there is no member or broker \"", Printable(word, 100),
                   "\" in this cluster; it has ", absl::StrJoin(words, ", ")));
}

namespace {

// Returns once the member serves, or a moment later: that it does not serve yet
// is no error, as others may have to be started first. Local: it has ended, as
// one does that the others refuse.
absl::Status RestartMember(const ClusterContext& context, LocalCluster& cluster,
                           uint64_t id) {
  ASSIGN_OR_RETURN(
      const std::string coordd,
      FindProgram(context.program, "coordd", "", cluster.file().coordd));
  const Interrupt interrupt;  // Ctrl-C does not leave it down
  absl::Status status = cluster.Stop({id});
  if (status.ok()) status = cluster.SetCoordd(coordd);
  if (status.ok()) {
    status = StartMember(context.console, cluster, id, WaitFor::kAnswers,
                         absl::Seconds(60), &interrupt);
  }
  if (status.ok()) {
    std::optional<EndedMember> ended;
    status = AwaitMembers(context.console, cluster, {id}, WaitFor::kServing,
                          absl::Now() + kSettlePatience, &ended, &interrupt);
    if (status.ok()) return status;
    if (!ended) status = absl::OkStatus();
  }
  if (std::ranges::count(FindRemovedForGood(cluster.directory()), id) == 0)
    return status;
  RETURN_IF_ERROR(cluster.Stop({id}));
  return LocalError(
      absl::StrCat("member ", id,
                   " was permanently removed from the ensemble, and cannot run "
                   "again; to start a new member: quorate cluster add --dir ",
                   context.directory));
}

}  // namespace

absl::Status RunDown(const ClusterContext& context) {
  ASSIGN_OR_RETURN(const int orphans, KillOrphans(context.directory));
  if (orphans > 0) {
    const std::string text =
        absl::StrCat("stopped ", orphans, orphans == 1 ? " server" : " servers",
                     " whose data in ", context.directory, " had been deleted");
    if (!FileExists(ClusterFilePath(context.directory))) {
      context.console.Print({{"stopped", orphans}}, text);
      return absl::OkStatus();
    }
    context.console.Remark(text);
  }
  ASSIGN_OR_RETURN(LocalCluster cluster,
                   OpenCluster(context.console, context.directory));
  int running = 0;
  int brokers = 0;
  for (const ClusterMember& member : cluster.file().members) {
    running += StateOf(member.process) != ProcessState::kGone ? 1 : 0;
  }
  for (const ClusterBroker& broker : cluster.file().brokers) {
    brokers += StateOf(broker.process) != ProcessState::kGone ? 1 : 0;
  }
  // Whatever happens to one of them, as many as can be are stopped.
  absl::Status status;
  if (brokers > 0) {
    // First, and while the ensemble serves: they hand over.
    const Progress progress(context.console, "stopping the brokers");
    status = cluster.StopBrokers(cluster.BrokerIds());
  }
  {
    const Progress progress(context.console, "stopping the members");
    status.Update(cluster.Stop(cluster.Ids()));
  }
  status.Update(SetSides(cluster.directory(), cluster.file(), {}));
  if (!status.ok()) return status;
  const Console& console = context.console;
  const auto count = [](int number, const char* what) {
    return absl::StrCat(number, " ", what, number == 1 ? "" : "s");
  };
  if (console.json) {
    Json json = {{"stopped", running}};
    if (!cluster.file().brokers.empty()) json["stopped_brokers"] = brokers;
    console.Print(json);
  } else if (running + brokers == 0) {
    console.out << "no member was running" << std::endl;
  } else {
    console.out << "stopped "
                << (brokers == 0
                        ? ""
                        : absl::StrCat(count(brokers, "broker"), " and "))
                << count(running, "member") << "; the data stays in "
                << context.directory << std::endl;
  }
  return absl::OkStatus();
}

namespace {

// Waits for the successor of a killed leader or controller, and names it,
// unless too few voters or brokers run for an election.
absl::Status AwaitSuccessor(const ClusterContext& context,
                            const std::string& word, Json& result) {
  ASSIGN_OR_RETURN(const ClusterFile cluster, LoadCluster(context.directory));
  const auto runs = [](const ClusterBroker& broker) {
    return StateOf(broker.process) == ProcessState::kRunning;
  };
  if ((word == "controller" && std::ranges::none_of(cluster.brokers, runs)) ||
      !HasQuorum(cluster, LookAtMembers(cluster)).value_or(true)) {
    return absl::OkStatus();
  }
  result["successor"] = nullptr;
  if (word == "leader") {
    ASSIGN_OR_RETURN(const ClusterNode next, FindNode(context, cluster, word));
    result["successor"] = next.id;
    context.console.Remark(NameOf(next) + " is leader now");
    return absl::OkStatus();
  }
  ASSIGN_OR_RETURN(const broker::ControllerToken next,
                   FindController(context, cluster, /*in_office=*/true));
  result["successor"] = next.broker_id;
  result["controller_epoch"] = next.controller_epoch;
  context.console.Remark(absl::StrCat(
      BrokerName(next.broker_id), " is controller now, in controller epoch ",
      next.controller_epoch));
  return absl::OkStatus();
}

void RemarkIfNoQuorum(const ClusterContext& context) {
  const absl::StatusOr<ClusterFile> cluster = LoadCluster(context.directory);
  if (!cluster.ok()) return;
  if (HasQuorum(*cluster, LookAtMembers(*cluster)).value_or(true)) return;
  context.console.Remark(
      "too few voters are running for a quorum, so the ensemble cannot serve; "
      "start one with quorate cluster restart ID" +
      context.console.destination_flags);
}

// A paused leader or controller answers nothing and has soon been replaced, so
// for `resume` these words mean the member or broker that is paused.
absl::StatusOr<std::string> FindPaused(const ClusterContext& context,
                                       const std::string& word) {
  if (word != "leader" && word != "controller") return word;
  ASSIGN_OR_RETURN(const ClusterFile cluster, LoadCluster(context.directory));
  std::vector<std::string> paused;
  for (const ClusterMember& member : cluster.members) {
    if (word == "leader" && StateOf(member.process) == ProcessState::kPaused) {
      paused.push_back(absl::StrCat(member.id));
    }
  }
  for (const ClusterBroker& broker : cluster.brokers) {
    if (word != "leader" && StateOf(broker.process) == ProcessState::kPaused) {
      paused.push_back(BrokerName(broker.id));
    }
  }
  if (paused.size() <= 1) return paused.empty() ? word : paused.front();
  return UsageError(absl::StrCat("several are paused; name one of them: ",
                                 absl::StrJoin(paused, ", ")));
}

}  // namespace

absl::Status RunKill(const ClusterContext& context, const std::string& word) {
  ASSIGN_OR_RETURN(Json result, Signal(context, word, "killed", KillProcess));
  if (word == "leader" || word == "controller") {
    const absl::Status found = AwaitSuccessor(context, word, result);
    if (!found.ok()) context.console.Remark(found.message());
  }
  if (result.contains("member") && !context.console.json)
    RemarkIfNoQuorum(context);
  return PrintIfJson(context.console, result);
}

absl::Status RunPause(const ClusterContext& context, const std::string& word) {
  return PrintIfJson(context.console,
                     Signal(context, word, "paused", PauseProcess));
}

absl::Status RunResume(const ClusterContext& context, const std::string& word) {
  ASSIGN_OR_RETURN(const std::string paused, FindPaused(context, word));
  return PrintIfJson(context.console,
                     Signal(context, paused, "resumed", ResumeProcess));
}

absl::Status RunRestart(const ClusterContext& context,
                        const std::string& word) {
  const auto restart = [&context](LocalCluster cluster,
                                  const ClusterNode& node) {
    if (!node.is_broker) return RestartMember(context, cluster, node.id);
    const auto id = static_cast<int32_t>(node.id);
    RETURN_IF_ERROR(cluster.StopBrokers({id}));
    return StartBrokerAndWait(context, std::move(cluster), id);
  };
  return PrintIfJson(context.console,
                     WithNode(context, word, "started", restart));
}

}  // namespace quorate::tools
