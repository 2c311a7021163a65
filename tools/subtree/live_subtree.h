// Reads a subtree of a running ensemble as it was at one moment.

#ifndef QUORATE_TOOLS_SUBTREE_LIVE_SUBTREE_H_
#define QUORATE_TOOLS_SUBTREE_LIVE_SUBTREE_H_

#include <cstddef>
#include <string>

#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "coord/client/session.h"
#include "tools/common/console.h"
#include "tools/subtree/subtree_json.h"

namespace quorate::tools {

// Returns the znodes at and below `path`, but not /zookeeper below the root,
// and counts the ephemerals that it leaves out. It reads again whatever changes
// meanwhile, and fails with SubtreeChanged if that has not ended by `timeout`.
absl::StatusOr<Subtree> LiveSubtree(const Console& console,
                                    client::Session& session,
                                    const std::string& path,
                                    absl::Duration timeout, size_t& ephemerals);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_SUBTREE_LIVE_SUBTREE_H_
