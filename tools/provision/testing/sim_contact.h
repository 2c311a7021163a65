// SimContact: lets the real provisioner run against a SimEnsemble. Calls take
// simulated time, and some answers to changes are lost.

#ifndef QUORATE_TOOLS_PROVISION_TESTING_SIM_CONTACT_H_
#define QUORATE_TOOLS_PROVISION_TESTING_SIM_CONTACT_H_

#include <cstdint>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "coord/base/seeded_random.h"
#include "tools/provision/ensemble.h"
#include "tools/provision/testing/sim_ensemble.h"

namespace quorate::tools {

class SimContact final : public Ensemble {
 public:
  // Calls `observe` whenever time has passed. `sim` must outlive it.
  SimContact(SimEnsemble& sim, uint64_t seed, std::function<void()> observe)
      : sim_(sim), random_(seed), observe_(std::move(observe)) {}

  absl::StatusOr<coord::v1::MembersResponse> Look() override;
  absl::StatusOr<coord::v1::ChangeMembershipResponse> Change(
      const coord::v1::ChangeMembershipRequest& request) override;
  absl::StatusOr<coord::v1::ChangeStateResponse> StateOfChange(
      uint64_t change_id) override;
  Answers AskAll(const std::vector<std::string>& addresses) override;
  absl::Time Now() const override;
  void Sleep(absl::Duration duration) override;

 private:
  absl::Status ReachLeader();

  SimEnsemble& sim_;
  SeededRandom random_;
  const std::function<void()> observe_;
};

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_PROVISION_TESTING_SIM_CONTACT_H_
