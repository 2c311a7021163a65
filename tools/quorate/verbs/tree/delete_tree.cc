#include "tools/quorate/verbs/tree/delete_tree.h"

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
#include "tools/common/console.h"
#include "tools/common/failure.h"
#include "tools/quorate/verbs/tree/pipeline.h"

namespace quorate::tools {

absl::StatusOr<client::WriteResult> DeleteTree(client::Session& session,
                                               const std::string& path,
                                               absl::Duration request_timeout,
                                               Progress& progress,
                                               absl::Time deadline) {
  while (true) {
    absl::StatusOr<client::WriteResult> result =
        session.Write(client::DeleteRecursive{path});
    if (!client::IsError(result.status(), "NotEmpty")) return result;
    ASSIGN_OR_RETURN(const client::Children children,
                     session.GetChildren(path));
    const std::vector<std::string>& names = children.names;
    const auto child = [&](size_t i) { return tree::JoinPath(path, names[i]); };
    const auto take = [&](size_t i, absl::StatusOr<client::WriteResult> done) {
      if (absl::Now() >= deadline) {
        return TimeoutError("some znodes were not deleted under " + path);
      }
      progress.Update(absl::StrCat("deleted ", i, " of the ", names.size(),
                                   " children of ", path));
      if (client::IsError(done.status(), "NotEmpty")) {
        done =
            DeleteTree(session, child(i), request_timeout, progress, deadline);
      }
      return client::IsError(done.status(), "NoNode") ? absl::OkStatus()
                                                      : done.status();
    };
    RETURN_IF_ERROR(
        Pipeline(session, request_timeout)
            .Write(
                names.size(),
                [&](size_t i) { return client::DeleteRecursive{child(i)}; },
                take));
  }
}

}  // namespace quorate::tools
