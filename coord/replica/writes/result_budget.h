// The budget for the results that sessions remember.
//
// A session keeps the result of its last write until its next write
// acknowledges it, so idle sessions can hold much memory. Only the session's
// own write can free it, because the results are replicated state.

#ifndef QUORATE_COORD_REPLICA_WRITES_RESULT_BUDGET_H_
#define QUORATE_COORD_REPLICA_WRITES_RESULT_BUDGET_H_

#include <cstdint>

#include "absl/container/flat_hash_map.h"
#include "absl/status/status.h"
#include "coord/tree/session_id.h"
#include "coord/tree/sessions.h"
#include "coord/tree/txn/request.h"

namespace quorate::replica {

// Counts only the sessions whose results are large. No write can free a small
// result, because it leaves a result of its own. Not thread-safe.
class ResultBudget {
 public:
  // `sessions` must outlive this.
  explicit ResultBudget(const tree::SessionTable& sessions)
      : sessions_(sessions) {}

  // Call it whenever the session's results may have changed.
  void Update(tree::SessionId session);

  // Returns Overloaded if the session's write would add a large result and the
  // budget is used up. The budget follows from `max_tree_bytes`; 0 means none.
  absl::Status Check(const tree::Request& request,
                     uint64_t max_tree_bytes) const;

 private:
  const tree::SessionTable& sessions_;
  absl::flat_hash_map<int64_t, uint64_t> bytes_by_session_;
  uint64_t total_bytes_ = 0;
};

// Whether the session's results are large, and so much is remembered in all
// that freeing them is worth a write.
bool ShouldFreeResults(const tree::SessionTable& sessions,
                       tree::SessionId session);

}  // namespace quorate::replica

#endif  // QUORATE_COORD_REPLICA_WRITES_RESULT_BUDGET_H_
