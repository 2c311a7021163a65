#include "tools/cluster/rolling_restart.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "coord/base/status_macros.h"
#include "coord/client/error_detail.h"
#include "coord/runtime/json.h"
#include "proto/coord/v1/admin.pb.h"
#include "tools/cluster/await_serving.h"
#include "tools/cluster/cluster_file.h"
#include "tools/cluster/find_program.h"
#include "tools/cluster/local_cluster.h"
#include "tools/cluster/process.h"
#include "tools/common/cancellation.h"
#include "tools/common/console.h"
#include "tools/common/failure.h"
#include "tools/common/interrupt.h"
#include "tools/common/text.h"
#include "tools/provision/contact.h"
#include "tools/provision/machine.h"

namespace quorate::tools {
namespace {

using coord::v1::MemberInfo;
using coord::v1::MembersResponse;

constexpr absl::Duration kPause = absl::Milliseconds(100);

bool Votes(const MembersResponse& members, uint64_t id) {
  const MemberInfo* member = FindMember(members, id);
  return member && !IsLearner(*member);
}

bool Runs(const ClusterFile& file, uint64_t id) {
  return std::any_of(file.members.begin(), file.members.end(),
                     [id](const ClusterMember& member) {
                       return member.id == id &&
                              StateOf(member.process) != ProcessState::kGone;
                     });
}

class RollingRestart {
 public:
  RollingRestart(const ClusterContext& context,
                 const RollingRestartOptions& options)
      : context_(context),

        options_(options) {}

  absl::Status Run() {
    absl::Status status = Begin();
    if (!status.ok()) return status;
    while (!remaining_.empty()) {
      const size_t before = done_.size();
      const absl::StatusOr<MembersResponse> members =
          ensemble_->AwaitLeader(options_.wait);
      status = members.ok() ? TakeNext(*members) : members.status();
      if (!status.ok()) {
        context_.console.Remark(absl::StrCat(
            "restarted: ", done_.empty() ? "none" : absl::StrJoin(done_, ", "),
            "; not restarted: ", absl::StrJoin(remaining_, ", ")));
        return status;
      }
      if (done_.size() > before) Tell(done_.back());
    }
    const Console& console = context_.console;
    console.Print({{"outcome", "restarted"}, {"members", done_}},
                  absl::StrCat("restarted ", absl::StrJoin(done_, ", ")));
    return absl::OkStatus();
  }

 private:
  absl::Status Begin() {
    ASSIGN_OR_RETURN(LocalCluster cluster,
                     OpenCluster(context_.console, context_.directory));
    ASSIGN_OR_RETURN(const std::string coordd,
                     FindProgram(context_.program, "coordd", options_.coordd,
                                 cluster.file().coordd));
    RETURN_IF_ERROR(cluster.SetCoordd(coordd));
    remaining_ = cluster.Ids();
    EnsembleContact::Options contact;
    contact.ensemble_id = options_.ensemble_id;
    contact.tls = cluster.file().tls;
    contact.endpoints = cluster.file().MemberAddresses();
    ensemble_ = std::make_unique<EnsembleContact>(std::move(contact));
    return absl::OkStatus();
  }

  void Tell(uint64_t id) const {
    const Console& console = context_.console;
    if (console.json) {
      console.Print({{"member", id}, {"done", "restarted"}});
    } else {
      console.Remark(
          absl::StrCat("done: restart ", id, "; ", remaining_.size(), " left"));
    }
  }

  // Restarts one more, or prepares for it.
  absl::Status TakeNext(const MembersResponse& members) {
    ASSIGN_OR_RETURN(const ClusterFile file, LoadCluster(context_.directory));
    // One that was removed has nothing to come back to.
    std::erase_if(remaining_, [&](uint64_t id) {
      return WasRemoved(members, file.IdInEnsemble(id));
    });
    if (remaining_.empty()) return absl::OkStatus();
    // Who is down comes first of all: while it is, others may not be spared.
    const auto rank = [&](uint64_t id) {
      if (!Runs(file, id)) return 0;
      const uint64_t own = file.IdInEnsemble(id);
      return own == members.leader_id() ? 3 : Votes(members, own) ? 2 : 1;
    };
    const uint64_t next = *std::min_element(
        remaining_.begin(), remaining_.end(), [&](uint64_t a, uint64_t b) {
          return rank(a) != rank(b) ? rank(a) < rank(b) : a < b;
        });
    const absl::Time deadline = absl::Now() + options_.wait;
    Progress progress(context_.console, absl::StrCat("member ", next));
    const uint64_t own = file.IdInEnsemble(next);
    if (own == members.leader_id()) return HandOver(own, deadline, progress);
    return Restart(next, FindMember(members, own), deadline, progress);
  }

  // So that the next look finds another leader.
  absl::Status HandOver(uint64_t leader, absl::Time deadline,
                        Progress& progress) {
    progress.Update(absl::StrCat("waiting until member ", leader,
                                 " has transferred leadership"));
    absl::Status last;
    while (absl::Now() < deadline) {
      // Asked whether it may go, the leader knows whether another could lead.
      last = AskCanStop(leader);
      if (last.ok()) last = ensemble_->TransferLeadership(leader, 0);
      const absl::Time until = absl::Now() + absl::Seconds(2);
      while (last.ok() && absl::Now() < until) {
        const absl::StatusOr<MembersResponse> members = ensemble_->Look();
        if (members.ok() && members->leader_id() != leader) {
          return absl::OkStatus();
        }
        RETURN_IF_ERROR(SleepUnlessCancelled(kPause));
      }
      RETURN_IF_ERROR(SleepUnlessCancelled(kPause));
      ensemble_->Look().IgnoreError();
    }
    if (!last.ok()) return last;
    return TimeoutError(absl::StrCat(
        "member ", leader,
        " did not transfer leadership in time; see quorate status"));
  }

  absl::Status AskCanStop(uint64_t id) {
    ASSIGN_OR_RETURN(const coord::v1::CanStopResponse answer,
                     ensemble_->CanStop(id));
    return answer.safe() ? absl::OkStatus()
                         : client::StatusOf(answer.refusal());
  }

  absl::Status Restart(uint64_t id, const MemberInfo* member,
                       absl::Time deadline, Progress& progress) {
    ASSIGN_OR_RETURN(const ClusterFile file, LoadCluster(context_.directory));
    if (member && Runs(file, id)) {
      progress.Update(
          absl::StrCat("waiting until member ", id, " may be stopped"));
      RETURN_IF_ERROR(AwaitSafe(member->id(), deadline));
    }
    progress.Update(absl::StrCat("restarting member ", id));
    const bool serves = member != nullptr;
    {
      ASSIGN_OR_RETURN(LocalCluster cluster,
                       LocalCluster::Open(context_.directory));
      // Ctrl-C leaves no member down.
      const Interrupt interrupt;
      absl::Status status = cluster.Stop({id});
      if (!status.ok()) return status;
      // The outer progress goes on; two at a time would mix.
      const Console quiet = Quiet();
      status = StartMember(quiet, cluster, id,
                           serves ? WaitFor::kServing : WaitFor::kAnswers,
                           options_.wait, &interrupt);
      if (!status.ok()) return status;
    }
    progress.Update(
        absl::StrCat("waiting until member ", id, " has caught up"));
    if (serves) {
      RETURN_IF_ERROR(
          AwaitCaughtUp(member->id(), id, absl::Now() + options_.wait));
    }
    std::erase(remaining_, id);
    done_.push_back(id);
    return absl::OkStatus();
  }

  absl::Status AwaitSafe(uint64_t id, absl::Time deadline) {
    while (true) {
      const absl::Status safe = AskCanStop(id);
      if (safe.ok() || absl::Now() >= deadline) return safe;
      RETURN_IF_ERROR(SleepUnlessCancelled(kPause));
      ensemble_->Look().IgnoreError();
    }
  }

  // As the leader sees it: in contact, and with no greater lag than a learner
  // may have that is to vote.
  absl::Status AwaitCaughtUp(uint64_t id, uint64_t first_id,
                             absl::Time deadline) {
    while (true) {
      const absl::StatusOr<MembersResponse> members = ensemble_->Look();
      if (members.ok()) {
        const MemberInfo* member = FindMember(*members, id);
        const coord::v1::MembershipLimits& limits = members->limits();
        if (member && member->known() && member->has_last_heard_ms() &&
            member->last_heard_ms() <= limits.contact_ms() &&
            member->lag_records() <=
                limits.max_lag_records() + member->inflight_records() &&
            member->lag_bytes() <=
                limits.max_lag_bytes() + member->inflight_bytes()) {
          return absl::OkStatus();
        }
      }
      if (absl::Now() >= deadline) {
        return TimeoutError(absl::StrCat(
            "member ", id, " was started but did not catch up in time; see ",
            MemberLogPath(context_.directory, first_id)));
      }
      RETURN_IF_ERROR(SleepUnlessCancelled(kPause));
    }
  }

  Console Quiet() {
    Console console = context_.console;
    console.json = true;  // tells nothing but results, and there are none
    return console;
  }

  const ClusterContext& context_;

  const RollingRestartOptions& options_;
  std::unique_ptr<EnsembleContact> ensemble_;
  std::vector<uint64_t> remaining_;
  std::vector<uint64_t> done_;
};

}  // namespace

absl::Status RunRollingRestart(const ClusterContext& context,
                               const RollingRestartOptions& options) {
  absl::Status status = RollingRestart(context, options).Run();
  if (KindOf(status) != "Timeout") return status;
  return WithHint(status, "check quorate cluster status, or increase --wait");
}

}  // namespace quorate::tools
