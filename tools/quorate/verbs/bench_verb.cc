// bench

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "coord/base/status_macros.h"
#include "coord/client/error.h"
#include "coord/client/session.h"
#include "coord/client/types.h"
#include "coord/runtime/command_line.h"
#include "coord/runtime/tls/credentials.h"
#include "tools/bench/load.h"
#include "tools/bench/load_flags.h"
#include "tools/bench/process_usage.h"
#include "tools/bench/quorate_driver.h"
#include "tools/bench/report.h"
#include "tools/cluster/cluster_file.h"
#include "tools/cluster/process.h"
#include "tools/common/console.h"
#include "tools/common/failure.h"
#include "tools/common/interrupt.h"
#include "tools/quorate/context.h"
#include "tools/quorate/verbs/verbs.h"
#include "tools/subtree/delete_tree.h"

namespace quorate::tools {
namespace {

// So long may removing the znodes take after Ctrl-C.
constexpr absl::Duration kCleanUpPatience = absl::Seconds(30);

struct BenchOptions {
  LoadFlags flags;
  bool keep = false;
};

// The members of the local cluster that is asked, if it is one.
std::vector<WatchedProcess> MembersOf(Context& context) {
  std::vector<WatchedProcess> processes;
  const std::string directory = context.destination().cluster_of_members;
  if (directory.empty()) return processes;
  const absl::StatusOr<ClusterFile> cluster = LoadCluster(directory);
  if (!cluster.ok()) return processes;
  for (const ClusterMember* member : cluster->Present()) {
    if (StateOf(member->process) == ProcessState::kGone) continue;
    processes.push_back({.name = absl::StrCat("member ", member->id),
                         .pid = member->process.pid});
  }
  return processes;
}

// Deletes the root and all below it, if there is one.
absl::Status CleanUp(const client::SessionOptions& options,
                     const std::string& root, Progress& progress,
                     absl::Time deadline) {
  ASSIGN_OR_RETURN(const auto session, client::Session::Open(options));
  const absl::Status status =
      DeleteTree(*session, root, absl::Milliseconds(options.call_timeout_ms),
                 progress, deadline)
          .status();
  return client::IsError(status, "NoNode") ? absl::OkStatus() : status;
}

// Each session pings three times in its timeout. Of very many, those pings
// would be all that is measured.
int32_t TimeoutMs(const client::SessionOptions& options,
                  const LoadFlags& flags) {
  constexpr int64_t kPingsPerSecond = 3'000;
  const int64_t usual = std::max<int64_t>(
      options.timeout_ms, 3 * 1'000 * flags.load.sessions / kPingsPerSecond);
  return static_cast<int32_t>(
      flags.session_timeout ? absl::ToInt64Milliseconds(*flags.session_timeout)
                            : usual);
}

absl::Status Run(Context& context, BenchOptions& options) {
  absl::Status status = FinishLoadFlags(options.flags);
  if (!status.ok()) return status;
  RETURN_IF_ERROR(context.CheckRunning());
  ASSIGN_OR_RETURN(const client::SessionOptions session_options,
                   context.NewSessionOptions());
  LoadOptions load = options.flags.load;
  std::random_device random;
  load.root = absl::StrFormat("/quorate-bench-%08x", random());
  load.patience = context.timeout();
  QuorateDriverOptions driver{
      .endpoints = session_options.endpoints,
      .session_timeout_ms = TimeoutMs(session_options, options.flags),
      .sessions_per_connection = options.flags.sessions_per_connection,
      .ensemble_id = session_options.pin.ensemble_id,
      .highest_zxid = session_options.pin.highest_zxid};
  RETURN_IF_ERROR(TlsSource::Open(session_options.tls).status());
  driver.tls = session_options.tls;
  for (const client::Credential& credential : session_options.credentials) {
    driver.credentials.push_back({credential.scheme, credential.secret});
  }
  const Console& console = context.console();
  std::optional<Progress> progress(std::in_place, console, "starting");
  std::optional<Interrupt> interrupt(std::in_place);
  load.is_stopped = [&interrupt] { return interrupt->HasCome(); };
  const absl::StatusOr<LoadReport> report =
      RunLoad(load, MakeQuorateDrivers(std::move(driver)), MembersOf(context),
              [&progress](const std::string& text) { progress->Update(text); });
  progress.reset();
  const bool interrupted = !report.ok() && interrupt->HasCome();
  status = report.ok() ? TellLoad(console, load, *report, options.flags.save)
                       : report.status();
  interrupt.reset();  // another Ctrl-C ends the program at once
  // Nobody was reached: there is nothing to remove.
  const bool is_clean = absl::IsUnavailable(status);
  if (interrupted) status = absl::OkStatus();  // it says only where that was
  if (!options.keep && !is_clean) {
    progress.emplace(console, "removing the znodes");
    status.Update(CleanUp(
        session_options, load.root, *progress,
        interrupted ? absl::Now() + kCleanUpPatience : absl::InfiniteFuture()));
  }
  if (interrupted) status.Update(LocalError("interrupted; there is no result"));
  return status;
}

}  // namespace

void AddBenchVerb(CommandLine& line, Context& context) {
  auto options = std::make_shared<BenchOptions>();
  Verb verb = line.AddVerb("bench",
                           "measure throughput, latency, and the CPU and "
                           "memory use of a local cluster's members. It works "
                           "under a temporary znode and deletes it afterwards");
  AddLoadFlags(verb, options->flags);
  verb.Flag("--keep", &options->keep, "do not remove the znodes at the end")
      .Example("quorate bench --op mixed --sessions 10 --duration 30s")
      .Example("quorate bench --op set --rate 2000 --skew 0.99 --save out.json")
      .Does([options, &context] { return Run(context, *options); });
}

}  // namespace quorate::tools
