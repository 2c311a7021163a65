#include "tools/health/write_check.h"

#include <cstdint>
#include <string>

#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "coord/base/status_macros.h"
#include "coord/client/admin.h"
#include "coord/client/error.h"
#include "coord/client/types.h"
#include "proto/coord/v1/admin.pb.h"
#include "tools/common/cancellation.h"
#include "tools/common/failure.h"
#include "tools/common/text.h"
#include "tools/provision/fit_quorum.h"

namespace quorate::tools {
namespace {

constexpr char kMakeRoom[] =
    "quorate status shows which disks are full. Even a delete needs space in "
    "the log, so enlarge the volumes of a majority of the voters, or remove "
    "other files from them, until each has room for two log files "
    "(--segment-bytes) and one snapshot. Remove nothing in a member's "
    "directory. The members resume by themselves; then find what has grown "
    "with quorate du, delete it, and run quorate snapshot take";

absl::Status CheckTreeSize(const coord::v1::MembersResponse& all,
                           const Console& console) {
  constexpr uint64_t kWarningPercent = 80;
  // Refusals begin when the next write does not fit, just below the limit.
  constexpr uint64_t kFullPercent = 99;
  constexpr char kAdvice[] =
      "find what has grown with quorate du and delete it, or give the voters "
      "more memory";
  if (all.max_tree_bytes() == 0) return absl::OkStatus();
  const uint64_t percent = 100 * all.tree_bytes() / all.max_tree_bytes();
  if (percent < kWarningPercent) return absl::OkStatus();
  const std::string usage =
      absl::StrCat("the tree takes ", percent, " % of its limit of ",
                   FormatBytes(all.max_tree_bytes()), " (--max-tree-bytes)");
  if (percent >= kFullPercent && all.from_leader()) {
    return WithHint(
        KindError(absl::StatusCode::kResourceExhausted, "QuotaExceeded",
                  usage + ", and writes that do not fit are refused"),
        kAdvice);
  }
  console.Warn(absl::StrCat(usage, "; ", kAdvice));
  return absl::OkStatus();
}

}  // namespace

absl::Status CheckReportedRoom(const coord::v1::MembersResponse& all,
                               const Console& console) {
  if (all.from_leader() && all.disk_full()) {
    return WithHint(
        KindError(
            absl::StatusCode::kResourceExhausted, "DiskFull",
            absl::StrCat("the disk of the leader, member ", all.leader_id(),
                         ", is full, so no write is taken and no "
                         "session can be opened")),
        kMakeRoom);
  }
  return CheckTreeSize(all, console);
}

absl::StatusOr<coord::v1::MembersResponse> CheckLeaderReportsWrites(
    client::AdminClient& admin, absl::Duration timeout,
    const Console& console) {
  const absl::Time deadline = absl::Now() + timeout;
  while (true) {
    ASSIGN_OR_RETURN(coord::v1::MembersResponse all, admin.Members());
    absl::Status verdict =
        TimeoutError("no leader answers; see quorate status");
    if (all.from_leader()) {
      // A voter may lag for a moment, but a full disk needs an operator.
      verdict = CheckFitQuorum(all);
      if (verdict.ok() || all.disk_full()) {
        RETURN_IF_ERROR(CheckReportedRoom(all, console));
        return all;
      }
    }
    if (absl::Now() >= deadline) return verdict;
    RETURN_IF_ERROR(SleepUnlessCancelled(absl::Milliseconds(100)));
  }
}

absl::Status CheckWriteIsStored(client::AdminClient& admin) {
  // A check changes nothing, and even its refusal goes through the log.
  const absl::Status stored = admin.Write(client::Check{"/"}).status();
  if (stored.ok() || client::IsError(stored, "NoAuth")) return absl::OkStatus();
  return WithHint(
      TimeoutError(absl::StrCat(
          "a quorum answers, but stores no write, as happens when "
          "its disks are full or hung, or when the links between the "
          "members drop large packets (check the MTU): ",
          stored.message())),
      kMakeRoom);
}

}  // namespace quorate::tools
