#include "tools/cluster/await_serving.h"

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
#include "coord/base/status_macros.h"
#include "coord/client/admin.h"
#include "coord/client/types.h"
#include "coord/runtime/posix_file_system.h"
#include "coord/storage/hard_state_file.h"
#include "proto/coord/v1/admin.pb.h"
#include "tools/cluster/cluster_file.h"
#include "tools/cluster/cluster_status.h"
#include "tools/cluster/links.h"
#include "tools/cluster/local_cluster.h"
#include "tools/cluster/port.h"
#include "tools/common/cancellation.h"
#include "tools/common/console.h"
#include "tools/common/failure.h"
#include "tools/common/interrupt.h"

namespace quorate::tools {
namespace {

constexpr absl::Duration kPause = absl::Milliseconds(20);
constexpr int64_t kCallTimeoutMs = 1000;

// Whether it was the member itself that has answered. If another one has its
// address, such as that of another cluster, ours is about to end.
bool IsItself(const LocalCluster& cluster, uint64_t id,
              const coord::v1::StatusResponse& answer) {
  const auto state =
      storage::ReadHardState(*storage::MakePosixFileSystem(),
                             MemberDataDirectory(cluster.directory(), id));
  return state.ok() && state->member.incarnation.value == answer.incarnation();
}

bool NeedsQuorum(WaitFor what) {
  return what == WaitFor::kServing || what == WaitFor::kServingOrRemoved;
}

// One look at the members; OK: they are ready, else what is missing.
class Look {
 public:
  Look(LocalCluster& cluster, const std::vector<uint64_t>& ids, WaitFor what)
      : cluster_(cluster), ids_(ids), what_(what) {}

  absl::Status operator()() {
    if (admin_ == nullptr) {
      RETURN_IF_ERROR(Connect());
    }
    if (!cluster_.file().founded) OrderFounding();
    bool any_serves = false;
    for (const uint64_t id : ids_) {
      const std::string address = AddressOf(id);
      const absl::StatusOr<coord::v1::StatusResponse> status =
          admin_->Status(address);
      if (!status.ok()) {
        return absl::UnavailableError(absl::StrCat(
            "member ", id, " does not answer: ", status.status().message()));
      }
      if (!IsItself(cluster_, id, *status)) {
        return absl::UnavailableError(
            absl::StrCat("another member answers at ", address));
      }
      if (what_ == WaitFor::kAdmitted && status->role() == "joining") {
        return absl::UnavailableError(
            absl::StrCat("member ", id, " is ", status->waits_for()));
      }
      if (what_ == WaitFor::kAdmitted && status->role() == "founding") {
        return absl::UnavailableError("waiting for the new members");
      }
      any_serves |= status->serving();
      if (NeedsQuorum(what_) && !status->serving() && !IsExempt(id, *status)) {
        return absl::UnavailableError(
            absl::StrCat("member ", id, " has the role ", status->role(),
                         " and does not serve yet"));
      }
    }
    if (!NeedsQuorum(what_) || !any_serves) return absl::OkStatus();
    // Not a read of a znode, which an ACL may forbid.
    const absl::Status synced =
        admin_->Read(client::Sync{}, client::Consistency::kLinearizable)
            .status();
    // With --zookeeper-clients-only, the members' own reports must do.
    return absl::IsPermissionDenied(synced) ? absl::OkStatus() : synced;
  }

 private:
  // Whether waiting for this member to serve would be in vain.
  bool IsExempt(uint64_t id, const coord::v1::StatusResponse& status) const {
    if (!cluster_.file().founded) return false;
    if (status.ensemble_id().empty() &&
        std::ranges::count(FindHeldBack(cluster_.file()), id) > 0) {
      return true;
    }
    return what_ == WaitFor::kServingOrRemoved &&
           std::ranges::count(FindRemovedForGood(cluster_.directory()), id) > 0;
  }

  // The ports of a new cluster were free, so its founders need not listen for
  // an ensemble.
  void OrderFounding() {
    coord::v1::InitRequest order;
    order.set_skip_listening(true);
    for (const uint64_t id : ids_) {
      const auto status = admin_->Status(AddressOf(id));
      if (status.ok() && status->role() == "founding" &&
          IsItself(cluster_, id, *status)) {
        admin_->Init(AddressOf(id), order).IgnoreError();
      }
    }
  }

  std::string AddressOf(uint64_t id) const {
    for (const ClusterMember& member : cluster_.file().members) {
      if (member.id == id) return member.address;
    }
    return "";
  }

  absl::Status Connect() {
    std::vector<std::string> endpoints;
    for (const uint64_t id : ids_) {
      endpoints.push_back(AddressOf(id));
      if (!Listens(endpoints.back())) {
        return absl::UnavailableError(
            absl::StrCat("member ", id, " is not listening yet"));
      }
    }
    client::AdminOptions options;
    options.endpoints = std::move(endpoints);
    options.timeout_ms = kCallTimeoutMs;
    options.tls = cluster_.file().tls;
    ASSIGN_OR_RETURN(auto admin,
                     client::AdminClient::Create(std::move(options)));
    admin_ = std::move(admin);
    return absl::OkStatus();
  }

  LocalCluster& cluster_;
  const std::vector<uint64_t>& ids_;
  const WaitFor what_;
  std::unique_ptr<client::AdminClient> admin_;
};

}  // namespace

absl::StatusOr<LocalCluster> OpenCluster(const Console& console,
                                         const std::string& directory,
                                         storage::Copies copies) {
  const Progress progress(
      console,
      absl::StrCat("waiting for another quorate command that is using ",
                   directory));
  return LocalCluster::Open(directory, copies);
}

absl::Time EndOfWaitForQuorum(const LocalCluster& cluster) {
  return ReadSides(cluster.directory(), cluster.file()).empty()
             ? absl::InfiniteFuture()
             : absl::Now() + absl::Seconds(5);
}

absl::Status AwaitMembers(const Console& console, LocalCluster& cluster,
                          const std::vector<uint64_t>& ids, WaitFor what,
                          absl::Time deadline,
                          std::optional<EndedMember>* ended,
                          const Interrupt* interrupt) {
  Look look(cluster, ids, what);
  Look answers(cluster, ids, WaitFor::kAnswers);
  const absl::Time give_up = EndOfWaitForQuorum(cluster);
  const auto check_ready = [&] {
    const bool gives_up = NeedsQuorum(what) && absl::Now() >= give_up;
    return gives_up ? answers() : look();
  };
  const auto check_alive = [&] {
    *ended = cluster.FindEnded(ids);
    if (!*ended) return absl::OkStatus();
    const uint64_t id = (*ended)->id;
    return ExitError(NameOf({.id = id}), **ended,
                     MemberLogPath(cluster.directory(), id));
  };
  return AwaitReady(console, cluster.directory(),
                    {"starting the members", check_alive, check_ready, kPause},
                    deadline, interrupt);
}

absl::StatusOr<LocalCluster> OpenFounded(const ClusterContext& context) {
  ASSIGN_OR_RETURN(LocalCluster cluster,
                   OpenCluster(context.console, context.directory));
  if (cluster.file().founded) return cluster;
  return LocalError(absl::StrCat(
      context.directory,
      " has not served yet; start it first: quorate cluster up --dir ",
      context.directory));
}

absl::Status ExitError(const std::string& name, const EndedMember& ended,
                       const std::string& log) {
  return LocalError(absl::StrCat(
      name, " has exited",
      ended.exit_code ? absl::StrCat(" with exit code ", *ended.exit_code) : "",
      ended.last_words.empty() ? "" : absl::StrCat(": ", ended.last_words),
      "; see ", log));
}

absl::Status AwaitReady(const Console& console, const std::string& directory,
                        const StartingProcesses& processes, absl::Time deadline,
                        const Interrupt* interrupt) {
  Progress progress(console, processes.progress_text);
  while (true) {
    RETURN_IF_ERROR(processes.check_alive());
    if (interrupt != nullptr && interrupt->HasCome()) {
      return LocalError("interrupted");
    }
    const absl::Status status = processes.check_ready();
    if (status.ok()) return status;
    progress.Update(std::string(status.message()));
    if (absl::Now() >= deadline) {
      return TimeoutError(absl::StrCat("not ready yet: ", status.message(),
                                       "; see the logs in ", directory));
    }
    RETURN_IF_ERROR(SleepUnlessCancelled(processes.poll_interval));
  }
}

absl::Status StartMember(const Console& console, LocalCluster& cluster,
                         uint64_t id, WaitFor what, absl::Duration patience,
                         const Interrupt* interrupt) {
  constexpr int kAttempts = 5;
  const absl::Time deadline = absl::Now() + patience;
  for (int attempt = 1;; ++attempt) {
    absl::Status status = cluster.Start(id);
    if (!status.ok()) return status;
    std::optional<EndedMember> ended;
    status =
        AwaitMembers(console, cluster, {id}, what, deadline, &ended, interrupt);
    if (status.ok()) return status;
    if (!ended && interrupt != nullptr && interrupt->HasCome()) {
      return LocalError(
          absl::StrCat("interrupted; member ", id, " was started"));
    }
    const bool taken = ended && ended->exit_code == kCannotListen;
    if (!taken || attempt == kAttempts) return status;
  }
}

}  // namespace quorate::tools
