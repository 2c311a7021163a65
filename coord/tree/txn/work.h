// Work: what a request costs to check and to apply.
//
// The unit is the change of one znode with a short path, which takes a few
// microseconds. A member does nothing else while it checks or applies a txn, so
// the work of each is bounded.

#ifndef QUORATE_COORD_TREE_TXN_WORK_H_
#define QUORATE_COORD_TREE_TXN_WORK_H_

#include <cstddef>

#include "absl/strings/string_view.h"
#include "coord/tree/tree.h"
#include "coord/tree/txn/request.h"

namespace quorate::tree {

// The work that a member does at once if it has the choice.
inline constexpr size_t kStepWork = 10'000;
// The most work that a recursive delete or a check of a quota may cause.
inline constexpr size_t kMaxSubtreeWork = 2 * kMaxRecursiveDelete;
// Looking at this many znodes is one unit of work.
inline constexpr size_t kVisitsPerWork = 16;

// Returns the work of changing the znode at `path`.
size_t PathWork(absl::string_view path);

// Returns the work that follows from the request's own content.
size_t OwnWork(const RequestBody& body);

// Adds to that an estimate of the work that follows from the tree.
size_t ExpectedWork(const Tree& tree, const Request& request);

}  // namespace quorate::tree

#endif  // QUORATE_COORD_TREE_TXN_WORK_H_
