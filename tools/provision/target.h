// TargetMembers: a declaration, as it is to be understood beside the running
// ensemble: which declared member is which.
//
// Pure: what newcomers answered is handed in.

#ifndef QUORATE_TOOLS_PROVISION_TARGET_H_
#define QUORATE_TOOLS_PROVISION_TARGET_H_

#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "coord/base/ids.h"
#include "tools/provision/declaration.h"
#include "tools/provision/ensemble.h"
#include "tools/provision/view.h"

namespace quorate::tools {

struct TargetMember {
  MemberId id;                   // none: a newcomer that has not told it yet
  Incarnation incarnation = {};  // of a newcomer that can be added; else none
  MemberId first_id = {};        // likewise
  std::string address;
  bool voter = true;
  // Why this declared member counts as missing: it is silent or unfit, or it
  // cannot be added at present. Empty if it is not missing.
  std::string trouble = {};
  // It has not joined, and the run may succeed without it (--voters-only).
  bool skipped = false;
  // What the operator must know about it when the run ends; usually empty.
  std::string warning = {};
};
using TargetMembers = std::vector<TargetMember>;

// Returns the addresses whose answers Resolve() needs: those of declared
// members that have not joined, and of rejoined learners that the leader does
// not hear.
std::vector<std::string> NewcomersOf(const Declaration& declaration,
                                     const EnsembleView& view);

// An error, with the rule if it is one of the membership's: the ensemble can
// never become this one, and why. `removals` has the members that this run has
// asked to remove; their machines are not removed a second time.
absl::StatusOr<TargetMembers> Resolve(const Declaration& declaration,
                                      const EnsembleView& view,
                                      const Answers& answers,
                                      const std::set<MemberId>& removals = {});

// Rule 17 for all steps together, so that no run stops halfway. Ask only before
// the first step: two voters are replaced by way of three.
absl::Status CheckEnoughVotersStay(const TargetMembers& target,
                                   const EnsembleView& view);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_PROVISION_TARGET_H_
