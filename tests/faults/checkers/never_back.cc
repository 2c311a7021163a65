#include "tests/faults/checkers/never_back.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/describe.h"
#include "tests/faults/checkers/real_time.h"
#include "tests/faults/checkers/verdict.h"

namespace quorate::faults {

namespace {

DescribedCall DescribeSeen(const SeenOperation& operation) {
  const char* verb = operation.action == SeenAction::kRead    ? "read "
                     : operation.action == SeenAction::kWrite ? "write "
                                                              : "delete ";
  return {operation.call, verb + operation.path,
          operation.zxid == 0 ? "NoNode" : "zxid " + ZxidText(operation.zxid)};
}

class SeenChecker {
 public:
  explicit SeenChecker(const std::vector<SeenOperation>& operations)
      : operations_(operations) {
    for (size_t i = 0; i < operations.size(); ++i) {
      const SeenOperation& operation = operations[i];
      const int index = static_cast<int>(i);
      if (operation.call.outcome == Outcome::kFailed) continue;
      Path& path = paths_[operation.path];
      if (operation.action == SeenAction::kDelete)
        path.deletes.push_back(index);
      if (!operation.call.ok()) continue;
      clients_[operation.call.client].push_back(index);
      // What somebody has read somebody has written, answered or not.
      if (operation.zxid != 0) path.changes.emplace(operation.zxid, index);
    }
  }

  Verdict Check() const {
    for (const auto& [client, indices] : clients_) {
      Verdict verdict = CheckClient(indices);
      if (!verdict.ok()) return verdict;
    }
    return {};
  }

 private:
  struct Path {
    std::map<uint64_t, int> changes = {};  // by zxid; who knows of it
    std::vector<int> deletes = {};
  };

  const SeenOperation& Of(int index) const {
    return operations_[static_cast<size_t>(index)];
  }

  Verdict CheckClient(const std::vector<int>& indices) const {
    for (const auto& [i, newest] :
         PairWithHighestBefore(operations_, indices, &SeenOperation::zxid)) {
      if (Of(i).action != SeenAction::kRead) continue;
      Verdict verdict = CheckRead(i, newest);
      if (!verdict.ok()) return verdict;
    }
    return {};
  }

  Verdict CheckRead(int index, int newest) const {
    const SeenOperation& read = Of(index);
    const Path& path = paths_.at(read.path);
    // The znode's last change in the state that the client had seen.
    auto change = path.changes.upper_bound(Of(newest).zxid);
    if (change == path.changes.begin()) return {};
    --change;
    const SeenOperation& last = Of(change->second);
    if (read.zxid >= change->first) return {};
    if (read.zxid == 0) {
      if (last.action == SeenAction::kDelete) return {};
      const bool deleted =
          std::any_of(path.deletes.begin(), path.deletes.end(), [&](int i) {
            if (Of(i).call.ok()) return Of(i).zxid > change->first;
            return Of(i).call.called <= read.call.returned;
          });
      if (deleted) return {};
    }
    std::vector<int> all = {newest, change->second, index};
    std::sort(all.begin(), all.end());
    all.erase(std::unique(all.begin(), all.end()), all.end());
    return WithCulprit(
        index,
        Illegal(absl::StrCat(read.path, " was read ",
                             read.zxid == 0 ? "as not there"
                                            : "as of " + ZxidText(read.zxid),
                             " by a client that had seen the state at ",
                             ZxidText(Of(newest).zxid), "; it had changed at ",
                             ZxidText(change->first)),
                std::move(all)));
  }

  const std::vector<SeenOperation>& operations_;
  std::map<std::string, Path> paths_;
  std::map<int, std::vector<int>> clients_;  // what was answered
};

}  // namespace

Verdict CheckNeverBack(const SeenHistory& history) {
  return WithCalls(SeenChecker(history.operations).Check(), history.operations,
                   DescribeSeen);
}

}  // namespace quorate::faults
