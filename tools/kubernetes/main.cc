// quorate-pod: the program behind the commands that run in the chart's pods.
// It is apart from quorate, because its HTTP library takes 3 ms to load.

#include <cstdlib>
#include <iostream>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/synchronization/mutex.h"
#include "absl/time/time.h"
#include "coord/base/status_macros.h"
#include "coord/client/admin.h"
#include "coord/runtime/command_line.h"
#include "coord/runtime/grpc/log.h"
#include "coord/runtime/tls/files.h"
#include "coord/runtime/tls/flags.h"
#include "tools/common/console.h"
#include "tools/common/error_stream_lock.h"
#include "tools/common/failure.h"
#include "tools/common/first_process.h"
#include "tools/common/interrupt.h"
#include "tools/kubernetes/agent.h"
#include "tools/kubernetes/api.h"
#include "tools/kubernetes/leave.h"
#include "tools/kubernetes/pod.h"
#include "tools/kubernetes/release.h"
#include "tools/kubernetes/reporter.h"
#include "tools/kubernetes/volume.h"
#include "tools/provision/contact.h"

namespace quorate::tools::kubernetes {
namespace {

struct PodOptions {
  std::string command;
  std::string address;
  std::string snapshot;
  TlsFiles tls;
  absl::Duration timeout = absl::Minutes(5);
};

absl::Status Prepare(const Console& console, const PodOptions& options,
                     Release& release, EnsembleContact& contact) {
  Volume volume(console, release,
                {.directory = kDataDirectory,
                 .snapshot = options.snapshot,
                 .require_tls = !options.tls.empty(),
                 .ask = [&](const std::vector<std::string>& addresses) {
                   return contact.AskAll(addresses);
                 }});
  Reporter reporter(console);
  const Interrupt interrupt;
  while (true) {
    absl::Status status = volume.Prepare();
    if (status.ok()) return status;
    reporter.Report(std::string(status.message()));
    if (interrupt.Wait(absl::Seconds(1))) return status;
  }
}

absl::Status RunCommand(const Console& console, const PodOptions& options) {
  ASSIGN_OR_RETURN(Pod pod, Pod::FromAddress(options.address));
  ASSIGN_OR_RETURN(const auto api, ConnectFromPod());
  Release release(*api, std::move(pod));
  if (options.command == "agent") {
    constexpr int kProbePort = 7402;
    ASSIGN_OR_RETURN(const auto admin,
                     client::AdminClient::Create({.endpoints = {kLocalMember},
                                                  .timeout_ms = 2'000,
                                                  .tls = options.tls}));
    return RunAgent(console, release, *admin, kProbePort);
  }
  EnsembleContact contact({.endpoints = {kLocalMember},
                           .others = {release.pod().AddressOf(0)},
                           .tls = options.tls});
  return options.command == "prepare"
             ? Prepare(console, options, release, contact)
             : AwaitLeave(release, contact, options.timeout);
}

absl::Status Run(Console& console, const std::vector<std::string>& arguments) {
  PodOptions options;
  CommandLine line("quorate-pod",
                   "Runs the commands of the Helm chart's pods. `quorate "
                   "container` calls this program.");
  line.global()
      .Option("--run", Choice{&options.command, {"prepare", "agent", "leave"}},
              "COMMAND", "the command of `quorate container`")
      .Option("--address", &options.address, "HOST:PORT",
              "the address of this pod's member")
      .Option("--from-snapshot", &options.snapshot, "FILE",
              "the snapshot from which prepare creates the ensemble")
      .Option("--timeout", &options.timeout, "TIME", "how long leave waits")
      .Flag("--json", &console.json, "print results and errors as JSON");
  AddTlsFlags(line.global(), options.tls);
  RETURN_IF_ERROR(line.Parse(arguments).status());
  if (!line.help().empty()) {
    console.out << line.help();
    return absl::OkStatus();
  }
  if (options.command.empty())
    return UsageError("expected --run; see `quorate container --help`");
  return RunCommand(console, options);
}

}  // namespace
}  // namespace quorate::tools::kubernetes

int main(int argc, char** argv) {
  namespace tools = quorate::tools;
  tools::ObeySignalsAsFirstProcess();
  absl::SetMutexDeadlockDetectionMode(absl::OnDeadlockCycle::kIgnore);
  quorate::DiscardGrpcLog();
  const tools::ErrorStreamLock err_lock(std::cerr);
  tools::Console console{.out = std::cout, .err = std::cerr};
  const absl::Status status =
      tools::kubernetes::Run(console, {argv + 1, argv + argc});
  tools::PrintFailure(console, status);
  std::cout.flush();
  // OpenSSL's exit handler would crash a gRPC thread that is in a handshake.
  std::_Exit(static_cast<int>(tools::ExitCodeOf(status)));
}
