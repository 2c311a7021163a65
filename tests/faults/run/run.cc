#include "tests/faults/run/run.h"

#include <unistd.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/time/time.h"
#include "coord/base/status_macros.h"
#include "tests/faults/checkers/call.h"
#include "tests/faults/links/namespace_links.h"
#include "tests/faults/links/node.h"
#include "tests/faults/links/proxy_links.h"
#include "tests/faults/nemesis/fault.h"
#include "tests/faults/nemesis/nemesis.h"
#include "tests/faults/nemesis/schedule.h"
#include "tests/faults/nemesis/stage.h"
#include "tests/faults/nemesis/steward.h"
#include "tests/faults/report/facts.h"
#include "tests/faults/run/controller_watcher.h"
#include "tests/faults/run/leaks.h"
#include "tests/faults/run/options.h"
#include "tests/faults/run/reign_watcher.h"
#include "tests/faults/run/round.h"
#include "tests/faults/site/site.h"
#include "tests/faults/workloads/all.h"
#include "tests/faults/workloads/clock.h"
#include "tools/common/failure.h"

namespace quorate::faults {
namespace {

constexpr absl::Duration kToOpen = absl::Seconds(120);

// Those of `all` that were asked for by name.
template <typename Kind, typename NameOfKind>
absl::StatusOr<std::vector<Kind>> Choose(const std::vector<Kind>& all,
                                         const std::vector<std::string>& names,
                                         const char* noun, bool brokers,
                                         NameOfKind name_of) {
  std::vector<Kind> chosen;
  for (const std::string& name : names) {
    const auto found =
        std::find_if(all.begin(), all.end(),
                     [&](const Kind& kind) { return name_of(kind) == name; });
    if (found == all.end()) {
      return tools::UsageError(
          absl::StrCat("there is no ", noun, " \"", name, "\"; see --list"));
    }
    if (found->needs_brokers && !brokers) {
      return tools::UsageError(absl::StrCat(name, " needs brokers"));
    }
    chosen.push_back(*found);
  }
  if (!names.empty()) return chosen;
  for (const Kind& kind : all) {
    if (kind.only_if_named) continue;
    if (brokers || !kind.needs_brokers) chosen.push_back(kind);
  }
  return chosen;
}

void LookForLeaks(const Site& site, Leaks& leaks) {
  std::vector<Node> nodes = site.Members();
  const std::vector<Node> brokers = site.Brokers();
  nodes.insert(nodes.end(), brokers.begin(), brokers.end());
  for (const Node node : nodes) {
    leaks.Look(NameOf(node), site.PidOf(node), site.DataDirectoryOf(node));
  }
  leaks.Look("clients", getpid(), "");
}

struct Choices {
  std::vector<WorkloadKind> workloads = {};
  std::vector<FaultKind> faults = {};
};
absl::StatusOr<Choices> ChoicesOf(const RunOptions& options) {
  const bool brokers = options.brokers > 0;
  absl::StatusOr<std::vector<WorkloadKind>> workloads =
      Choose(AllWorkloads(), options.workloads, "workload", brokers,
             [](const WorkloadKind& kind) { return kind.name; });
  if (!workloads.ok()) return workloads.status();
  const size_t dropped =
      std::erase_if(*workloads, [&](const WorkloadKind& kind) {
        return options.tls && absl::StartsWith(kind.name, "zookeeper-");
      });
  if (dropped > 0 && !options.workloads.empty()) {
    return tools::UsageError(
        "the zookeeper-* workloads cannot use TLS; omit them, or omit --tls");
  }
  auto faults = Choose(AllFaults(), options.faults, "fault", brokers,
                       [](const Fault& fault) { return fault.kind.name; });
  if (!faults.ok()) return faults.status();
  Choices choices = {.workloads = *std::move(workloads)};
  for (const Fault& fault : *faults) choices.faults.push_back(fault.kind);
  return choices;
}

absl::Status Prepare(const Choices& choices, Stage& stage) {
  for (const Fault& fault : AllFaults()) {
    if (fault.prepare != nullptr &&
        std::ranges::count(choices.faults, fault.kind.name, &FaultKind::name) >
            0) {
      RETURN_IF_ERROR(fault.prepare(stage));
    }
  }
  return stage.site.OpenBrokers(kToOpen);
}

// Its members serve; its brokers do not run yet.
absl::StatusOr<std::unique_ptr<Site>> OpenSite(const RunOptions& options) {
  absl::StatusOr<std::unique_ptr<Links>> links =
      options.namespaces ? MakeNamespaceLinks() : MakeProxyLinks(options.seed);
  if (!links.ok()) return links.status();
  absl::StatusOr<std::unique_ptr<Site>> site =
      Site::Make({.directory = options.directory,
                  .coordd = options.coordd,
                  .brokerd = options.brokerd,
                  .members = options.members,
                  .brokers = options.brokers,
                  .libfaulty = options.libfaulty,
                  .tls = options.tls},
                 *std::move(links));
  if (!site.ok()) return site;
  const absl::Status opened = (*site)->Found(kToOpen);
  if (!opened.ok()) return opened;
  return site;
}

// Rounds on a site, until the time is up or one has failed.
absl::Status PlayRounds(const RunOptions& options, const Choices& choices,
                        Stage& stage, const Nemesis::Tell& print,
                        const std::function<bool()>& should_stop,
                        RunFacts& facts) {
  const Micros began = Now();
  facts.began = began;
  const Nemesis::Tell tell = [&](const std::string& line) {
    print(absl::StrFormat("%7.1f s  %s",
                          static_cast<double>(Now() - began) / 1e6, line));
  };
  const Micros end = began + absl::ToInt64Microseconds(options.length);
  ReignWatcher reigns(stage.site, began);
  ControllerWatcher controllers(stage.site, began);
  Leaks leaks;
  uint64_t version = reigns.configuration_version();
  do {
    const int number = static_cast<int>(facts.rounds.size()) + 1;
    const RoundPlan plan = {
        .number = number,
        .seed = options.seed + static_cast<uint64_t>(number) - 1,
        .length = std::min(options.round, absl::Microseconds(end - Now())),
        .workloads = choices.workloads,
        .faults = choices.faults,
        .named_faults = options.faults,
        .directory = absl::StrCat(options.directory, "/round-", number),
        .run_began = began,
        .broken = options.broken,
        .quorate = options.quorate,
        .keep = options.keep};
    std::error_code error;
    std::filesystem::create_directory(plan.directory, error);
    RoundFacts round = PlayRound(plan, stage, tell, should_stop);
    if (round.has_recovered) RETURN_IF_ERROR(stage.site.CheckLibraryLoaded());
    round.reigns = reigns.TakeReigns();
    round.leader_periods = reigns.TakeLeaderPeriods();
    round.joint_periods = reigns.TakeJointPeriods();
    round.controller_periods = controllers.TakePeriods();
    round.refusals = controllers.TakeRefusals();
    const uint64_t newest = reigns.configuration_version();
    round.configuration_changes = static_cast<int64_t>(newest - version);
    version = newest;
    const bool ok = round.ok();
    const bool goes_on = round.AllowsAnotherRound();
    facts.Add(std::move(round));
    facts.duration_ms = (Now() - began) / 1'000;
    if (!goes_on) break;
    if (options.soak) LookForLeaks(stage.site, leaks);
    facts.leaks = leaks.Facts();
    if (ok && !options.keep) std::filesystem::remove_all(plan.directory, error);
    const absl::Status forgotten = stage.steward.Forget();
    if (!forgotten.ok()) tell(std::string(forgotten.message()));
  } while (Now() < end && !should_stop() &&
           static_cast<int64_t>(facts.rounds.size()) != options.rounds);
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<RunFacts> PlayRun(const RunOptions& options,
                                 const Nemesis::Tell& tell,
                                 const std::function<bool()>& should_stop) {
  const absl::StatusOr<Choices> choices = ChoicesOf(options);
  if (!choices.ok()) return choices.status();
  tell("the site opens");
  const absl::StatusOr<std::unique_ptr<Site>> site = OpenSite(options);
  if (!site.ok()) return site.status();
  Steward steward(**site, static_cast<size_t>(options.members), options.seed);
  Stage stage(**site, steward);
  if (options.soak) {
    // The others come and go; these live on.
    steward.Spare(kClients + 1);
    stage.spared = {kClients + 1, kFirstBroker + 1};
  }
  RETURN_IF_ERROR(Prepare(*choices, stage));
  RunFacts facts = {.seed = options.seed,
                    .members = options.members,
                    .brokers = options.brokers};
  RETURN_IF_ERROR(
      PlayRounds(options, *choices, stage, tell, should_stop, facts));
  facts.was_interrupted = should_stop();
  return facts;
}

}  // namespace quorate::faults
