// EnsembleView: what the leader tells of its ensemble, in the terms in which
// admission decides (coord/consensus/membership/admission.h).
//
// The planner asks the same function as the leader, so that it knows without
// asking which step a rule allows, and when. The leader keeps the last word:
// its answer is some time old, and rounded.

#ifndef QUORATE_TOOLS_PROVISION_VIEW_H_
#define QUORATE_TOOLS_PROVISION_VIEW_H_

#include <cstdint>
#include <limits>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "coord/base/ids.h"
#include "coord/consensus/membership/admission.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/consensus/membership/rule.h"
#include "proto/coord/v1/admin.pb.h"
#include "tools/provision/machine.h"

namespace quorate::tools {

struct EnsembleView {
  std::string ensemble_id;  // 16 bytes
  MemberId leader;
  coord::v1::MembersResponse members;
  std::vector<Machine> machines;
  // Its clock is one of its own: what happened is as long ago as the leader
  // said. Taken as committed, which a refusal of the leader corrects.
  consensus::AdmissionFacts facts;

  const consensus::Configuration& configuration() const {
    return *facts.configuration;
  }
};

// REQUIRES: `members` comes from a leader (from_leader). Internal: it makes no
// sense, or comes from another release. Refused if the ensemble runs without
// membership rules. See MachinesOf() for `heard_within_ms`.
absl::StatusOr<EnsembleView> ViewOf(
    const coord::v1::MembersResponse& members,
    int64_t heard_within_ms = std::numeric_limits<int64_t>::max());

// An error that names the rule, and so ends with the exit code for refusals.
absl::Status RuleError(consensus::Rule rule, absl::string_view message);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_PROVISION_VIEW_H_
