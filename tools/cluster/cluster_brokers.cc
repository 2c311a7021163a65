#include "tools/cluster/cluster_brokers.h"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "broker/client/admin.h"
#include "broker/image/cluster_image.h"
#include "coord/base/status_macros.h"
#include "coord/client/admin.h"
#include "coord/client/error.h"
#include "coord/client/types.h"
#include "tools/cluster/await_serving.h"
#include "tools/cluster/cluster_ensembles.h"
#include "tools/cluster/cluster_file.h"
#include "tools/cluster/find_program.h"
#include "tools/cluster/links.h"
#include "tools/cluster/local_cluster.h"
#include "tools/cluster/port.h"
#include "tools/cluster/process.h"
#include "tools/common/cancellation.h"
#include "tools/common/console.h"
#include "tools/common/failure.h"
#include "tools/common/interrupt.h"
#include "tools/common/parallel.h"

namespace quorate::tools {
namespace {

constexpr int kPortAttempts = 5;
constexpr int64_t kCallTimeoutMs = 1'000;
constexpr absl::Duration kPause = absl::Milliseconds(50);
constexpr absl::Duration kStartPatience = absl::Seconds(60);
constexpr absl::Duration kWaitWithLock = absl::Seconds(5);
constexpr absl::Duration kControllerPatience = absl::Seconds(15);

absl::StatusOr<std::unique_ptr<broker::Admin>> AdminOf(
    const ClusterFile& cluster, const std::string& pin) {
  return broker::Admin::Create({.bootstrap = cluster.BrokerAddresses(),
                                .client_id = "quorate cluster",
                                .ensemble_id = pin,
                                .unsafe_no_ensemble_pin = pin.empty(),
                                .tls = cluster.tls},
                               kCallTimeoutMs);
}

// Whether somebody has made the brokers' znodes.
absl::StatusOr<bool> IsBootstrapped(const ClusterFile& cluster) {
  client::AdminOptions options;
  options.endpoints = cluster.MemberAddresses();
  options.tls = cluster.tls;
  ASSIGN_OR_RETURN(const auto admin,
                   client::AdminClient::Create(std::move(options)));
  const absl::Status found =
      admin->Read(client::Exists{"/broker"}, client::Consistency::kLinearizable)
          .status();
  if (client::IsError(found, "NoNode")) return false;
  if (!found.ok()) return found;
  return true;
}

absl::Status FormatAll(LocalCluster& cluster, const std::vector<int32_t>& ids) {
  std::optional<bool> bootstrapped;
  for (const int32_t id : ids) {
    for (const ClusterBroker& broker : cluster.file().brokers) {
      if (broker.id != id || broker.formatted) continue;
      if (!bootstrapped) {
        ASSIGN_OR_RETURN(const bool found, IsBootstrapped(cluster.file()));
        bootstrapped = found;
      }
      RETURN_IF_ERROR(cluster.FormatBroker(id, !*bootstrapped));
      bootstrapped = true;
      break;
    }
  }
  return absl::OkStatus();
}

// OK: it is registered, and knows a controller that is registered, too.
absl::Status LookAt(broker::Admin& admin, const ClusterBroker& broker) {
  const std::string name = BrokerName(broker.id);
  if (!Listens(broker.address)) {
    return absl::UnavailableError(absl::StrCat(name, " is not listening yet"));
  }
  const absl::StatusOr<broker::MetadataView> view =
      admin.MetadataOf(broker.address);
  if (!view.ok()) {
    return absl::UnavailableError(
        absl::StrCat(name, " is not ready: ", view.status().message()));
  }
  const auto& brokers = view->image.brokers;
  const auto own = brokers.find(broker.id);
  if (own == brokers.end() || own->second.address != broker.address) {
    return absl::UnavailableError(absl::StrCat(name, " is not registered yet"));
  }
  if (brokers.count(view->image.controller.broker_id) == 0) {
    return absl::UnavailableError(
        absl::StrCat(name, " is waiting for a controller to be elected"));
  }
  return absl::OkStatus();
}

absl::Status Await(const ClusterContext& context, LocalCluster& cluster,
                   const std::vector<int32_t>& ids, absl::Time deadline,
                   const Interrupt* interrupt,
                   std::optional<EndedMember>* ended) {
  const std::string pin = EnsembleIn(cluster.directory());
  ASSIGN_OR_RETURN(const auto admin, AdminOf(cluster.file(), pin));
  const auto check_alive = [&] {
    *ended = cluster.FindEndedBroker(ids);
    if (!*ended) return absl::OkStatus();
    const auto id = static_cast<int32_t>((*ended)->id);
    return ExitError(BrokerName(id), **ended,
                     BrokerLogPath(cluster.directory(), id));
  };
  const absl::Time give_up = EndOfWaitForQuorum(cluster);
  const auto check_ready = [&] {
    for (const ClusterBroker& broker : cluster.file().brokers) {
      if (std::ranges::count(ids, broker.id) == 0) continue;
      if (absl::Now() >= give_up && Listens(broker.address)) continue;
      RETURN_IF_ERROR(LookAt(*admin, broker));
    }
    return absl::OkStatus();
  };
  return AwaitReady(context.console, cluster.directory(),
                    {"starting the brokers", check_alive, check_ready, kPause},
                    deadline, interrupt);
}

absl::Status StartAndAwait(const ClusterContext& context, LocalCluster& cluster,
                           const std::vector<int32_t>& ids, absl::Time deadline,
                           const Interrupt* interrupt) {
  for (int attempt = 1;; ++attempt) {
    absl::Status status;
    for (const int32_t id : ids) {
      if (status.ok()) status = cluster.StartBroker(id);
    }
    std::optional<EndedMember> ended;
    if (status.ok()) {
      status = Await(context, cluster, ids, deadline, interrupt, &ended);
    }
    if (status.ok()) return status;
    // Too slow is not dead: they may be ready yet.
    if (!ended && KindOf(status) == "Timeout") return status;
    RETURN_IF_ERROR(cluster.StopBrokers(ids));
    const bool taken = ended && ended->exit_code == kCannotListen;
    if (!taken || attempt == kPortAttempts) {
      return LocalError(
          absl::StrCat(status.message(),
                       "; the brokers that were started were stopped again"));
    }
    context.console.Remark("another process took a port; trying again");
    // It is registered anew with each start, so that it may be anywhere.
    RETURN_IF_ERROR(
        cluster.ChooseOtherBrokerPorts(static_cast<int32_t>(ended->id)));
  }
}

// Goes on waiting for a broker that was started, without the cluster's lock.
absl::Status AwaitUnlocked(const ClusterContext& context, ClusterFile cluster,
                           int32_t id, absl::Time deadline) {
  const ClusterBroker& broker = *cluster.FindBroker(id);
  ASSIGN_OR_RETURN(const auto admin,
                   AdminOf(cluster, EnsembleIn(context.directory)));
  const auto check_alive = [&] {
    if (StateOf(broker.process) != ProcessState::kGone) return absl::OkStatus();
    const std::string log = BrokerLogPath(context.directory, id);
    return ExitError(BrokerName(id),
                     {.exit_code = TakeExitCode(broker.process),
                      .last_words = LastLine(log)},
                     log);
  };
  // In a partition it only has to listen; see EndOfWaitForQuorum().
  const bool is_partitioned = !ReadSides(context.directory, cluster).empty();
  const auto check_ready = [&] {
    return is_partitioned && Listens(broker.address) ? absl::OkStatus()
                                                     : LookAt(*admin, broker);
  };
  return AwaitReady(context.console, context.directory,
                    {"starting the brokers", check_alive, check_ready, kPause},
                    deadline, /*interrupt=*/nullptr);
}

broker::ControllerToken NewestController(const std::vector<SeenBroker>& all) {
  broker::ControllerToken newest;
  for (const SeenBroker& seen : all) {
    if (seen.image.ok() &&
        seen.image->controller.controller_epoch > newest.controller_epoch)
      newest = seen.image->controller;
  }
  return newest;
}

}  // namespace

absl::StatusOr<std::string> CheckBrokerOptions(const ClusterContext& context,
                                               const ClusterFile& cluster,
                                               const BrokerUpOptions& options) {
  const auto present = static_cast<int64_t>(cluster.brokers.size());
  if (options.brokers.value_or(present) < present) {
    return UsageError(absl::StrCat(
        "this cluster has ", present,
        " brokers already, and brokers cannot be removed: --brokers ",
        *options.brokers, " is too few"));
  }
  const auto runs = [](const ClusterBroker& broker) {
    return StateOf(broker.process) != ProcessState::kGone;
  };
  if (!options.flags.empty() && std::ranges::any_of(cluster.brokers, runs)) {
    return UsageError(
        "--brokerd-flag applies only while no broker runs; omit it, or run "
        "quorate cluster down" +
        context.console.destination_flags + " first");
  }
  if (options.brokers.value_or(present) == 0) {
    if (!options.flags.empty()) {
      return UsageError("--brokerd-flag needs --brokers N");
    }
    return std::string();
  }
  return FindProgram(context.program, "brokerd", options.brokerd,
                     cluster.brokerd);
}

bool BrokersAreMissing(const ClusterFile& cluster,
                       const BrokerUpOptions& options) {
  const auto present = static_cast<int64_t>(cluster.brokers.size());
  if (options.brokers.value_or(present) > present) return true;
  for (const ClusterBroker& broker : cluster.brokers) {
    if (StateOf(broker.process) == ProcessState::kGone) return true;
  }
  return false;
}

absl::Status BringBrokersUp(const ClusterContext& context,
                            LocalCluster& cluster, const std::string& brokerd,
                            const BrokerUpOptions& options, absl::Time deadline,
                            const Interrupt& interrupt) {
  const auto present = static_cast<int64_t>(cluster.file().brokers.size());
  const int64_t wanted = options.brokers.value_or(present);
  if (wanted == 0) return absl::OkStatus();
  RETURN_IF_ERROR(
      wanted > present
          ? cluster.AddBrokers(static_cast<int32_t>(wanted - present), brokerd)
          : cluster.SetBrokerd(brokerd));
  const std::vector<std::string> old_flags = cluster.file().broker_flags;
  if (!options.flags.empty())
    RETURN_IF_ERROR(cluster.SetBrokerFlags(options.flags));
  std::vector<int32_t> stopped;
  for (const ClusterBroker& broker : cluster.file().brokers) {
    if (StateOf(broker.process) == ProcessState::kGone) {
      stopped.push_back(broker.id);
    }
  }
  absl::Status status = FormatAll(cluster, cluster.BrokerIds());
  if (status.ok())
    status = StartAndAwait(context, cluster, stopped, deadline, &interrupt);
  // After a timeout, the brokers still run with the new flags.
  if (status.ok() || options.flags.empty() || KindOf(status) != "Local")
    return status;
  RETURN_IF_ERROR(cluster.SetBrokerFlags(old_flags));
  return LocalError(absl::StrCat(
      status.message(),
      "; none of the given flags was saved, so pass the correct ones again"));
}

absl::Status StartBrokerAndWait(const ClusterContext& context,
                                LocalCluster cluster, int32_t id) {
  ASSIGN_OR_RETURN(const std::string brokerd,
                   CheckBrokerOptions(context, cluster.file(), {}));
  absl::Status status = cluster.SetBrokerd(brokerd);
  if (status.ok()) status = FormatAll(cluster, {id});
  if (!status.ok()) return status;
  const absl::Time start = absl::Now();
  ClusterFile file;
  {
    LocalCluster locked = std::move(cluster);
    status = StartAndAwait(context, locked, {id}, start + kWaitWithLock,
                           /*interrupt=*/nullptr);
    file = locked.file();
  }
  if (KindOf(status) != "Timeout") return status;
  return AwaitUnlocked(context, std::move(file), id, start + kStartPatience);
}

std::vector<SeenBroker> LookAtBrokers(const std::string& directory,
                                      const ClusterFile& cluster) {
  if (cluster.brokers.empty()) return {};
  const std::string pin = EnsembleIn(directory);
  const auto admin = AdminOf(cluster, pin);
  auto all = AskInParallel(cluster.brokers, [&](const ClusterBroker& broker) {
    SeenBroker seen{.broker = broker, .state = StateOf(broker.process)};
    if (seen.state != ProcessState::kRunning || !admin.ok()) return seen;
    if (!Listens(broker.address)) {
      seen.image = absl::UnavailableError("it is not listening yet");
    } else if (auto view = (*admin)->MetadataOf(broker.address); !view.ok()) {
      seen.image = view.status();
    } else {
      seen.unsafe = view->unsafe;
      seen.image = std::move(view->image);
      seen.is_out_of_date = view->lost_ensemble && seen.IsController();
      // An unsafe broker answers whatever the pin is.
      if (!pin.empty() && view->ensemble_id != pin) {
        seen.image = KindError(absl::StatusCode::kFailedPrecondition,
                               "WrongEnsemble", "it is in another ensemble");
      }
    }
    return seen;
  });
  // A broker that is cut off has not heard of the later elections.
  const auto epoch = NewestController(all).controller_epoch;
  for (SeenBroker& seen : all) {
    if (seen.image.ok() && seen.image->controller.controller_epoch < epoch)
      seen.is_out_of_date = true;
  }
  return all;
}

absl::StatusOr<broker::ControllerToken> FindController(
    const ClusterContext& context, const ClusterFile& cluster, bool in_office) {
  const Progress progress(context.console, "looking for the controller");
  const absl::Duration patience = context.timeout.value_or(kControllerPatience);
  const absl::Time deadline = absl::Now() + patience;
  while (true) {
    const auto all = LookAtBrokers(context.directory, cluster);
    broker::ControllerToken newest = NewestController(all);
    for (const SeenBroker& seen : all) {
      if (seen.broker.id != newest.broker_id) continue;
      if (in_office ? seen.IsController() : seen.image.ok()) return newest;
    }
    if (absl::Now() >= deadline) {
      return TimeoutError(absl::StrCat("no controller was found after ",
                                       absl::FormatDuration(patience)));
    }
    RETURN_IF_ERROR(SleepUnlessCancelled(kPause));
  }
}

}  // namespace quorate::tools
