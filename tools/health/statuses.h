// Asks all endpoints for their status, and compares the answers.

#ifndef QUORATE_TOOLS_HEALTH_STATUSES_H_
#define QUORATE_TOOLS_HEALTH_STATUSES_H_

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "coord/client/admin.h"
#include "coord/client/ensemble_census.h"
#include "proto/coord/v1/admin.pb.h"

namespace quorate::tools {

inline constexpr char kSeeSecondEnsemble[] =
    "see \"A second ensemble has formed\" in docs/recovery.md";

inline constexpr char kJoinInPlaceOfFounders[] =
    "--join HOST:PORT in place of --founders and the flags that need it "
    "(--limit, --from-zookeeper*)";

using StatusAnswer = absl::StatusOr<coord::v1::StatusResponse>;

// Returns one answer for each of the client's endpoints, in their order.
std::vector<StatusAnswer> AskEveryEndpoint(client::AdminClient& admin);

// Returns the addresses of `endpoint`, if it is a name for several machines. A
// call to the name reaches only one of them. It looks nothing up, so make that
// call first.
std::vector<std::string> AddressesBehind(const std::string& endpoint);

// Returns the client's endpoints, and the addresses of the other members in
// `all`.
std::vector<std::string> AddressesToAsk(const client::AdminClient& admin,
                                        const coord::v1::MembersResponse& all);

// Groups `endpoints` by the ensembles that their `answers` name.
client::Ensembles EnsemblesOf(const std::vector<std::string>& endpoints,
                              const std::vector<StatusAnswer>& answers);

inline bool IsFounder(const coord::v1::StatusResponse& status) {
  return status.role() == "founding";
}

// Whether the ensemble of `member` has a member at the address of `other`.
bool ListsAddressOf(const coord::v1::StatusResponse& member,
                    const coord::v1::StatusResponse& other);

inline bool IsRunningMember(const StatusAnswer& answer) {
  return answer.ok() && !answer->ensemble_id().empty() &&
         !answer->has_stopped();
}

// Returns what to do about an empty founder beside the ensemble of `member`.
std::string AdviseFounder(const coord::v1::StatusResponse& founder,
                          const coord::v1::StatusResponse& member);

// Refuses, under rule 1, if the answers of AskEveryEndpoint() name more than
// one ensemble. The error describes each, and prefers none.
absl::Status CheckOneEnsemble(client::AdminClient& admin,
                              const std::vector<StatusAnswer>& answers);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_HEALTH_STATUSES_H_
