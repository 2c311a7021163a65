#include "broker/server/run.h"

#include <systemd/sd-daemon.h>

#include <memory>
#include <string>

#include "absl/status/status.h"
#include "broker/server/broker.h"
#include "broker/server/format.h"
#include "broker/server/settings.h"
#include "coord/runtime/exit_code.h"
#include "coord/runtime/logger.h"
#include "coord/runtime/open_files.h"
#include "coord/runtime/stop_latch.h"
#include "coord/runtime/stop_signals.h"
#include "coord/version/version.h"

namespace quorate::broker {
namespace {

using server::ExitCode;
using server::LogLevel;

}  // namespace

Ended Run(const Settings& settings) {
  server::AllowMostOpenFiles();
  server::StopLatch latch;
  server::StopSignals signals(latch);
  server::Logger logger(settings.log_level, settings.log_format);
  logger.Log(LogLevel::kInfo, "starting",
             {{"version", Release()},
              {"commit", SourceCommit()},
              {"directory", settings.directory}});

  const std::unique_ptr<Broker> broker = Broker::Make(settings, logger);
  const Ended failure =
      broker->Start([&](const absl::Status& why) { latch.Stopped(why); });
  if (failure.code != ExitCode::kOk) return failure;
  signals.SetRunning();
  // Ready means loaded and listening. Serving needs the ensemble, which may
  // start later.
  sd_notify(/*unset_environment=*/0, "READY=1");

  const absl::Status why = latch.Wait();
  sd_notify(/*unset_environment=*/0, "STOPPING=1");
  if (!why.ok()) {
    logger.Log(LogLevel::kError, "stopped for good",
               {{"why", std::string(why.message())}});
  } else {
    logger.Log(LogLevel::kInfo, "shutting down");
  }
  broker->Shutdown();
  if (!why.ok()) return {ExitCode::kStopped, std::string(why.message())};
  logger.Log(LogLevel::kInfo, "stopped");
  return {};
}

}  // namespace quorate::broker
