// member resume

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "coord/base/status_macros.h"
#include "coord/client/admin.h"
#include "proto/coord/v1/admin.pb.h"
#include "tools/common/cancellation.h"
#include "tools/common/console.h"
#include "tools/common/failure.h"
#include "tools/health/statuses.h"
#include "tools/provision/view.h"
#include "tools/quorate/context.h"
#include "tools/quorate/verbs/verbs.h"

namespace quorate::tools {
namespace {

constexpr absl::Duration kResumeTimeout = absl::Seconds(30);
constexpr absl::Duration kStatusTimeout = absl::Seconds(2);
// A conflict that remains stops a member again within this time.
constexpr int64_t kSettleMs = 3'000;

// Waits until the member at `endpoint` has restarted and run for a while.
absl::StatusOr<coord::v1::StatusResponse> AwaitResumed(
    client::AdminClient& admin, const std::string& endpoint, absl::Time ordered,
    absl::Time deadline) {
  while (absl::Now() < deadline) {
    const int64_t since_ms = absl::ToInt64Milliseconds(absl::Now() - ordered);
    StatusAnswer status = admin.Status(endpoint);
    if (status.ok() && status->uptime_ms() <= since_ms &&
        status->uptime_ms() >= kSettleMs) {
      return status;
    }
    RETURN_IF_ERROR(SleepUnlessCancelled(absl::Milliseconds(200)));
  }
  return TimeoutError(absl::StrCat("the member at ", endpoint,
                                   " has not come back in time; see its log"));
}

std::string WhyNotRejoined(const std::string& endpoint) {
  return absl::StrCat(
      "the member at ", endpoint,
      " stays stopped and keeps its data, because no ensemble that it could "
      "join serves at the addresses that it knows. Restart the stopped members "
      "with ",
      kJoinInPlaceOfFounders,
      ", naming a member of the "
      "ensemble that you keep, and repeat this command. If that ensemble has "
      "stopped too, first resume it, with only its own members in --endpoints "
      "and without --rejoin");
}

absl::Status RunResume(Context& context, bool rejoin) {
  const Console& console = context.console();
  const absl::Time ordered = absl::Now();
  const absl::Time deadline = ordered + context.timeout(kResumeTimeout);
  RETURN_IF_ERROR(context.CheckMembers().status());
  ASSIGN_OR_RETURN(auto options, context.NewAdminOptions(kStatusTimeout));
  ASSIGN_OR_RETURN(options.endpoints, context.EndpointsWithoutRemoved());
  ASSIGN_OR_RETURN(const auto admin, client::AdminClient::Create(options));
  const std::vector<StatusAnswer> before = AskEveryEndpoint(*admin);
  if (std::ranges::none_of(
          before, [](const StatusAnswer& answer) { return answer.ok(); })) {
    return before.front().status();
  }
  coord::v1::ResumeRequest request;
  request.set_rejoin(rejoin);
  std::vector<std::string> resumed;
  for (size_t i = 0; i < before.size(); ++i) {
    const std::string& endpoint = admin->endpoints()[i];
    if (!before[i].ok()) {
      console.Warn(endpoint +
                   " did not answer; if it is to be resumed, repeat this "
                   "command once it has started");
    }
    if (!before[i].ok() || !before[i]->has_stopped()) continue;
    ASSIGN_OR_RETURN(const auto answer, admin->Resume(endpoint, request));
    if (answer.was_stopped()) resumed.push_back(endpoint);
  }
  Json members = Json::array();
  std::vector<std::string> lines;
  for (const std::string& endpoint : resumed) {
    ASSIGN_OR_RETURN(const auto status,
                     WithProgress(console, "waiting for " + endpoint, [&] {
                       return AwaitResumed(*admin, endpoint, ordered, deadline);
                     }));
    if (status.has_stopped()) {
      return RuleError(
          static_cast<consensus::Rule>(status.stopped().rule()),
          rejoin
              ? WhyNotRejoined(endpoint)
              : absl::StrCat("the member at ", endpoint,
                             " has stopped again: ", status.stopped().message(),
                             "; stop the other side first, or pass --rejoin"));
    }
    members.push_back({{"endpoint", endpoint},
                       {"member_id", status.member_id()},
                       {"role", status.role()}});
    lines.push_back(absl::StrCat(endpoint, " runs as member ",
                                 status.member_id(), " (", status.role(), ")"));
  }
  console.Print({{"resumed", members}},
                lines.empty()
                    ? "no member that answered is stopped in a conflict"
                    : absl::StrJoin(lines, "\n"));
  return absl::OkStatus();
}

}  // namespace

void AddMemberResumeVerb(Verb& group, Context& context) {
  auto rejoin = std::make_shared<bool>(false);
  group
      .AddVerb("resume",
               "restart the members among the endpoints that have given way to "
               "another ensemble or stopped beside another history. They stop "
               "again if the conflict remains")
      .Flag("--rejoin", rejoin.get(),
            "set their data aside in removed-*, and let them join the other "
            "side as learners under new ids. They do so only if that side "
            "serves at an address that they know; otherwise restart them with "
            "--join first")
      .Example("quorate member resume")
      .Example("quorate member resume --rejoin --endpoints a.example:7400")
      .Does([rejoin, &context] { return RunResume(context, *rejoin); });
}

}  // namespace quorate::tools
