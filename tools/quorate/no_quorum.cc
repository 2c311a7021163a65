#include "tools/quorate/no_quorum.h"

#include <cstddef>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/cord.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/string_view.h"
#include "absl/time/time.h"
#include "coord/client/admin.h"
#include "tools/common/exit_code.h"
#include "tools/common/failure.h"
#include "tools/common/parallel.h"
#include "tools/quorate/context.h"

namespace quorate::tools {
namespace {

// Short, because the command has already used up its own timeout.
constexpr absl::Duration kDiagnosisTimeout = absl::Seconds(1);

// Returns "" if no member answers, or if one may have a leader.
std::string DescribeNoQuorum(client::AdminClient& admin) {
  const std::vector<std::string>& endpoints = admin.endpoints();
  const auto answers = AskInParallel(
      endpoints, [&](const std::string& at) { return admin.Status(at); });
  std::vector<std::string> reached;
  std::vector<std::string> silent;
  bool any_runs = false;
  for (size_t i = 0; i < endpoints.size(); ++i) {
    const auto& member = answers[i];
    if (!member.ok()) {
      silent.push_back(endpoints[i]);
      continue;
    }
    if (member->serving() || !member->impairment().empty()) return "";
    any_runs = any_runs || !member->has_stopped();
    reached.push_back(absl::StrCat("member ", member->member_id(), " (",
                                   member->role(), ") at ", endpoints[i]));
  }
  if (!any_runs) return "";
  return absl::StrCat(
      "no quorum: reached ", absl::StrJoin(reached, ", "),
      reached.size() == 1 ? ", which has no leader" : ", which have no leader",
      silent.empty() ? "" : "; no answer from ", absl::StrJoin(silent, ", "));
}

}  // namespace

absl::Status ExplainNoQuorum(Context& context, const absl::Status& status) {
  if (ExitCodeOf(status) != ExitCode::kUnreachable || !context.KnowsMembers()) {
    return status;
  }
  const auto admin = context.NewAdmin(kDiagnosisTimeout);
  std::string message = admin.ok() ? DescribeNoQuorum(**admin) : "";
  if (message.empty()) return status;
  // NoLeader says the same, but of one member only.
  if (KindOf(status) != "NoLeader") {
    absl::StrAppend(&message, "; ", status.message());
  }
  absl::Status explained(status.code(), message);
  status.ForEachPayload([&](absl::string_view url, const absl::Cord& payload) {
    explained.SetPayload(url, payload);
  });
  return explained;
}

}  // namespace quorate::tools
