#include "coord/server/run.h"

#include <systemd/sd-daemon.h>

#include <optional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/time/time.h"
#include "coord/runtime/exit_code.h"
#include "coord/runtime/logger.h"
#include "coord/runtime/open_files.h"
#include "coord/runtime/stop_latch.h"
#include "coord/runtime/stop_signals.h"
#include "coord/server/member.h"
#include "coord/server/memory_budget.h"
#include "coord/server/settings.h"
#include "coord/server/stop_advice.h"
#include "coord/start/plan/restart_plan.h"
#include "coord/version/version.h"
#include "coord/zookeeper/sasl.h"

namespace quorate::server {
namespace {

using start::Restart;

// So long a member that has stopped can still be asked why.
constexpr absl::Duration kAfterStop = absl::Seconds(1);

// Runs one member until a signal comes or it stops. Returns nothing if it must
// be started again, and says how in `restart`.
std::optional<Ended> RunMember(const Settings& settings, Restart& restart,
                               Logger& logger, StopLatch& latch,
                               StopSignals& signals) {
  Member member(settings, logger);
  const Member::Failure failure = member.Start(
      restart, [&](const absl::Status& why) { latch.Stopped(why); });
  if (failure.code != ExitCode::kOk) return Ended{failure.code, failure.why};
  signals.SetRunning();
  // Ready means loaded and listening. Serving needs other members, which the
  // operator may start only after this start has finished.
  sd_notify(/*unset_environment=*/0, "READY=1");

  const absl::Status stop = latch.Wait();
  std::optional<Restart> next;
  if (!stop.ok())
    next = start::PlanRestart(member.plan(), member.FactsOfStop());
  if (next) {
    restart = *std::move(next);
    member.Shutdown();
    signals.SetRestarting();
    if (restart.step != Restart::Step::kImport) return std::nullopt;
    const Member::Failure founding = member.FinishFounding();
    if (founding.code == ExitCode::kOk) return std::nullopt;
    return Ended{founding.code, founding.why};
  }
  const absl::Status why = stop.ok() ? stop : member.WithAdvice(stop);
  sd_notify(/*unset_environment=*/0, "STOPPING=1");
  if (!why.ok()) {
    logger.Log(LogLevel::kError, "stopped for good",
               {{"why", std::string(why.message())}});
    latch.WaitForSignal(kAfterStop);
  } else {
    logger.Log(LogLevel::kInfo, "shutting down");
  }
  member.Shutdown();
  if (!why.ok()) {
    return Ended{ExitCode::kStopped,
                 absl::StrCat("stopped for good: ", why.message())};
  }
  logger.Log(LogLevel::kInfo, "stopped");
  return Ended{};
}

// The flags and their files were checked when they were parsed.
Ended CheckLibraries(const Settings& settings) {
  if (!settings.zookeeper) return {};
  const absl::Status sasl =
      zookeeper::CheckSaslLibrary(settings.zookeeper->sasl);
  if (sasl.ok()) return {};
  return {ExitCode::kUsage, std::string(sasl.message())};
}

}  // namespace

Ended Run(const Settings& settings) {
  if (settings.only_checks) return CheckLibraries(settings);
  AllowMostOpenFiles();
  FitStacksToProcessLimit();
  StopLatch latch;
  StopSignals signals(latch);
  Logger logger(settings.log_level, settings.log_format);
  logger.Log(LogLevel::kInfo, "starting",
             {{"version", Release()},
              {"commit", SourceCommit()},
              {"directory", settings.directory},
              {"memory_bytes", settings.memory_bytes},
              {"max_tree_bytes", settings.replica.max_tree_bytes}});

  Restart restart;
  while (true) {
    if (auto ended = RunMember(settings, restart, logger, latch, signals)) {
      return *ended;
    }
    latch.ForgetStop();
  }
}

}  // namespace quorate::server
