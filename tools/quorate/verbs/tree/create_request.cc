#include "tools/quorate/verbs/tree/create_request.h"

#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "coord/base/status_macros.h"
#include "coord/client/types.h"
#include "coord/runtime/command_line.h"
#include "coord/tree/node_kind.h"
#include "tools/common/failure.h"
#include "tools/common/text.h"

namespace quorate::tools {

using client::CreateMode;

void AddCreateOptions(Verb& verb, CreateRequest& request) {
  verb.Flag("-e,--ephemeral", &request.ephemeral,
            "delete the znode when the session ends")
      .Flag("-s,--sequential", &request.sequential,
            "append an increasing sequence number to the name")
      .Flag("-c,--container", &request.container,
            "delete the znode when its last child is deleted")
      .Option("--ttl", &request.ttl, "TIME",
              "delete the znode when it has no children and has not changed "
              "for this long")
      .Option("--acl", &request.acl, "ACL",
              "comma-separated ACL entries, such as world:anyone:cdrwa, "
              "auth::cdrwa or digest:USER:HASH:r (default: the parent's ACL)");
}

absl::StatusOr<client::Create> ToCreate(const CreateRequest& request) {
  RETURN_IF_ERROR(CheckPath(request.path, request.sequential));
  const int kinds = request.ephemeral + request.container +
                    static_cast<int>(request.ttl.has_value());
  if (kinds > 1) {
    return UsageError("use only one of --ephemeral, --container and --ttl");
  }
  if (request.container && request.sequential) {
    return UsageError("--container cannot be combined with --sequential");
  }
  client::Create create{.path = request.path, .data = request.data};
  if (!request.acl.empty()) {
    ASSIGN_OR_RETURN(client::Acl acl, ParseAcl(request.acl));
    create.acl = std::move(acl);
  }
  const bool sequential = request.sequential;
  if (request.ephemeral) {
    create.mode =
        sequential ? CreateMode::kEphemeralSequential : CreateMode::kEphemeral;
  } else if (request.container) {
    create.mode = CreateMode::kContainer;
  } else if (request.ttl) {
    create.mode = sequential ? CreateMode::kPersistentSequentialWithTtl
                             : CreateMode::kPersistentWithTtl;
    create.ttl_ms = absl::ToInt64Milliseconds(*request.ttl);
    if (!tree::IsValidTtl(create.ttl_ms)) {
      return UsageError("--ttl must be at least 1ms and less than 34 years");
    }
  } else if (sequential) {
    create.mode = CreateMode::kPersistentSequential;
  }
  return create;
}

}  // namespace quorate::tools
