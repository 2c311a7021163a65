// Finds out whether the ACL of `lock --acl` would shut out its own client.

#ifndef QUORATE_TOOLS_QUORATE_VERBS_LOCK_ACL_PROBE_H_
#define QUORATE_TOOLS_QUORATE_VERBS_LOCK_ACL_PROBE_H_

#include <string>

#include "absl/status/status.h"
#include "coord/client/session.h"

namespace quorate::tools {

// Returns NoAuth if the session's default ACL would keep it from using the
// znodes that it creates for a lock at `path`. Creates nothing. Other refusals
// are left for the real requests to report.
absl::Status CheckAclAdmitsCaller(client::Session& session,
                                  const std::string& path);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_QUORATE_VERBS_LOCK_ACL_PROBE_H_
