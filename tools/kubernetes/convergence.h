// The membership changes that bring an ensemble to its StatefulSet's size.
//
// Pure. The leader applies the membership rules, so these are only proposals.

#ifndef QUORATE_TOOLS_KUBERNETES_CONVERGENCE_H_
#define QUORATE_TOOLS_KUBERNETES_CONVERGENCE_H_

#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "proto/coord/v1/admin.pb.h"
#include "tools/kubernetes/pod.h"
#include "tools/kubernetes/release.h"

namespace quorate::tools::kubernetes {

struct Proposal {
  std::string description;
  coord::v1::ChangeMembershipRequest request;  // without a change id
};

struct Proposals {
  // The most urgent first. A refused one must not hold back the others.
  std::vector<Proposal> changes;
  absl::Status bad_limit;
};

// Members outside the StatefulSet are left alone, and so is an ensemble that is
// scaled to zero. `stops_soon` says whether the pod with an ordinal is about to
// give up waiting for its member's removal.
Proposals ProposeChanges(const Pod& pod, const Wanted& wanted,
                         const coord::v1::MembersResponse& members,
                         absl::FunctionRef<bool(int)> stops_soon);

int CountVoters(const coord::v1::MembersResponse& members);

}  // namespace quorate::tools::kubernetes

#endif  // QUORATE_TOOLS_KUBERNETES_CONVERGENCE_H_
