// Provision: moves a running ensemble to a declaration, step by step.
//
// All that it knows stands in the ensemble: it looks, plans one step, makes it,
// waits until that is done, and looks again. Every change names the version of
// the configuration that it was decided on, so whoever is too late, because
// another operator or a joiner was quicker, only looks again.

#ifndef QUORATE_TOOLS_PROVISION_PROVISIONER_H_
#define QUORATE_TOOLS_PROVISION_PROVISIONER_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "coord/consensus/membership/rule.h"
#include "proto/coord/v1/admin.pb.h"
#include "tools/provision/declaration.h"
#include "tools/provision/ensemble.h"
#include "tools/provision/forecast.h"
#include "tools/provision/outcome.h"

namespace quorate::tools {

struct ProvisionOptions {
  absl::Duration wait = absl::Hours(1);  // for all of it
  // For what no waiting is known to help: a newcomer that does not answer, no
  // leader, too few voters in contact.
  absl::Duration patience = absl::Seconds(30);
  // Pauses. An error of it ends everything and is returned. None: sleeps.
  std::function<absl::Status(absl::Duration)> pause = nullptr;
};

// Nothing can be done at present.
struct Standstill {
  std::string why = {};   // short; the same as long as the reason is
  std::string what = {};  // the change that is to be made; empty: not known
  consensus::Refusal refusal = {};      // rule kNone: no rule is in the way
  std::optional<int64_t> left_ms = {};  // the estimate for all of it
};

// Told of what goes on.
class ProvisionListener {
 public:
  virtual ~ProvisionListener() = default;
  // A change is sent. `left_ms`: the estimate from now on, if there is one.
  virtual void OnChange(const std::string& what,
                        std::optional<int64_t> left_ms) = 0;
  // It is done.
  virtual void OnDone(const std::string& what, const JointStep& joint,
                      const coord::v1::MembersResponse& members) = 0;
  // Called again and again.
  virtual void OnWait(const Standstill& standstill) = 0;
  // Called for each thing that is left to the operator.
  virtual void OnWarning(const std::string& /*text*/) {}
};

// Returns the leader's list once the ensemble is as declared: every declared
// voter votes and is fit, every declared member has been heard since the call
// began, and removed members may be shut down. Fails with Usage or a rule if
// the ensemble cannot become that, with Unreachable if a declared member or the
// leader stays silent, and with Timeout once `options.wait` has passed.
absl::StatusOr<coord::v1::MembersResponse> Provision(
    Ensemble& ensemble, const Declaration& declaration,
    const ProvisionOptions& options, ProvisionListener& listener);

// What Provision() would do, without doing it.
absl::StatusOr<Forecast> PlanProvision(Ensemble& ensemble,
                                       const Declaration& declaration);

// Why a step can never be made, or not in time.
absl::Status StatusOfStep(const Step& step);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_PROVISION_PROVISIONER_H_
