// health

#include <cstdint>
#include <future>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "coord/base/status_macros.h"
#include "coord/client/admin.h"
#include "coord/client/ensemble_census.h"
#include "coord/client/error.h"
#include "coord/client/types.h"
#include "coord/runtime/command_line.h"
#include "coord/runtime/thread_limit.h"
#include "proto/coord/v1/admin.pb.h"
#include "tools/common/text.h"
#include "tools/health/membership_check.h"
#include "tools/health/write_check.h"
#include "tools/quorate/context.h"
#include "tools/quorate/verbs/verbs.h"

namespace quorate::tools {
namespace {

absl::StatusOr<StatusByAddress> Survey(Context& context,
                                       const coord::v1::MembersResponse& all) {
  ASSIGN_OR_RETURN(const auto probe, context.NewAdmin(kCheckTimeout));
  return SurveyMembers(*probe, all);
}

// For a monitor, or where clients must log in on the ZooKeeper port. A leader
// without a quorum steps down within an election timeout.
absl::Status RunWithoutZnodes(Context& context, absl::Time started) {
  ASSIGN_OR_RETURN(client::AdminClient * admin, context.Admin());
  ASSIGN_OR_RETURN(
      const auto all,
      CheckLeaderReportsWrites(*admin, context.timeout(), context.console()));
  const int64_t took_ms = absl::ToInt64Milliseconds(absl::Now() - started);
  ASSIGN_OR_RETURN(const auto statuses, Survey(context, all));
  RETURN_IF_ERROR(CheckMembership(all, statuses, context.console()));
  context.console().Print(
      {{"healthy", true}, {"took_ms", took_ms}, {"write_tried", false}},
      absl::StrCat("healthy: the leader answered in ", FormatAge(took_ms),
                   "; no write was tried, because you may not use znodes"));
  return absl::OkStatus();
}

absl::Status CheckWriteAndMembers(Context& context) {
  ASSIGN_OR_RETURN(client::AdminClient * admin, context.Admin());
  // If the members cannot be listed, the write alone decides.
  const auto all = admin->Members().value_or(coord::v1::MembersResponse());
  RETURN_IF_ERROR(CheckReportedRoom(all, context.console()));
  // The write waits for the disks, so the members are asked meanwhile.
  std::future<absl::Status> stored = std::async(
      kOnThreadIfPossible, [admin] { return CheckWriteIsStored(*admin); });
  const absl::StatusOr<StatusByAddress> statuses = Survey(context, all);
  RETURN_IF_ERROR(stored.get());
  RETURN_IF_ERROR(statuses.status());
  return CheckMembership(all, *statuses, context.console());
}

// A member's own opinion may be out of date. A sync succeeds only after a
// quorum has confirmed the leader, and needs no permission.
absl::Status Run(Context& context) {
  const absl::Time started = absl::Now();
  const absl::Status synced =
      context.Read(client::Sync{}, client::Consistency::kLinearizable).status();
  if (absl::IsPermissionDenied(synced))
    return RunWithoutZnodes(context, started);
  // That check describes each ensemble, so that an operator can choose.
  if (client::IsError(synced, client::kSeveralEnsembles))
    RETURN_IF_ERROR(Survey(context, /*all=*/{}).status());
  RETURN_IF_ERROR(synced);
  const int64_t took_ms = absl::ToInt64Milliseconds(absl::Now() - started);
  RETURN_IF_ERROR(CheckWriteAndMembers(context));
  context.console().Print(
      {{"healthy", true}, {"took_ms", took_ms}},
      absl::StrCat("healthy: a quorum answered in ", FormatAge(took_ms)));
  return absl::OkStatus();
}

}  // namespace

void AddHealthVerb(CommandLine& line, Context& context) {
  line.AddVerb(
          "health",
          "exit with 0 only if a quorum stores a write in time. It also fails "
          "if the tree is full, if the endpoints belong to different "
          "ensembles, if a related ensemble runs, or if a machine that lost "
          "its disk does not vote yet and no other voter can be spared. For a "
          "caller that may not use znodes, the leader's report replaces the "
          "write")
      .Example("quorate health --timeout 2s")
      .Does([&context] { return Run(context); });
}

}  // namespace quorate::tools
