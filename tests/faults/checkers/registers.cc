#include "tests/faults/checkers/registers.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "tests/faults/checkers/by_key.h"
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
constexpr int32_t kAnyVersion = -1;

struct Znode {
  enum Presence { kGone, kThere, kEither };

  Presence presence = kGone;
  int value = kNeverRead;
  int32_t version = 0;
  // Flipped by a change that shows in no other field. The search would take
  // such a change for a read, and not try it at a later place.
  bool flip = false;

  bool operator==(const Znode&) const = default;
  template <typename H>
  friend H AbslHashValue(H h, const Znode& znode) {
    return H::combine(std::move(h), znode.presence, znode.value, znode.version,
                      znode.flip);
  }
};

class RegisterModel final : public SearchModel {
 public:
  using Operation = RegisterOperation;

  RegisterModel(const std::vector<KeyPart<Operation>>& parts, Start start)
      : parts_(parts) {
    states_.Of(start == Start::kUntouched
                   ? Znode()
                   : Znode{Znode::kEither, kAnyValue, kAnyVersion});
    Numbering<std::string> read;
    for (const KeyPart<Operation>& part : parts) {
      if (!Writes(*part.operation)) read.Of(part.operation->value);
    }
    for (const KeyPart<Operation>& part : parts) {
      const Operation& operation = *part.operation;
      values_.push_back(read.Find(operation.value, kNeverRead - 1) + 1);
      effects_.push_back(
          part.known
              ? 0
              : numbers_.Of({static_cast<int>(operation.action),
                             operation.expected_version, values_.back()}));
    }
  }

  static const std::string& KeyOf(const Operation& operation) {
    return operation.path;
  }
  static bool Writes(const Operation& operation) {
    return operation.action != RegisterAction::kRead;
  }
  static bool HasChanged(const Operation& operation) {
    return Writes(operation) && operation.call.ok() &&
           operation.answer == RegisterAnswer::kDone;
  }
  static bool Shows(const Operation& read, const Operation& write) {
    return !read.value.empty() && read.value == write.value;
  }
  static std::string SubjectOf(const Operation& operation) {
    return absl::StrCat("the znode ", operation.path);
  }
  static bool ShowsLoss(const Operation& write,
                        const std::vector<const Operation*>& others);
  static DescribedCall Describe(const Operation& operation);
  int EffectOf(int part) const { return effects_[static_cast<size_t>(part)]; }

  int Step(int part, int state) override {
    const Znode before = states_[state];
    const auto i = static_cast<size_t>(part);
    const Operation& operation = *parts_[i].operation;
    Znode after = before;
    if (!parts_[i].known) {
      // Its effect on a znode that may be there or not is still that.
      if (before.presence == Znode::kEither) return state;
      Carry(operation, values_[i], after);
    } else if (!Learn(operation, values_[i], after)) {
      const int value = after.value;
      if (Carry(operation, values_[i], after) != operation.answer ||
          !Fits(operation, values_[i], value, after)) {
        return kImpossible;
      }
      if (after == before && HasChanged(operation)) after.flip = !after.flip;
    }
    return after == before ? state : states_.Of(after);
  }

 private:
  // What the answer tells of a znode of which not all was known before. True:
  // there is nothing more to it.
  static bool Learn(const Operation& operation, int value, Znode& znode) {
    const bool done = operation.answer == RegisterAnswer::kDone;
    const bool creates = operation.action == RegisterAction::kCreate;
    if (znode.presence == Znode::kEither) {
      const bool gone =
          creates ? done : operation.answer == RegisterAnswer::kNoNode;
      znode = gone ? Znode() : Znode{Znode::kThere, kAnyValue, kAnyVersion};
    }
    if (znode.presence == Znode::kGone || creates) return false;
    const bool reads = operation.action == RegisterAction::kRead;
    if (done && reads && znode.value == kAnyValue) znode.value = value;
    if (znode.version != kAnyVersion) return false;
    if (operation.answer == RegisterAnswer::kBadVersion) {
      return operation.expected_version != -1;
    }
    if (done && operation.version != -1) {
      if (reads) znode.version = operation.version;
      if (operation.action == RegisterAction::kSet) {
        znode.version = operation.version - 1;
      }
    }
    return false;
  }

  // Carries `operation` out on `znode`, as a tree does.
  static RegisterAnswer Carry(const Operation& operation, int value,
                              Znode& znode) {
    if (operation.action == RegisterAction::kCreate) {
      if (znode.presence == Znode::kThere) return RegisterAnswer::kNodeExists;
      znode = {Znode::kThere, value, 0};
      return RegisterAnswer::kDone;
    }
    if (znode.presence == Znode::kGone) return RegisterAnswer::kNoNode;
    if (operation.action == RegisterAction::kRead) return RegisterAnswer::kDone;
    const int32_t expected = operation.expected_version;
    if (expected != -1) {
      if (znode.version == kAnyVersion) znode.version = expected;
      if (expected != znode.version) return RegisterAnswer::kBadVersion;
    }
    if (operation.action == RegisterAction::kDelete) {
      znode = {};
    } else {
      znode.value = value;
      if (znode.version != kAnyVersion) ++znode.version;
    }
    return RegisterAnswer::kDone;
  }

  // True: what it answered of a znode with the value `before`, and is so
  // `after` it, is what was told.
  static bool Fits(const Operation& operation, int value, int before,
                   const Znode& after) {
    if (operation.answer != RegisterAnswer::kDone) return true;
    if (operation.action == RegisterAction::kDelete) return true;
    if (operation.action == RegisterAction::kRead && before != value) {
      return false;
    }
    return operation.version == -1 || operation.version == after.version;
  }

  const std::vector<KeyPart<Operation>>& parts_;
  std::vector<int> values_;                           // by part
  std::vector<int> effects_;                          // likewise
  Numbering<std::tuple<int, int32_t, int>> numbers_;  // of effects
  Numbering<Znode> states_;
};

// Only a delete lets a znode vanish, or its version start again.
bool RegisterModel::ShowsLoss(const Operation& write,
                              const std::vector<const Operation*>& others) {
  if (!Writes(write)) return false;
  const bool found_nothing =
      write.answer == RegisterAnswer::kNoNode ||
      (write.action == RegisterAction::kCreate && HasChanged(write));
  return std::ranges::any_of(others, [&](const Operation* earlier) {
    const auto may_delete_it = [&](const Operation* other) {
      return other->action == RegisterAction::kDelete &&
             (HasChanged(*other) || !other->call.ok()) &&
             !other->call.Before(earlier->call) &&
             !write.call.Before(other->call);
    };
    return HasChanged(*earlier) && earlier->call.Before(write.call) &&
           earlier->action != RegisterAction::kDelete &&
           (found_nothing ||
            (write.version != -1 && write.version <= earlier->version)) &&
           std::ranges::none_of(others, may_delete_it);
  });
}

DescribedCall RegisterModel::Describe(const Operation& operation) {
  std::string text;
  switch (operation.action) {
    case RegisterAction::kRead:
      text = "read";
      break;
    case RegisterAction::kCreate:
      text = absl::StrCat("create \"", operation.value, "\"");
      break;
    case RegisterAction::kSet:
      text = absl::StrCat("set \"", operation.value, "\"");
      break;
    case RegisterAction::kDelete:
      text = "delete";
      break;
  }
  if (operation.expected_version != -1) {
    absl::StrAppend(&text, " at version ", operation.expected_version);
  }
  std::string answer;
  switch (operation.answer) {
    case RegisterAnswer::kDone:
      answer =
          Writes(operation) ? "OK" : absl::StrCat("\"", operation.value, "\"");
      if (operation.version != -1) {
        absl::StrAppend(&answer, ", version ", operation.version);
      }
      break;
    case RegisterAnswer::kNoNode:
      answer = "NoNode";
      break;
    case RegisterAnswer::kNodeExists:
      answer = "NodeExists";
      break;
    case RegisterAnswer::kBadVersion:
      answer = "BadVersion";
      break;
  }
  return {operation.call, text, answer};
}

}  // namespace

Verdict CheckRegisters(const RegisterHistory& history, SearchBound bound) {
  Written written;
  for (const RegisterOperation& each : history.operations) {
    if (RegisterModel::Writes(each)) {
      written.Add(each.call, each.path, each.value);
    }
  }
  for (size_t i = 0; i < history.operations.size(); ++i) {
    const RegisterOperation& each = history.operations[i];
    if (RegisterModel::Writes(each) || !each.call.ok()) continue;
    if (each.answer != RegisterAnswer::kDone) continue;
    std::string why = written.WhyNot(each.path, each.value);
    if (why.empty()) continue;
    return Illegal(std::move(why), {static_cast<int>(i)},
                   {AsCulprit(RegisterModel::Describe(each))});
  }
  return KeyChecker<RegisterModel>(history.operations, bound).Check();
}

}  // namespace quorate::faults
