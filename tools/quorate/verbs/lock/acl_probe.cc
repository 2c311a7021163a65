#include "tools/quorate/verbs/lock/acl_probe.h"

#include <cstddef>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "coord/base/status_macros.h"
#include "coord/client/error.h"
#include "coord/client/recipes/paths.h"
#include "coord/client/session.h"
#include "coord/client/types.h"
#include "tools/common/exit_code.h"
#include "tools/common/failure.h"

namespace quorate::tools {
namespace {

constexpr int kMaxAttempts = 10;

// Returns the first znode on the way to `path` that does not exist, if any.
absl::StatusOr<std::optional<std::string>> FindFirstMissing(
    client::Session& session, const std::string& path) {
  for (size_t end = 0; end != std::string::npos;) {
    end = path.find('/', end + 1);
    const std::string each = path.substr(0, end);
    const absl::Status found = session.Exists(each).status();
    if (client::IsError(found, "NoNode")) return each;
    if (!client::IsError(found, "NoAuth")) RETURN_IF_ERROR(found);
  }
  return std::nullopt;
}

// Only the ensemble knows all of a client's identities, so it has to judge.
// This multi creates an entry and reads it, and then fails on purpose. A holder
// that could not read its entry would not notice that the entry is deleted.
client::Multi MakeProbe(const client::Session& session, const std::string& path,
                        const std::optional<std::string>& missing) {
  const std::string entry = client::ChildPath(
      missing.value_or(path), absl::StrCat("probe-", absl::Hex(session.id())));
  client::Multi probe;
  if (missing) probe.ops.emplace_back(client::Create{.path = *missing});
  probe.ops.emplace_back(client::Create{.path = entry});
  probe.ops.emplace_back(client::Check{.path = entry, .version = 1});
  return probe;
}

// The first operation is judged by the ACL of a znode that exists already.
bool IsRefusedByNewAcl(const absl::Status& status) {
  const std::optional<client::ErrorInfo> info = client::ErrorInfoOf(status);
  return client::IsError(status, "NoAuth") && info && !info->op_codes.empty() &&
         info->op_codes.front() == 0;
}

}  // namespace

absl::Status CheckAclAdmitsCaller(client::Session& session,
                                  const std::string& path) {
  for (int attempt = 0; attempt < kMaxAttempts; ++attempt) {
    ASSIGN_OR_RETURN(const auto missing, FindFirstMissing(session, path));
    absl::Status status =
        session.Write(MakeProbe(session, path, missing)).status();
    if (ExitCodeOf(status) == ExitCode::kUnreachable) return status;
    if (IsRefusedByNewAcl(status)) {
      return WithHint(
          KindError(absl::StatusCode::kPermissionDenied, "NoAuth",
                    absl::StrCat("--acl does not let this client ",
                                 missing ? "create and read" : "read",
                                 " the znodes below ", path,
                                 ", so nothing was created")),
          "log in with --auth, --auth-file or a certificate, and add "
          "auth::cdrwa to the ACL");
    }
    // Repeat if another client has created or deleted a part of the path.
    if (!client::IsError(status, "NoNode") &&
        !(missing && client::IsError(status, "NodeExists"))) {
      break;
    }
  }
  return absl::OkStatus();
}

}  // namespace quorate::tools
