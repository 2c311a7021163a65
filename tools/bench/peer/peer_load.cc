// peer_load: the load of `quorate bench` on ZooKeeper or etcd, for comparing.
// tests/bench/compare runs it. It leaves its keys behind. `peer_load echo` is
// the server that does no work, as a ceiling.

#include <cstddef>
#include <cstdint>
#include <iostream>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/command_line.h"
#include "coord/runtime/host_port.h"
#include "tools/bench/driver.h"
#include "tools/bench/load.h"
#include "tools/bench/load_flags.h"
#include "tools/bench/peer/echo.h"
#include "tools/bench/peer/etcd_driver.h"
#include "tools/bench/peer/zookeeper_driver.h"
#include "tools/bench/process_usage.h"
#include "tools/bench/report.h"
#include "tools/common/console.h"
#include "tools/common/error_stream_lock.h"
#include "tools/common/failure.h"
#include "tools/common/standard_output.h"
#include "tools/common/text.h"

namespace quorate::tools {
namespace {

struct Flags {
  LoadFlags load;
  std::string system = "zookeeper";
  std::string endpoints;
  std::string root = "/bench";
  std::vector<std::string> processes;  // "NAME=PID"
  absl::Duration timeout = absl::Seconds(10);
  bool json = false;
  bool multi_creates = false;
  bool watch_all_keys = false;
};

absl::StatusOr<DriverFactory> DriversOf(const Flags& flags) {
  ASSIGN_OR_RETURN(std::vector<std::string> endpoints,
                   server::ParseEndpoints(flags.endpoints));
  if (flags.system == "etcd") {
    if (flags.multi_creates || flags.watch_all_keys) {
      return UsageError(
          "--multi-creates and --watch-all-keys need --system zookeeper");
    }
    return MakeEtcdDrivers(
        {.endpoints = std::move(endpoints),
         .lanes_per_connection = flags.load.sessions_per_connection});
  }
  ZooKeeperDriverOptions options;
  options.endpoints = std::move(endpoints);
  if (flags.load.session_timeout) {
    options.session_timeout_ms = static_cast<int32_t>(
        absl::ToInt64Milliseconds(*flags.load.session_timeout));
  }
  if (flags.multi_creates) {
    // The time keeps it apart from what an interrupted run has left.
    options.created_prefix = absl::StrCat(flags.root, "/part_",
                                          absl::ToUnixMillis(absl::Now()), "_");
  }
  if (flags.watch_all_keys) {
    for (int64_t key = 1; key < flags.load.load.keys; ++key) {
      options.also_watched.push_back(absl::StrCat(flags.root, "/key-", key));
    }
  }
  return MakeZooKeeperDrivers(options);
}

absl::StatusOr<std::vector<WatchedProcess>> ProcessesOf(const Flags& flags) {
  std::vector<WatchedProcess> processes;
  for (const std::string& text : flags.processes) {
    const std::vector<std::string> parts = absl::StrSplit(text, '=');
    WatchedProcess process;
    if (parts.size() != 2 || !absl::SimpleAtoi(parts[1], &process.pid)) {
      return UsageError(
          absl::StrCat("--process: expected NAME=PID, found \"", text, "\""));
    }
    process.name = parts[0];
    processes.push_back(process);
  }
  return processes;
}

absl::Status Run(Flags& flags, Console& console) {
  console.json = flags.json;
  absl::Status status = FinishLoadFlags(flags.load);
  if (!status.ok()) return status;
  const absl::StatusOr<DriverFactory> drivers = DriversOf(flags);
  if (!drivers.ok()) return drivers.status();
  const absl::StatusOr<std::vector<WatchedProcess>> processes =
      ProcessesOf(flags);
  if (!processes.ok()) return processes.status();
  LoadOptions& load = flags.load.load;
  load.root = flags.root;
  load.patience = flags.timeout;
  std::optional<Progress> progress(std::in_place, console, "beginning");
  const absl::StatusOr<LoadReport> report =
      RunLoad(load, *drivers, *processes,
              [&progress](const std::string& text) { progress->Update(text); });
  progress.reset();
  if (!report.ok()) return report.status();
  return TellLoad(console, load, *report, flags.load.save);
}

absl::Status Echo(const std::string& listen, int64_t data_bytes) {
  ASSIGN_OR_RETURN(const server::HostPort address,
                   server::ParseHostPort(listen));
  return ServeEcho(address, static_cast<size_t>(data_bytes));
}

int Main(const std::vector<std::string>& arguments) {
  const ErrorStreamLock err_lock(std::cerr);
  Console console{.out = std::cout, .err = std::cerr};
  CommandLine line("peer_load", "the load of quorate bench on another system");
  Flags flags;
  Verb verb = line.AddVerb("run", "measure it");
  AddLoadFlags(verb, flags.load);
  verb.Option("--system", Choice{&flags.system, {"zookeeper", "etcd"}},
              "SYSTEM", "whom to ask (default zookeeper)")
      .Option("--endpoints", &flags.endpoints, "HOST:PORT,...", "its members")
      .Option("--root", &flags.root, "PATH",
              "a znode for the keys, made if need be (default /bench)")
      .Option("--process", &flags.processes, "NAME=PID",
              "whose CPU and memory to tell; may be repeated")
      .Option("--timeout", &flags.timeout, "TIME",
              "for connecting and for the last answers (default 10s)")
      .Flag("--multi-creates", &flags.multi_creates,
            "every other operation of a multi creates a znode; these are "
            "deleted after the measurement")
      .Flag("--watch-all-keys", &flags.watch_all_keys,
            "for watch-fanout: watch and change all keys, not just the first")
      .Flag("--json", &flags.json, "print JSON")
      .Example("peer_load run --system etcd --endpoints 127.0.0.1:2379")
      .Does([&flags, &console] { return Run(flags, console); });
  std::string listen;
  int64_t data_bytes = 100;
  line.AddVerb("echo", "answer ZooKeeper's requests without doing any work")
      .Option("--listen", &listen, "HOST:PORT", "where to accept connections")
      .Require("--listen")
      .Option("--size", Number{&data_bytes, 0, 1 << 20}, "BYTES",
              "size of the data that a read returns (default 100)")
      .Example("peer_load echo --listen 127.0.0.1:2181")
      .Does([&listen, &data_bytes] { return Echo(listen, data_bytes); });
  const absl::StatusOr<Action> action = line.Parse(arguments);
  absl::Status status = action.status();
  if (status.ok() && *action) status = (*action)();
  if (!line.help().empty()) console.out << line.help();
  status = FinishOutput(console.out, status);
  PrintFailure(console, status);
  return static_cast<int>(ExitCodeOf(status));
}

}  // namespace
}  // namespace quorate::tools

int main(int argc, char** argv) {
  return quorate::tools::Main({argv + 1, argv + argc});
}
