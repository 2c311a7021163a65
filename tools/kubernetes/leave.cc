#include "tools/kubernetes/leave.h"

#include <optional>

#include "absl/status/statusor.h"
#include "absl/time/clock.h"
#include "coord/base/status_macros.h"
#include "proto/coord/v1/admin.pb.h"
#include "tools/common/failure.h"
#include "tools/kubernetes/convergence.h"

namespace quorate::tools::kubernetes {
namespace {

// How long an election, or a restart of the API server, is waited for.
constexpr absl::Duration kOutageGrace = absl::Seconds(15);

absl::Status CheckMayStop(const Pod& pod, bool is_scaled_away,
                          const coord::v1::MembersResponse& members,
                          EnsembleContact& ensemble) {
  ASSIGN_OR_RETURN(const auto own, ensemble.Ask(kLocalMember));
  if (is_scaled_away) {
    for (const coord::v1::MemberInfo& member : members.members()) {
      if (pod.OrdinalOf(member.address()) == pod.ordinal &&
          (member.voter() || member.outgoing_voter())) {
        return TimeoutError("the member of this pod still votes");
      }
    }
    return absl::OkStatus();
  }
  if (CountVoters(members) <= 2 ||
      FindMember(members, own.member_id()) == nullptr) {
    return absl::OkStatus();
  }
  ASSIGN_OR_RETURN(const auto answer, ensemble.CanStop(own.member_id()));
  if (answer.safe()) return absl::OkStatus();
  return TimeoutError(answer.refusal().message());
}

}  // namespace

absl::Status AwaitLeave(Release& release, EnsembleContact& ensemble,
                        absl::Duration timeout) {
  const absl::Time start = absl::Now();
  absl::Time leader_seen = start;
  std::optional<bool> is_scaled_away;
  for (;; absl::SleepFor(absl::Milliseconds(500))) {
    const absl::StatusOr<Wanted> wanted = release.ReadWanted();
    // An uninstallation also deletes this pod's rights.
    if (absl::IsNotFound(wanted.status()) ||
        absl::IsPermissionDenied(wanted.status()) ||
        (wanted.ok() && wanted->replicas == 0)) {
      return absl::OkStatus();
    }
    if (wanted.ok()) is_scaled_away = release.pod().ordinal >= wanted->replicas;
    if (!is_scaled_away && absl::Now() < start + kOutageGrace) continue;
    const auto members = ensemble.Look();
    absl::Status verdict = members.status();
    if (members.ok()) {
      leader_seen = absl::Now();
      verdict = CheckMayStop(release.pod(), is_scaled_away.value_or(false),
                             *members, ensemble);
    }
    // Without a leader, a member that is scaled away may still be needed to
    // elect the one that removes it.
    const bool is_hopeless = !is_scaled_away.value_or(false) &&
                             absl::Now() >= leader_seen + kOutageGrace;
    if (verdict.ok() || is_hopeless || absl::Now() >= start + timeout)
      return verdict;
  }
}

}  // namespace quorate::tools::kubernetes
