// HistoryTree: every state that any member has reached by applying records. It
// is a single line unless members have committed different histories.

#ifndef QUORATE_TESTS_SCENARIOS_PLAYER_HISTORY_TREE_H_
#define QUORATE_TESTS_SCENARIOS_PLAYER_HISTORY_TREE_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <vector>

#include "tests/simulation/core/applied_state.h"

namespace quorate::scenarios {

class HistoryTree {
 public:
  using AppliedState = simulation::AppliedState;

  // A member has applied one record. Every other state that is passed to this
  // class must be the empty one, or the `after` of an earlier call.
  void Extend(const AppliedState& before, const AppliedState& after);

  // Whether `whole` has every record of `part`.
  bool Includes(const AppliedState& whole, const AppliedState& part) const;
  // Whether each has a record that the other lacks.
  bool Diverge(const AppliedState& a, const AppliedState& b) const {
    return !Includes(a, b) && !Includes(b, a);
  }
  bool HasForked() const { return branches_.size() > 1; }

 private:
  struct Branch {
    AppliedState fork;  // the last state that it shares with an older branch
    AppliedState tip;
  };

  std::vector<Branch> branches_ = {Branch()};
  std::map<uint64_t, size_t> branch_by_hash_ = {{AppliedState().hash, 0}};
};

}  // namespace quorate::scenarios

#endif  // QUORATE_TESTS_SCENARIOS_PLAYER_HISTORY_TREE_H_
