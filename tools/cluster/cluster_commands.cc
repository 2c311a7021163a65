#include "tools/cluster/cluster_commands.h"

#include <algorithm>
#include <cstdint>
#include <memory>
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
#include "coord/client/admin.h"
#include "coord/runtime/json.h"
#include "proto/coord/v1/admin.pb.h"
#include "tools/cluster/await_serving.h"
#include "tools/cluster/cluster_brokers.h"
#include "tools/cluster/cluster_ensembles.h"
#include "tools/cluster/cluster_file.h"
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
#include "tools/common/parallel.h"
#include "tools/common/table.h"
#include "tools/common/text.h"
#include "tools/provision/contact.h"
#include "tools/provision/machine.h"

namespace quorate::tools {
namespace {

constexpr int64_t kStatusTimeoutMs = 1000;
// Without --timeout.
constexpr absl::Duration kLeaderPatience = absl::Seconds(10);
constexpr absl::Duration kControllerPatience = absl::Seconds(15);
constexpr absl::Duration kSettlePatience = absl::Seconds(5);

struct Seen {
  ProcessState state = ProcessState::kGone;
  // Of a member that runs: what it says, or why it does not.
  absl::StatusOr<coord::v1::StatusResponse> status =
      absl::UnavailableError("stopped");
};

// What processes and members say, in the order of the file.
std::vector<Seen> Look(const ClusterFile& cluster) {
  client::AdminOptions options;
  for (const ClusterMember& member : cluster.members) {
    options.endpoints.push_back(member.address);
  }
  options.timeout_ms = kStatusTimeoutMs;
  options.tls = cluster.tls;
  const absl::StatusOr<std::unique_ptr<client::AdminClient>> admin =
      client::AdminClient::Create(std::move(options));
  return AskInParallel(cluster.members, [&](const ClusterMember& member) {
    Seen seen{.state = StateOf(member.process)};
    if (seen.state == ProcessState::kRunning && admin.ok()) {
      seen.status = (*admin)->Status(member.address);
    }
    return seen;
  });
}

const char* NameOf(ProcessState state) {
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

std::string RoleText(const Seen& seen) {
  if (seen.state != ProcessState::kRunning) return "";
  if (!seen.status.ok()) return "does not answer";
  return absl::StrCat(seen.status->role(),
                      seen.status->serving() ? "" : ", not serving",
                      seen.status->unsafe() ? ", UNSAFE" : "");
}

// A broker that is cut off has not heard of the later elections.
bool IsOutOfDate(const broker::ClusterImage& image,
                 const std::vector<SeenBroker>& all) {
  return std::ranges::any_of(all, [&](const SeenBroker& other) {
    return other.image.ok() && other.image->controller.controller_epoch >
                                   image.controller.controller_epoch;
  });
}

std::string RoleText(const SeenBroker& seen, int32_t id,
                     const std::vector<SeenBroker>& all) {
  if (seen.state != ProcessState::kRunning) return "";
  if (!seen.image.ok()) return "does not answer";
  const char* role =
      seen.image->controller.broker_id == id ? "controller" : "broker";
  if (IsOutOfDate(*seen.image, all)) role = "broker, out of date";
  return absl::StrCat(role, seen.unsafe ? ", UNSAFE" : "");
}

// Opens the cluster and finds the node, then does `act`, and says so. With
// --json it returns the result instead, which the caller prints.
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
  RETURN_IF_ERROR(act(cluster, node));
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
                  [signal](LocalCluster& cluster, const ClusterNode& node) {
                    ASSIGN_OR_RETURN(const NamedProcess process,
                                     cluster.ProcessOf(node));
                    return signal(process);
                  });
}

absl::StatusOr<ClusterNode> FindLeader(const ClusterFile& cluster,
                                       absl::Duration patience) {
  const absl::Time deadline = absl::Now() + patience;
  while (true) {
    const std::vector<Seen> seen = Look(cluster);
    for (size_t i = 0; i < seen.size(); ++i) {
      if (seen[i].status.ok() && seen[i].status->role() == "leader") {
        return ClusterNode{.id = cluster.members[i].id};
      }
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
  const Progress progress(context.console,
                          absl::StrCat("looking for the ", word));
  if (word == "leader") {
    return FindLeader(cluster, context.timeout.value_or(kLeaderPatience));
  }
  if (word == "controller" && !cluster.brokers.empty()) {
    ASSIGN_OR_RETURN(
        const int32_t id,
        FindController(cluster, context.timeout.value_or(kControllerPatience)));
    return ClusterNode{.is_broker = true, .id = static_cast<uint64_t>(id)};
  }
  uint64_t id = 0;
  std::vector<std::string> words;
  const bool is_number = absl::SimpleAtoi(word, &id);
  for (const ClusterMember& member : cluster.members) {
    if (is_number && member.id == id) return ClusterNode{.id = id};
    if (!member.retired) words.push_back(absl::StrCat(member.id));
  }
  words.push_back("leader");
  for (const ClusterBroker& broker : cluster.brokers) {
    words.push_back(BrokerName(broker.id));
    if (word == words.back()) {
      return ClusterNode{.is_broker = true,
                         .id = static_cast<uint64_t>(broker.id)};
    }
  }
  if (!cluster.brokers.empty()) words.push_back("controller");
  return UsageError(
      absl::StrCat("there is no member or broker \"", Printable(word, 100),
                   "\" in this cluster; it has ", absl::StrJoin(words, ", ")));
}

absl::StatusOr<ClusterFile> LoadWithRemovals(const ClusterContext& context) {
  ASSIGN_OR_RETURN(ClusterFile cluster, LoadCluster(context.directory));
  if (std::ranges::count(cluster.flags, "--rejoin") > 0) return cluster;
  EnsembleContact::Options running = {
      .endpoints = {}, .timeout_ms = kStatusTimeoutMs, .tls = cluster.tls};
  std::vector<ClusterMember*> stopped;
  for (ClusterMember& member : cluster.members) {
    const ProcessState state = StateOf(member.process);
    if (state == ProcessState::kRunning)
      running.endpoints.push_back(member.address);
    if (state != ProcessState::kGone) continue;
    member.retired |= member.knows_removal;
    if (!member.retired) stopped.push_back(&member);
  }
  if (stopped.empty() || running.endpoints.empty()) return cluster;
  const auto members = EnsembleContact(std::move(running)).Look();
  if (!members.ok()) return cluster;
  const std::vector<Machine> machines = MachinesOf(*members);
  for (ClusterMember* member : stopped) {
    member->retired = FindMachine(machines, member->id) == nullptr &&
                      WasRemoved(*members, cluster.IdInEnsemble(member->id));
  }
  return cluster;
}

namespace {

Json StatusJson(const ClusterMember& member, const Seen& seen) {
  const bool gone = seen.state == ProcessState::kGone;
  Json json = {{"id", member.id},
               {"process", NameOf(seen.state)},
               {"pid", gone ? 0 : member.process.pid},
               {"address", member.address},
               {"metrics", member.metrics},
               {"answers", seen.status.ok()},
               {"retired", member.retired},
               {"zookeeper", member.ZooKeeperAddress()}};
  if (seen.status.ok()) {
    json["role"] = seen.status->role();
    json["serving"] = seen.status->serving();
    json["unsafe"] = seen.status->unsafe();
  }
  return json;
}

Json StatusJson(const ClusterBroker& broker, const SeenBroker& seen,
                const std::vector<SeenBroker>& all) {
  const bool gone = seen.state == ProcessState::kGone;
  Json json = {{"broker", broker.id},
               {"process", NameOf(seen.state)},
               {"pid", gone ? 0 : broker.process.pid},
               {"address", broker.address},
               {"metrics", broker.metrics},
               {"answers", seen.image.ok()}};
  if (seen.image.ok()) {
    json["controller"] = seen.image->controller.broker_id == broker.id &&
                         !IsOutOfDate(*seen.image, all);
    json["unsafe"] = seen.unsafe;
  }
  return json;
}

void PrintStatus(const Console& console, const ClusterFile& cluster,
                 const std::vector<Seen>& seen,
                 const std::vector<SeenBroker>& brokers) {
  Table table(
      {"MEMBER", "PROCESS", "PID", "ROLE", "ADDRESS", "METRICS", "ZOOKEEPER"});
  std::vector<uint64_t> retired;
  const auto add =
      [&table](const std::string& name, ProcessState state, int pid,
               const std::string& role, const std::string& address,
               const std::string& metrics, const std::string& zookeeper) {
        const bool gone = state == ProcessState::kGone;
        table.Add({name, NameOf(state), gone ? "" : absl::StrCat(pid), role,
                   address, metrics, zookeeper});
      };
  for (size_t i = 0; i < seen.size(); ++i) {
    const ClusterMember& member = cluster.members[i];
    if (member.retired) {
      retired.push_back(member.id);
      continue;
    }
    add(absl::StrCat(member.id), seen[i].state, member.process.pid,
        RoleText(seen[i]), member.address, member.metrics,
        member.ZooKeeperAddress());
    if (seen[i].state != ProcessState::kRunning || !seen[i].status.ok()) {
      table.PaintLast(Colour::kYellow);
    } else if (seen[i].status->role() == "leader") {
      table.PaintLast(Colour::kGreen);
    }
  }
  for (size_t i = 0; i < brokers.size(); ++i) {
    const ClusterBroker& broker = cluster.brokers[i];
    const std::string role = RoleText(brokers[i], broker.id, brokers);
    add(BrokerName(broker.id), brokers[i].state, broker.process.pid, role,
        broker.address, broker.metrics, "");
    if (brokers[i].state != ProcessState::kRunning || !brokers[i].image.ok()) {
      table.PaintLast(Colour::kYellow);
    } else if (brokers[i].image->controller.broker_id == broker.id) {
      table.PaintLast(Colour::kGreen);
    }
  }
  table.Print(console);
  if (!retired.empty()) {
    console.out << "\npermanently removed: " << absl::StrJoin(retired, ", ")
                << "\n";
  }
  console.out << std::flush;
}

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
  if (!status.ok()) return status;
  std::optional<EndedMember> ended;
  status = AwaitMembers(context.console, cluster, {id}, WaitFor::kServing,
                        absl::Now() + kSettlePatience, &ended, &interrupt);
  return ended ? status : absl::OkStatus();
}

}  // namespace

absl::Status RunClusterStatus(const ClusterContext& context) {
  ASSIGN_OR_RETURN(const ClusterFile cluster, LoadWithRemovals(context));
  std::vector<Seen> seen;
  std::vector<SeenBroker> brokers;
  {
    const Progress progress(context.console, "waiting for the members");
    seen = Look(cluster);
    brokers = LookAtBrokers(cluster);
  }
  const Console& console = context.console;
  if (console.json) {
    for (size_t i = 0; i < seen.size(); ++i) {
      console.out << Dump(StatusJson(cluster.members[i], seen[i])) << "\n";
    }
    for (size_t i = 0; i < brokers.size(); ++i) {
      console.out << Dump(StatusJson(cluster.brokers[i], brokers[i], brokers))
                  << "\n";
    }
    console.out << std::flush;
  } else {
    PrintStatus(console, cluster, seen, brokers);
  }
  if (const Sides sides = ReadSides(context.directory, cluster);
      !sides.empty()) {
    console.Warn(absl::StrCat("the cluster is partitioned into ",
                              DescribeSides(sides),
                              "; quorate cluster heal restores the links"));
  }
  const std::string split = DescribeSplit(context.directory, cluster);
  return split.empty() ? absl::OkStatus() : LocalError(split);
}

absl::Status RunConnectString(const ClusterContext& context) {
  ASSIGN_OR_RETURN(ClusterFile cluster, LoadWithRemovals(context));
  // A single command of zkCli.sh fails at a member that takes no clients yet.
  if (std::ranges::any_of(cluster.members, &ClusterMember::lists_all)) {
    const std::vector<Seen> seen = Look(cluster);
    for (size_t i = 0; i < seen.size(); ++i) {
      const std::string role =
          seen[i].status.ok() ? seen[i].status->role() : "";
      if (cluster.members[i].lists_all &&
          (role == "founding" || role == "joining" || role == "learner")) {
        cluster.members[i].zookeeper_open = false;
      }
    }
  }
  const std::string hosts = cluster.ConnectString();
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

// Waits until somebody has taken over from a leader or controller that was
// killed, and says who; not if too few run for an election.
void AwaitSuccessor(const ClusterContext& context, const std::string& word,
                    Json& result) {
  const absl::StatusOr<ClusterFile> cluster = LoadCluster(context.directory);
  if (!cluster.ok()) return;
  const auto run = [](const auto& node) {
    return StateOf(node.process) == ProcessState::kRunning;
  };
  const std::vector<const ClusterMember*> members = cluster->Present();
  const auto running = std::count_if(
      members.begin(), members.end(),
      [&run](const ClusterMember* member) { return run(*member); });
  if (2 * running <= static_cast<int64_t>(members.size())) return;
  if (word == "controller" &&
      std::none_of(cluster->brokers.begin(), cluster->brokers.end(), run)) {
    return;
  }
  const absl::StatusOr<ClusterNode> successor =
      FindNode(context, *cluster, word);
  result["successor"] = successor.ok() ? Json(successor->id) : Json(nullptr);
  context.console.Remark(
      successor.ok() ? absl::StrCat(NameOf(*successor), " is ", word, " now")
                     : std::string(successor.status().message()));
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
  if (word == "leader" || word == "controller")
    AwaitSuccessor(context, word, result);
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
  const auto restart = [&context](LocalCluster& cluster,
                                  const ClusterNode& node) {
    if (!node.is_broker) return RestartMember(context, cluster, node.id);
    const auto id = static_cast<int32_t>(node.id);
    RETURN_IF_ERROR(cluster.StopBrokers({id}));
    return StartBrokerAndWait(context, cluster, id);
  };
  return PrintIfJson(context.console,
                     WithNode(context, word, "started", restart));
}

}  // namespace quorate::tools
