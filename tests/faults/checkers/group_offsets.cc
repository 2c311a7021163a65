#include "tests/faults/checkers/group_offsets.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "absl/strings/str_cat.h"
#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/real_time.h"
#include "tests/faults/checkers/verdict.h"

namespace quorate::faults {

namespace {

DescribedCall DescribeGroupCall(const GroupOperation& operation) {
  const std::string offset = absl::StrCat("offset ", operation.offset);
  if (operation.action == GroupAction::kPoll) {
    return {operation.call, "poll",
            absl::StrCat(offset, " to ", operation.next - 1)};
  }
  if (operation.action == GroupAction::kCommit) {
    return {operation.call, "commit " + offset, "OK"};
  }
  return {operation.call, "read the committed offset", offset};
}

// How far a partition was processed without a hole.
class Progress {
 public:
  void Add(int64_t offset, int64_t next) {
    int64_t& end = waiting_[offset];
    end = std::max(end, next);
    while (!waiting_.empty() && waiting_.begin()->first <= end_) {
      end_ = std::max(end_, waiting_.begin()->second);
      waiting_.erase(waiting_.begin());
    }
  }
  int64_t end() const { return end_; }

 private:
  int64_t end_ = 0;
  std::map<int64_t, int64_t> waiting_;  // behind a hole: offset and next
};

class PartitionChecker {
 public:
  PartitionChecker(const std::string& name,
                   const std::vector<GroupOperation>& operations,
                   const std::vector<int>& indices)
      : name_(name), operations_(operations), indices_(indices) {}

  Verdict Check() const {
    Verdict verdict = CheckNothingMissed();
    return verdict.ok() ? CheckNeverBack() : verdict;
  }

 private:
  const GroupOperation& Of(int index) const {
    return operations_[static_cast<size_t>(index)];
  }

  // Wherever a member begins, and whatever is committed, everything before was
  // processed by then.
  Verdict CheckNothingMissed() const {
    // Moment, whether it is a question, index. What was processed at the same
    // moment comes first.
    std::vector<std::tuple<Micros, bool, int>> moments;
    for (const int i : indices_) {
      const GroupOperation& operation = Of(i);
      if (!operation.call.ok()) continue;
      if (operation.action != GroupAction::kCommit) {
        moments.emplace_back(operation.call.returned, true, i);
      }
      if (operation.action == GroupAction::kPoll &&
          operation.processed != kNever) {
        moments.emplace_back(operation.processed, false, i);
      }
    }
    std::sort(moments.begin(), moments.end());
    Progress progress;
    for (const auto& [moment, asks, i] : moments) {
      const GroupOperation& operation = Of(i);
      if (!asks) {
        progress.Add(operation.offset, operation.next);
      } else if (operation.offset > progress.end()) {
        return Illegal(
            absl::StrCat("a consumer group skipped a message: in ", name_, ", ",
                         operation.action == GroupAction::kPoll
                             ? "a member read on from "
                             : "the committed offset was ",
                         operation.offset,
                         ", but no member had processed offset ",
                         progress.end()),
            {i});
      }
    }
    return {};
  }

  // A committed offset that was known stays, or grows.
  Verdict CheckNeverBack() const {
    std::vector<int> by_call;
    for (const int i : indices_) {
      if (Of(i).call.ok() && Of(i).action != GroupAction::kPoll) {
        by_call.push_back(i);
      }
    }
    for (const auto& [i, highest] :
         PairWithHighestBefore(operations_, by_call, &GroupOperation::offset)) {
      if (Of(i).action != GroupAction::kLook) continue;
      if (Of(i).offset >= Of(highest).offset) continue;
      return Illegal(
          absl::StrCat("a consumer group lost its progress: in ", name_,
                       ", the committed offset was ", Of(i).offset,
                       " after it had been ", Of(highest).offset),
          {std::min(i, highest), std::max(i, highest)});
    }
    return {};
  }

  const std::string& name_;
  const std::vector<GroupOperation>& operations_;
  const std::vector<int>& indices_;
};

}  // namespace

Verdict CheckGroupOffsets(const GroupHistory& history) {
  std::map<std::string, std::vector<int>> partitions;
  for (size_t i = 0; i < history.operations.size(); ++i) {
    const GroupOperation& operation = history.operations[i];
    partitions[absl::StrCat(operation.topic, "/", operation.partition)]
        .push_back(static_cast<int>(i));
  }
  for (const auto& [name, indices] : partitions) {
    Verdict verdict =
        PartitionChecker(name, history.operations, indices).Check();
    if (verdict.ok()) continue;
    return WithCalls(verdict, history.operations, DescribeGroupCall);
  }
  return {};
}

}  // namespace quorate::faults
