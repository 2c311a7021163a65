#include "tools/quorate/verbs/member/statuses.h"

#include <algorithm>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "tools/common/parallel.h"
#include "tools/common/text.h"
#include "tools/provision/view.h"

namespace quorate::tools {

std::vector<StatusAnswer> AskEveryEndpoint(client::AdminClient& admin) {
  return AskInParallel(
      admin.endpoints(),
      [&admin](const std::string& endpoint) { return admin.Status(endpoint); });
}

std::vector<std::string> AddressesToAsk(const client::AdminClient& admin,
                                        const coord::v1::MembersResponse& all) {
  std::vector<std::string> addresses = admin.endpoints();
  for (const coord::v1::MemberInfo& member : all.members()) {
    if (std::ranges::count(addresses, member.address()) == 0)
      addresses.push_back(member.address());
  }
  return addresses;
}

std::vector<std::string> EnsemblesOf(const std::vector<StatusAnswer>& answers) {
  std::vector<std::string> ids;
  for (const StatusAnswer& answer : answers) {
    if (!answer.ok() || answer->ensemble_id().empty()) continue;
    ids.push_back(FormatId(answer->ensemble_id()));
  }
  std::sort(ids.begin(), ids.end());
  ids.erase(std::unique(ids.begin(), ids.end()), ids.end());
  return ids;
}

absl::Status CheckOneEnsemble(const std::vector<StatusAnswer>& answers) {
  const std::vector<std::string> ids = EnsemblesOf(answers);
  if (ids.size() <= 1) return absl::OkStatus();
  return RuleError(
      consensus::Rule::kEnsembleId,
      absl::StrCat("these endpoints belong to different ensembles: ",
                   absl::StrJoin(ids, " and "),
                   "; correct the endpoints, or stop the members of the "
                   "ensemble that must not serve"));
}

}  // namespace quorate::tools
