#include "tools/kubernetes/leave.h"

#include <netdb.h>

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/time/clock.h"
#include "coord/base/status_macros.h"
#include "proto/coord/v1/admin.pb.h"
#include "tools/common/failure.h"
#include "tools/kubernetes/departure.h"
#include "tools/provision/fit_quorum.h"
#include "tools/provision/machine.h"

namespace quorate::tools::kubernetes {
namespace {

// How long an election is waited for.
constexpr absl::Duration kOutageGrace = absl::Seconds(15);
// Kubernetes records a deletion in whole seconds. After this time, no further
// pod can tie with this one.
constexpr absl::Duration kTieWindow = absl::Seconds(1);

bool Resolves(const std::string& host) {
  addrinfo* found = nullptr;
  if (getaddrinfo(host.c_str(), nullptr, nullptr, &found) != 0) return false;
  freeaddrinfo(found);
  return true;
}

absl::Status CheckMayStop(Departure& departure,
                          const coord::v1::MembersResponse& members,
                          EnsembleContact& ensemble) {
  ASSIGN_OR_RETURN(const auto own, ensemble.Ask(kLocalMember));
  RETURN_IF_ERROR(departure.CheckTurn(members));
  if (departure.IsScaledAway() || departure.StaysTooSmall(members) ||
      FindMember(members, own.member_id()) == nullptr) {
    return absl::OkStatus();
  }
  ASSIGN_OR_RETURN(const auto answer, ensemble.CanStop(own.member_id()));
  if (!answer.safe()) return TimeoutError(answer.refusal().message());
  return CheckCertificatesAllowStop(members, own.member_id(),
                                    ensemble.AskAll(FitVoters(members)));
}

}  // namespace

absl::Status AwaitLeave(Release& release, EnsembleContact& ensemble,
                        absl::Duration timeout) {
  const auto ask = [&](const std::vector<std::string>& addresses) {
    return ensemble.AskAll(addresses);
  };
  Departure departure(release, {.ask = ask, .resolves = &Resolves});
  const absl::Time start = absl::Now();
  absl::Time leader_seen = start;
  for (;; absl::SleepFor(absl::Milliseconds(500))) {
    departure.Refresh();
    if (departure.release_stops()) return absl::OkStatus();
    if (absl::Now() < start + kTieWindow) continue;
    const auto members = ensemble.Look();
    absl::Status verdict = members.status();
    if (members.ok()) {
      verdict = CheckMayStop(departure, *members, ensemble);
      leader_seen = absl::Now();
    }
    // Without a leader, a member that is scaled away may still be needed to
    // elect the one that removes it.
    const bool is_hopeless =
        !departure.IsScaledAway() && absl::Now() >= leader_seen + kOutageGrace;
    if (verdict.ok() || is_hopeless || absl::Now() >= start + timeout)
      return verdict;
  }
}

}  // namespace quorate::tools::kubernetes
