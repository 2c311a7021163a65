#include "tools/quorate/verbs/member/write_check.h"

#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "coord/base/status_macros.h"
#include "coord/client/admin.h"
#include "coord/client/error.h"
#include "coord/client/types.h"
#include "proto/coord/v1/admin.pb.h"
#include "tools/common/failure.h"

namespace quorate::tools {
namespace {

constexpr char kMakeRoom[] =
    "quorate status shows which disks are full. Even a delete needs space in "
    "the log, so enlarge the volumes of a majority of the voters, or remove "
    "other files from them, until each has room for two log files "
    "(--segment-bytes) and one snapshot. Remove nothing in a member's "
    "directory. The members resume by themselves; then find what has grown "
    "with quorate du, delete it, and run quorate snapshot take";

bool IsMajorityUpToDate(const coord::v1::MembersResponse& all) {
  int balance = 0;
  for (const coord::v1::MemberInfo& member : all.members()) {
    if (member.voter()) balance += member.lag_records() == 0 ? 1 : -1;
  }
  return balance > 0;
}

}  // namespace

absl::Status CheckWritesAreStored(Context& context) {
  ASSIGN_OR_RETURN(client::AdminClient * admin, context.Admin());
  // A client without a role may not list the members, but it may write.
  const coord::v1::MembersResponse all =
      admin->Members().value_or(coord::v1::MembersResponse());
  if (all.from_leader() && all.disk_full()) {
    return WithHint(
        KindError(
            absl::StatusCode::kResourceExhausted, "DiskFull",
            absl::StrCat("the disk of the leader, member ", all.leader_id(),
                         ", is full, so no write is taken and no "
                         "session can be opened")),
        kMakeRoom);
  }
  if (all.from_leader() && IsMajorityUpToDate(all)) return absl::OkStatus();
  // A check changes nothing, and even its refusal goes through the log.
  const absl::Status stored = admin->Write(client::Check{"/"}).status();
  if (stored.ok() || client::IsError(stored, "NoAuth")) return absl::OkStatus();
  return WithHint(TimeoutError(absl::StrCat(
                      "a quorum answers, but stores no write, as happens when "
                      "its disks are full or hung: ",
                      stored.message())),
                  kMakeRoom);
}

}  // namespace quorate::tools
