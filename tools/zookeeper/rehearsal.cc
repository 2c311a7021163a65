#include "tools/zookeeper/rehearsal.h"

#include <unistd.h>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/time/clock.h"
#include "coord/base/status_macros.h"
#include "coord/offline/past_state.h"
#include "coord/runtime/listener.h"
#include "coord/runtime/posix_file_system.h"
#include "coord/storage/file_names.h"
#include "tools/cluster/port.h"
#include "tools/cluster/process.h"
#include "tools/common/atomic_file.h"
#include "tools/common/failure.h"
#include "tools/zookeeper/live_tree.h"
#include "tools/zookeeper/probe.h"
#include "tools/zookeeper/settings.h"
#include "tools/zookeeper/strangers.h"
#include "tools/zookeeper/trial.h"

namespace quorate::tools::zk {
namespace {

using server::HostPort;
using zookeeper::importer::ProgressCallback;

HostPort Shifted(HostPort address, int32_t offset) {
  address.port = static_cast<uint16_t>(address.port + offset);
  return address;
}

void Override(Plan& plan, const std::string& name, const std::string& value) {
  std::erase_if(plan.flags,
                [&](const Plan::Flag& flag) { return flag.name == name; });
  plan.Set("", name, value);
}

// Keeps the members' ports from being drawn as spare ones. That includes the
// other members, because they may rehearse on this machine too.
std::vector<HeldPort> HoldMemberPorts(int32_t offset, const Plan& plan) {
  std::vector<HeldPort> held;
  for (const auto* members : {&plan.voters, &plan.learners}) {
    for (const HostPort& member : *members) {
      for (const int32_t shift : {offset, 2 * offset}) {
        auto port = HeldPort::Hold(Shifted(member, shift).port);
        // Another member may listen there already.
        if (port.ok()) held.push_back(*std::move(port));
      }
    }
  }
  return held;
}

// Clients and Prometheus must not find the copy, so their ports are local.
// Adds those ports to `held`.
absl::Status MoveToSparePorts(int32_t offset, Plan& trial,
                              std::vector<HeldPort>& held) {
  std::vector<HostPort> local(3);
  for (HostPort& address : local) {
    ASSIGN_OR_RETURN(HeldPort drawn, HeldPort::AnyFree());
    address = {"127.0.0.1", drawn.port()};
    // Unlike AnyFree(), Hold() lets coordd listen on the port.
    drawn.Release();
    ASSIGN_OR_RETURN(held.emplace_back(), HeldPort::Hold(address.port));
  }
  Override(trial, "metrics", local[0].ToString());
  Override(trial, "zookeeper-admin-listen", "off");
  Override(trial, "zookeeper-metrics-listen", "off");
  Override(trial, "zookeeper-listen", local[1].ToString());
  if (trial.plain_port && trial.secure_port)
    Override(trial, "zookeeper-secure-listen", local[2].ToString());
  if (trial.secure_port) trial.secure_port = local[trial.plain_port ? 2 : 1];
  if (trial.plain_port) trial.plain_port = local[1];

  ASSIGN_OR_RETURN(const HostPort listen,
                   server::ParseHostPort(trial.Get("listen")));
  Override(trial, "listen", Shifted(listen, offset).ToString());
  trial.address = Shifted(trial.address, offset);
  Override(trial, "advertise", trial.address.ToString());
  std::vector<std::string> voters;
  voters.reserve(trial.voters.size());
  for (size_t i = 0; i < trial.voters.size(); ++i) {
    voters.push_back(
        (trial.is_voter ? absl::StrCat(trial.voter_ids[i], "=") : "") +
        Shifted(trial.voters[i], offset).ToString());
  }
  Override(trial, trial.is_voter ? "founders" : "join",
           absl::StrJoin(voters, ","));
  return absl::OkStatus();
}

// Returns the state that the member was founded with, before sessions expired.
absl::StatusOr<replica::PastState> ImportedState(const std::string& directory) {
  const auto files = storage::MakePosixFileSystem();
  ASSIGN_OR_RETURN(const std::vector<std::string> names,
                   files->List(directory));
  std::set<consensus::Zxid> snapshots;
  for (const std::string& name : names) {
    if (const auto own = storage::ParseSnapshotName(name))
      snapshots.insert(*own);
    if (const auto sent = storage::ParseReceivedName(name))
      snapshots.insert(*sent);
  }
  if (snapshots.empty()) return LocalError("the member has stored no snapshot");
  ASSIGN_OR_RETURN(replica::PastState past,
                   replica::RebuildState(*files, directory,
                                         {.zxid = snapshots.begin()->Next()}));
  if (past.state == nullptr) return LocalError("the member has no data");
  return past;
}

class Rehearsal {
 public:
  Rehearsal(const RehearsalOptions& options, const ProgressCallback& progress,
            Plan& plan, Trial trial)
      : options_(options),
        progress_(progress),
        plan_(plan),
        trial_(std::move(trial)) {}

  absl::Status Run() {
    if (Probe::Connect({plan_.client_address}) == nullptr) {
      return LocalError(absl::StrCat("expected a running ZooKeeper server at ",
                                     plan_.client_address.ToString()));
    }
    consensus::Zxid before;
    if (const auto live = Probe::OpenSession(LiveServer()))
      before = live->zxid();
    summary_before_ = ReadLiveSummary();
    std::vector<HeldPort> held = HoldMemberPorts(options_.port_offset, plan_);
    RETURN_IF_ERROR(
        MoveToSparePorts(options_.port_offset, trial_.plan(), held));
    ASSIGN_OR_RETURN(member_, trial_.Start());
    ASSIGN_OR_RETURN(const bool serves,
                     Await("waiting for the members of all machines",
                           [this] { return Serves(); }));
    if (!serves) {
      plan_.Add(Verdict::kBreaks, "coordd",
                absl::StrCat("it does not serve. Run this command on all "
                             "machines at once, and let them reach port ",
                             trial_.plan().address.port,
                             ". Its log ends with: ", member_->LastLogLine()));
      return absl::OkStatus();
    }
    plan_.Add(Verdict::kCarried, "coordd",
              "it has met the other members, and serves ZooKeeper's data");
    CompareStrangers(trial_.plan(), plan_);
    RETURN_IF_ERROR(CompareTrees(before));
    return AwaitOthers();
  }

 private:
  // Returns false if the member exits or the time runs out.
  absl::StatusOr<bool> Await(absl::string_view activity,
                             absl::FunctionRef<bool()> is_done) {
    const absl::Time end = absl::Now() + options_.timeout;
    while (!is_done()) {
      RETURN_IF_ERROR(progress_(activity, 0, 0));
      if (member_->Wait(absl::Milliseconds(100)) || absl::Now() > end)
        return false;
    }
    return true;
  }

  bool Serves() {
    const auto port = server::ParseHostPort(trial_.plan().Get("metrics"));
    return port.ok() &&
           absl::StrContains(
               Probe::Exchange({*port}, "GET /readyz HTTP/1.0\r\n\r\n"),
               " 200 OK\r\n");
  }

  // Over TLS, the server's own certificate may pass for a client's.
  ProbeTarget LiveServer() {
    return {plan_.client_address, !plan_.plain_port,
            trial_.plan().Get("zookeeper-tls-cert"),
            trial_.plan().Get("zookeeper-tls-key")};
  }

  std::optional<TreeSummary> ReadLiveSummary() {
    return ParseSummary(Probe::Exchange(LiveServer(), "srvr"));
  }

  void CompareTotals(const tree::StateMachine& imported) {
    const std::optional<TreeSummary> after = ReadLiveSummary();
    if (summary_before_ && after) {
      plan_.findings.push_back(CompareSummaries(
          *summary_before_, {imported.applied(), imported.tree().size()},
          *after));
      return;
    }
    plan_.Add(Verdict::kWarning, kTreeSubject,
              absl::StrCat("ZooKeeper accepts no connection from this command, "
                           "so the member's ",
                           imported.tree().size(),
                           " znodes were not compared with the live ones"));
  }

  absl::Status CompareTrees(consensus::Zxid before) {
    // A follower may serve before it has stored all that it has received.
    absl::StatusOr<replica::PastState> stored;
    const auto is_stored = [&] {
      stored = ImportedState(trial_.plan().options.directory);
      return stored.ok();
    };
    RETURN_IF_ERROR(Await("reading the member's data", is_stored).status());
    ASSIGN_OR_RETURN(const replica::PastState imported, std::move(stored));
    const std::unique_ptr<Probe> live = Probe::OpenSession(LiveServer());
    if (live == nullptr) {
      CompareTotals(*imported.state);
      return absl::OkStatus();
    }
    ASSIGN_OR_RETURN(
        const TreeComparison seen,
        CompareWithLiveTree(*live, before, imported.state->tree(), progress_));
    if (seen.different > 0) {
      plan_.Add(Verdict::kBreaks, kTreeSubject,
                absl::StrCat(seen.different,
                             " znodes differ from the live server's, such as ",
                             Printable(seen.first_different),
                             "; check dataDir and dataLogDir"));
    } else {
      plan_.Add(Verdict::kCarried, kTreeSubject,
                absl::StrCat(seen.equal, " znodes equal the live server's; ",
                             seen.skipped,
                             " have changed meanwhile or are hidden by ACLs"));
    }
    return absl::OkStatus();
  }

  // The others need this member for their quorum until they have finished too.
  absl::Status AwaitOthers() {
    const int32_t offset = options_.port_offset;
    ASSIGN_OR_RETURN(const HostPort listen,
                     server::ParseHostPort(plan_.Get("listen")));
    ASSIGN_OR_RETURN(const std::unique_ptr<Listener> finished,
                     Listener::Open(Shifted(listen, 2 * offset)));
    finished->Start([](int connection) { close(connection); });
    std::vector<HostPort> others = plan_.voters;
    others.insert(others.end(), plan_.learners.begin(), plan_.learners.end());
    const auto has_finished = [offset](const HostPort& other) {
      return Probe::Connect({Shifted(other, offset)}) == nullptr ||
             Probe::Connect({Shifted(other, 2 * offset)}) != nullptr;
    };
    return Await("waiting for the other machines to finish",
                 [&] {
                   std::erase_if(others, has_finished);
                   return others.empty();
                 })
        .status();
  }

  const RehearsalOptions& options_;
  const ProgressCallback& progress_;
  Plan& plan_;
  Trial trial_;
  std::optional<TreeSummary> summary_before_;
  std::unique_ptr<ChildProcess> member_;  // after `trial_`, so it ends first
};

}  // namespace

absl::Status Rehearse(const RehearsalOptions& options,
                      const ProgressCallback& progress, Plan& plan) {
  for (const auto* members : {&plan.voters, &plan.learners}) {
    for (const HostPort& member : *members) {
      if (member.port + 2 * options.port_offset <= UINT16_MAX) continue;
      return UsageError(absl::StrCat("--port-offset: expected at most ",
                                     (UINT16_MAX - member.port) / 2, "; found ",
                                     options.port_offset));
    }
  }
  // Every other port of the member is one that ZooKeeper will give up.
  if (!plan.Get("zookeeper-standalone").empty()) {
    ASSIGN_OR_RETURN(const HostPort listen,
                     server::ParseHostPort(plan.Get("listen")));
    if (const auto port = Listener::Open(listen); !port.ok())
      plan.Add(Verdict::kBreaks, "listen", port.status().message());
  }
  // The copy is as large as the real data, so it goes on the same disk.
  const std::string parent = DirectoryOf(plan.options.directory);
  ASSIGN_OR_RETURN(Trial trial, Trial::Prepare(plan, options.coordd, parent));
  return Rehearsal(options, progress, plan, std::move(trial)).Run();
}

}  // namespace quorate::tools::zk
