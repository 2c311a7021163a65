#include "tools/subtree/past_tree.h"

#include <cstdint>
#include <optional>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/time/time.h"
#include "coord/base/zxid.h"
#include "coord/runtime/posix_file_system.h"
#include "tools/cluster/saved_file.h"
#include "tools/common/failure.h"
#include "tools/common/text.h"

namespace quorate::tools {
namespace {

absl::Status OutOfReach(const std::string& directory,
                        const replica::PastState& past) {
  const std::string log = "the log in " + directory;
  if (past.reach == replica::Reach::kAfterEnd) {
    return WithHint(
        LocalError(absl::StrCat(log, " ends at zxid ", ToString(past.last),
                                ", so it lacks records before the given one")),
        "use the directory of a member that is up to date");
  }
  if (past.reach == replica::Reach::kInGap) {
    return WithHint(
        LocalError(log + " has a gap there: the member caught up by a "
                         "snapshot, or history files were removed"),
        "try another member's directory or a saved snapshot");
  }
  return WithHint(LocalError(absl::StrCat(log, " reaches back only to ",
                                          DescribeReach(past))),
                  "try another member's directory or a saved snapshot; coordd "
                  "--history-ms and --history-bytes keep the log longer");
}

}  // namespace

absl::StatusOr<replica::Cutoff> ParseCutoff(const std::string& text) {
  if (text.empty()) return replica::Cutoff();
  if (const std::optional<uint64_t> zxid = ParseZxid(text)) {
    return replica::Cutoff{.zxid = consensus::Zxid::FromValue(*zxid)};
  }
  if (absl::Time time;
      absl::ParseTime(absl::RFC3339_full, text, &time, nullptr)) {
    return replica::Cutoff{.time_ms = absl::ToUnixMillis(time)};
  }
  return UsageError(
      absl::StrCat("--before: expected a zxid such as 3:17 or 0x300000011, or "
                   "a time with its zone such as "
                   "2026-01-31T02:15:00Z; found \"",
                   Printable(text, 100), "\""));
}

std::string DescribeReach(const replica::PastState& past) {
  return absl::StrCat(
      past.oldest.IsNone() ? "the founding" : "zxid " + ToString(past.oldest),
      past.oldest_time_ms
          ? " (next txn at " + FormatTime(*past.oldest_time_ms) + ")"
          : "");
}

absl::StatusOr<replica::PastState> LoadPastTree(const Console& console,
                                                const std::string& directory,
                                                const replica::Cutoff& cutoff) {
  absl::StatusOr<replica::PastState> past =
      WithProgress(console, "replaying the log in " + directory, [&] {
        return replica::RebuildState(*storage::MakePosixFileSystem(), directory,
                                     cutoff);
      });
  if (!past.ok()) return AsLocal(past.status());
  if (past->state == nullptr) return OutOfReach(directory, *past);
  if (past->reach == replica::Reach::kAfterEnd) {
    console.Warn(absl::StrCat(
        "the log ends before the given time, at zxid ", ToString(past->last),
        "; if the member was behind, later writes are missing"));
  }
  if (past->committed < past->state->applied()) {
    console.Warn(absl::StrCat(
        "the records after zxid ", ToString(past->committed),
        " are not known to be committed; if this member was cut off from the "
        "others, the ensemble may have discarded them"));
  }
  return past;
}

}  // namespace quorate::tools
