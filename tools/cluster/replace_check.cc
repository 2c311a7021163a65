#include "tools/cluster/replace_check.h"

#include <algorithm>
#include <cstdint>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/string_view.h"
#include "coord/base/ids.h"
#include "coord/client/error.h"
#include "coord/client/error_detail.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/runtime/tls/files.h"
#include "proto/coord/v1/admin.pb.h"
#include "tools/common/console.h"
#include "tools/common/text.h"
#include "tools/provision/contact.h"

namespace quorate::tools {
namespace {

// Any other failure, such as a refused certificate, may hide a running member.
bool MeansNoMember(const absl::Status& failure) {
  return !client::IsTlsFailure(failure) &&
         (absl::IsUnavailable(failure) || absl::IsDeadlineExceeded(failure) ||
          absl::IsUnimplemented(failure));
}

// Whether a member of another ensemble serves the clients of `old`. A status
// names only the parent, so a later descendant, like a second founding, is
// recognised by the id and address of its machine.
bool HasTakenPlaceOf(const consensus::Configuration& old,
                     const std::string& address,
                     const coord::v1::StatusResponse& status) {
  const auto is_in_line = [&](EnsembleId id) {
    return ToString(id) == FormatId(status.ensemble_id()) ||
           ToString(id) == FormatId(status.parent_ensemble_id());
  };
  const auto is_same_machine = [&](const consensus::Member& member) {
    return member.address == address && status.address() == address &&
           (member.FirstId().value == status.first_id() ||
            member.FirstId().value == status.member_id());
  };
  return std::ranges::any_of(old.ReplacedBySuccessor(), is_in_line) ||
         std::ranges::any_of(old.members(), is_same_machine);
}

// Returns why `old` must not be replaced, or "".
std::string FindSignOfLife(const consensus::Configuration& old,
                           const Answers& answers) {
  const std::string name = "ensemble " + ToString(old.ensemble());
  std::set<std::string> running;
  bool any_serves = false;
  bool has_changed = false;
  for (const auto& [address, answer] : answers) {
    if (!answer.ok() || answer->has_stopped() ||
        answer->ensemble_id().empty()) {
      continue;
    }
    const std::string ensemble = FormatId(answer->ensemble_id());
    if (ensemble == ToString(old.ensemble())) {
      running.insert(address);
      any_serves |= answer->serving();
      has_changed |= answer->configuration_version() > old.version();
    } else if (HasTakenPlaceOf(old, address, *answer)) {
      return absl::StrCat("ensemble ", ensemble, " runs at ", address,
                          " in the place of ", name);
    }
  }
  const std::string where = " at " + absl::StrJoin(running, ", ");
  if (any_serves) return absl::StrCat(name, " is still serving", where);
  if (old.HasQuorum([&](MemberId id) {
        return running.contains(old.Find(id)->address);
      })) {
    return absl::StrCat(name, " still has a majority of its voters", where);
  }
  if (!has_changed) return "";
  return absl::StrCat(name, " still runs", where,
                      ", and may have a majority among newer members");
}

}  // namespace

AskMembers AskOverNetwork(const Console& console, int64_t timeout_ms,
                          TlsFiles tls) {
  // Members that are gone stay silent, but a slow one must not count as gone.
  constexpr int64_t kLongestWaitMs = 10'000;
  EnsembleContact::Options options;
  options.timeout_ms = std::min(timeout_ms, kLongestWaitMs);
  options.tls = std::move(tls);
  return [&console, options](const std::vector<std::string>& addresses) {
    const Progress progress(console, "asking the old members");
    return EnsembleContact(options).AskAll(addresses);
  };
}

absl::Status CheckMayReplace(const consensus::Configuration& old,
                             const AskMembers& ask, const RefusalWords& words) {
  std::set<std::string> addresses;
  for (const consensus::Member& member : old.members()) {
    addresses.insert(member.address);
  }
  const Answers answers = ask({addresses.begin(), addresses.end()});
  if (const std::string sign = FindSignOfLife(old, answers); !sign.empty()) {
    return ReplacementRefused(
        absl::StrCat(words.outcome, ": ", sign, ". ", words.instead,
                     ". To give up what runs there, stop those members first"));
  }
  for (const auto& [address, answer] : answers) {
    if (answer.ok() || MeansNoMember(answer.status())) continue;
    return ReplacementRefused(
        absl::StrCat(words.outcome, ": cannot tell whether ", address,
                     " still serves: ", answer.status().message(),
                     ". Use a certificate that it accepts, or stop it"));
  }
  return absl::OkStatus();
}

absl::Status ReplacementRefused(absl::string_view message) {
  return client::MakeError(
      absl::StatusCode::kFailedPrecondition, message,
      {.kind = "Refused", .rule = 23, .rule_name = "rescue mints"});
}

}  // namespace quorate::tools
