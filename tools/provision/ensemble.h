// Ensemble: the calls and the clock with which a command changes a membership.
//
// EnsembleContact implements it over the network, and SimContact for tests.
// Blocks; not thread-safe.

#ifndef QUORATE_TOOLS_PROVISION_ENSEMBLE_H_
#define QUORATE_TOOLS_PROVISION_ENSEMBLE_H_

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "proto/coord/v1/admin.pb.h"

namespace quorate::tools {

// The status that each address has reported.
using Answers =
    std::map<std::string, absl::StatusOr<coord::v1::StatusResponse>>;

class Ensemble {
 public:
  virtual ~Ensemble() = default;

  // Returns the leader's list of members, with its history. Fails with
  // Unavailable if no leader was found, and under rule 1 if only the leader of
  // another ensemble was.
  virtual absl::StatusOr<coord::v1::MembersResponse> Look() = 0;

  // These reach the leader in the way that the last Look() did. After a
  // failure, call Look() to find another way. REQUIRES: a Look() has succeeded.
  virtual absl::StatusOr<coord::v1::ChangeMembershipResponse> Change(
      const coord::v1::ChangeMembershipRequest& request) = 0;
  virtual absl::StatusOr<coord::v1::ChangeStateResponse> StateOfChange(
      uint64_t change_id) = 0;

  // Asks all addresses at once, whichever ensemble they belong to.
  virtual Answers AskAll(const std::vector<std::string>& addresses) = 0;

  // A monotonic clock, which is unrelated to absl::Now().
  virtual absl::Time Now() const = 0;
  virtual void Sleep(absl::Duration duration) = 0;
};

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_PROVISION_ENSEMBLE_H_
