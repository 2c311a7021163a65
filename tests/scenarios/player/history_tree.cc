#include "tests/scenarios/player/history_tree.h"

namespace quorate::scenarios {

void HistoryTree::Extend(const AppliedState& before,
                         const AppliedState& after) {
  if (branch_by_hash_.contains(after.hash)) return;
  size_t branch = branch_by_hash_.at(before.hash);
  if (branches_[branch].tip == before) {
    branches_[branch].tip = after;
  } else {
    branch = branches_.size();
    branches_.push_back({before, after});
  }
  branch_by_hash_[after.hash] = branch;
}

bool HistoryTree::Includes(const AppliedState& whole,
                           const AppliedState& part) const {
  const size_t branch = branch_by_hash_.at(whole.hash);
  if (branch == branch_by_hash_.at(part.hash)) return whole.count >= part.count;
  return branch != 0 && Includes(branches_[branch].fork, part);
}

}  // namespace quorate::scenarios
