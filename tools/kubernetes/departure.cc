#include "tools/kubernetes/departure.h"

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/time/time.h"
#include "tools/common/failure.h"
#include "tools/kubernetes/convergence.h"

namespace quorate::tools::kubernetes {
namespace {

// Higher ordinals go first in a tie, and while the API server cannot tell.
bool StopsEarlier(Release& release, int ordinal,
                  const absl::StatusOr<absl::Time>& own_deletion) {
  const bool is_higher = ordinal > release.pod().ordinal;
  if (!own_deletion.ok()) return is_higher;
  const absl::StatusOr<absl::Time> deletion = release.ReadDeletionTime(ordinal);
  if (!deletion.ok()) return true;
  if (*deletion == absl::InfiniteFuture()) return false;
  return *deletion == *own_deletion ? is_higher : *deletion < *own_deletion;
}

}  // namespace

void Departure::Refresh() {
  const absl::StatusOr<Wanted> wanted = release_.ReadWanted();
  if (wanted.ok()) {
    replicas_ = wanted->replicas;
    const auto record = release_.ReadRecord().value_or(std::nullopt);
    release_stops_ = replicas_ == 0 || (record && !record->rescue.empty());
    return;
  }
  // An uninstallation deletes this pod's rights, but a restarting API server
  // denies requests too. Only the former also deletes the members' Service.
  const Pod& pod = release_.pod();
  release_stops_ =
      absl::IsNotFound(wanted.status()) ||
      (absl::IsPermissionDenied(wanted.status()) &&
       !network_.resolves(pod.NameOf(pod.ordinal) + "." + pod.domain));
}

bool Departure::IsScaledAway() const {
  return replicas_ && release_.pod().ordinal >= *replicas_;
}

bool Departure::StaysTooSmall(const coord::v1::MembersResponse& members) const {
  return replicas_ && *replicas_ <= 2 && CountVoters(members) <= 2;
}

absl::Status Departure::CheckTurn(const coord::v1::MembersResponse& members) {
  const Pod& pod = release_.pod();
  const bool votes =
      std::any_of(members.members().begin(), members.members().end(),
                  [&](const coord::v1::MemberInfo& member) {
                    return pod.OrdinalOf(member.address()) == pod.ordinal &&
                           (member.voter() || member.outgoing_voter());
                  });
  if (!votes) return absl::OkStatus();
  if (IsScaledAway()) return TimeoutError("the member of this pod still votes");
  if (StaysTooSmall(members)) return absl::OkStatus();

  const auto own_deletion = release_.ReadDeletionTime(pod.ordinal);
  std::vector<std::string> staying;
  for (const coord::v1::MemberInfo& member : members.members()) {
    const std::optional<int> ordinal = pod.OrdinalOf(member.address());
    if (!member.voter() || ordinal == pod.ordinal) continue;
    if (!ordinal || !StopsEarlier(release_, *ordinal, own_deletion))
      staying.push_back(member.address());
  }
  // The leader still counts a member that stopped a moment ago.
  int serving = 0;
  for (const auto& [address, answer] : network_.ask(staying)) {
    if (answer.ok() && answer->serving() && answer->address() == address)
      ++serving;
  }
  const int voters = CountVoters(members);
  if (2 * serving > voters) return absl::OkStatus();
  return TimeoutError(
      absl::StrCat("without this pod and those that stop before it, only ",
                   serving, " of ", voters, " voters serve"));
}

}  // namespace quorate::tools::kubernetes
