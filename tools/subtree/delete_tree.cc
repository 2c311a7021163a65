#include "tools/subtree/delete_tree.h"

#include <cstddef>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "coord/base/status_macros.h"
#include "coord/client/error.h"
#include "coord/client/session.h"
#include "coord/client/types.h"
#include "coord/tree/path.h"
#include "tools/common/cancellation.h"
#include "tools/common/console.h"
#include "tools/common/failure.h"
#include "tools/subtree/pipeline.h"

namespace quorate::tools {
namespace {

// Deletes subtrees that are too large for one request, from the leaves up.
struct PiecewiseDelete {
  client::Session& session;
  const absl::Duration request_timeout;
  Progress& progress;
  const absl::Time deadline;

  absl::StatusOr<client::WriteResult> Subtree(const std::string& path) const {
    while (true) {
      RETURN_IF_ERROR(Children(path));
      RETURN_IF_ERROR(CheckMayContinue(path));
      auto result = session.Write(client::DeleteRecursive{path});
      if (!client::IsError(result.status(), "NotEmpty")) return result;
    }
  }

  absl::Status Children(const std::string& path) const {
    RETURN_IF_ERROR(CheckMayContinue(path));
    ASSIGN_OR_RETURN(const client::Children children,
                     session.GetChildren(path));
    const std::vector<std::string>& names = children.names;
    const auto child = [&](size_t i) { return tree::JoinPath(path, names[i]); };
    const auto take = [&](size_t i, absl::StatusOr<client::WriteResult> done) {
      RETURN_IF_ERROR(CheckMayContinue(path));
      progress.Update(absl::StrCat("deleted ", i, " of the ", names.size(),
                                   " children of ", path));
      if (client::IsError(done.status(), "NotEmpty")) done = Subtree(child(i));
      return client::IsError(done.status(), "NoNode") ? absl::OkStatus()
                                                      : done.status();
    };
    // An only child is hardly smaller, and each refusal is costly for the
    // leader.
    if (names.size() == 1) return take(0, Subtree(child(0)));
    return Pipeline(session, request_timeout)
        .Write(
            names.size(),
            [&](size_t i) { return client::DeleteRecursive{child(i)}; }, take);
  }

  absl::Status CheckMayContinue(const std::string& path) const {
    if (absl::Now() < deadline) return CheckNotCancelled();
    return TimeoutError("some znodes were not deleted under " + path);
  }
};

}  // namespace

absl::StatusOr<client::WriteResult> DeleteTree(client::Session& session,
                                               const std::string& path,
                                               absl::Duration request_timeout,
                                               Progress& progress,
                                               absl::Time deadline) {
  auto result = session.Write(client::DeleteRecursive{path});
  if (!client::IsError(result.status(), "NotEmpty")) return result;
  return PiecewiseDelete{session, request_timeout, progress, deadline}.Subtree(
      path);
}

}  // namespace quorate::tools
