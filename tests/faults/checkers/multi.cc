#include "tests/faults/checkers/multi.h"

#include <algorithm>
#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "tests/faults/checkers/by_key.h"
#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/linearizable.h"
#include "tests/faults/checkers/numbering.h"
#include "tests/faults/checkers/search_bound.h"
#include "tests/faults/checkers/verdict.h"
#include "tests/faults/checkers/written.h"

namespace quorate::faults {

namespace {

// What nobody has read is one value for all, which makes far fewer states.
constexpr int kNeverRead = 0;
constexpr int kAnyValue = -1;

// One group: the number of each znode's value, by the number of its path.
class GroupModel final : public SearchModel {
 public:
  using Operation = MultiOperation;

  GroupModel(const std::vector<KeyPart<Operation>>& parts, Start start)
      : parts_(parts) {
    Numbering<std::string> paths;
    Numbering<std::string> read;
    read.Of("");  // what every znode holds at first
    for (const KeyPart<Operation>& part : parts) {
      for (const auto& [path, value] : part.operation->values) {
        paths.Of(path);
        if (!part.operation->writes) read.Of(value);
      }
    }
    for (const KeyPart<Operation>& part : parts) {
      Values values;
      for (const auto& [path, value] : part.operation->values) {
        values.emplace_back(paths.Of(path),
                            read.Find(value, kNeverRead - 1) + 1);
      }
      effects_.push_back(part.known ? 0 : numbers_.Of(values));
      values_.push_back(std::move(values));
    }
    const int first = start == Start::kAnywhere ? kAnyValue : read.Of("") + 1;
    states_.Of(std::vector<int>(static_cast<size_t>(paths.size()), first));
  }

  static const std::string& KeyOf(const Operation& operation) {
    return operation.group;
  }
  static bool Writes(const Operation& operation) { return operation.writes; }
  static bool HasChanged(const Operation& operation) {
    return operation.writes && operation.call.ok();
  }
  static bool Shows(const Operation& read, const Operation& write) {
    return std::ranges::find_first_of(read.values, write.values) !=
           read.values.end();
  }
  static std::string SubjectOf(const Operation& operation) {
    return absl::StrCat("group ", operation.group, " of the znodes");
  }
  static DescribedCall Describe(const Operation& operation) {
    const std::string values = absl::StrJoin(
        operation.values, " ", [](std::string* out, const auto& each) {
          const auto& [path, value] = each;
          absl::StrAppend(out, path.substr(path.rfind('/') + 1), "=\"", value,
                          "\"");
        });
    if (operation.writes) return {operation.call, "write " + values, "OK"};
    return {operation.call, "read", values};
  }
  int EffectOf(int part) const { return effects_[static_cast<size_t>(part)]; }

  int Step(int part, int state) override {
    const auto i = static_cast<size_t>(part);
    const bool writes = parts_[i].operation->writes;
    std::vector<int> after = states_[state];
    for (const auto& [path, value] : values_[i]) {
      int& now = after[static_cast<size_t>(path)];
      if (!writes && now != value && now != kAnyValue) return kImpossible;
      now = value;
    }
    return after == states_[state] ? state : states_.Of(after);
  }

 private:
  using Values = std::vector<std::pair<int, int>>;  // path and value

  const std::vector<KeyPart<Operation>>& parts_;
  std::vector<Values> values_;  // by part
  std::vector<int> effects_;    // likewise
  Numbering<Values> numbers_;   // of effects
  Numbering<std::vector<int>> states_;
};

}  // namespace

Verdict CheckMultis(const MultiHistory& history, SearchBound bound) {
  Written written;
  for (const MultiOperation& each : history.operations) {
    for (const auto& [path, value] : each.values) {
      written.Add({.outcome = Outcome::kOk}, path, "");
      if (each.writes) written.Add(each.call, path, value);
    }
  }
  for (size_t i = 0; i < history.operations.size(); ++i) {
    const MultiOperation& each = history.operations[i];
    if (each.writes || !each.call.ok()) continue;
    for (const auto& [path, value] : each.values) {
      std::string why = written.WhyNot(path, value);
      if (why.empty()) continue;
      std::vector<DescribedCall> calls = {
          AsCulprit(GroupModel::Describe(each))};
      for (const MultiOperation& write : history.operations) {
        if (write.writes && GroupModel::Shows(each, write)) {
          calls.push_back(GroupModel::Describe(write));
        }
      }
      return Illegal(std::move(why), {static_cast<int>(i)}, std::move(calls));
    }
  }
  return KeyChecker<GroupModel>(history.operations, bound).Check();
}

}  // namespace quorate::faults
