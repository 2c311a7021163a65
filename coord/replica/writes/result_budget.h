// The budget for the results that sessions remember.
//
// A session keeps the result of its last write until its next write
// acknowledges it, so idle sessions can hold much memory. Only the session's
// own write can free it, because the results are replicated state.

#ifndef QUORATE_COORD_REPLICA_WRITES_RESULT_BUDGET_H_
#define QUORATE_COORD_REPLICA_WRITES_RESULT_BUDGET_H_

#include <cstdint>

#include "absl/status/status.h"
#include "coord/tree/session_id.h"
#include "coord/tree/sessions.h"
#include "coord/tree/txn/request.h"

namespace quorate::replica {

// Returns Overloaded if the session's write would add a large result and the
// budget is used up. The budget follows from `max_tree_bytes`; 0 means none.
absl::Status CheckResultBudget(const tree::SessionTable& sessions,
                               const tree::Request& request,
                               uint64_t max_tree_bytes);

// Whether the session's results are large, and so much is remembered in all
// that freeing them is worth a write.
bool ShouldFreeResults(const tree::SessionTable& sessions,
                       tree::SessionId session);

}  // namespace quorate::replica

#endif  // QUORATE_COORD_REPLICA_WRITES_RESULT_BUDGET_H_
