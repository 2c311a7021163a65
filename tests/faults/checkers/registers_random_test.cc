// The search against a second opinion, and at full size.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "coord/base/seeded_random.h"
#include "gtest/gtest.h"
#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/describe.h"
#include "tests/faults/checkers/registers.h"
#include "tests/faults/checkers/verdict.h"
#include "tests/support/test_seed.h"

namespace quorate::faults {
namespace {

// A znode, written once more and as simply as can be.
struct PlainZnode {
  std::optional<std::pair<std::string, int32_t>> now;  // value, version

  // Answers `operation` in place of what it says was answered.
  void Answer(RegisterOperation& operation) {
    const int32_t expected = operation.expected_version;
    operation.version = -1;
    operation.answer = RegisterAnswer::kDone;
    if (operation.action == RegisterAction::kCreate) {
      if (now) {
        operation.answer = RegisterAnswer::kNodeExists;
        return;
      }
      now = {operation.value, 0};
    } else if (!now) {
      operation.answer = RegisterAnswer::kNoNode;
      return;
    } else if (operation.action == RegisterAction::kRead) {
      operation.value = now->first;
    } else if (expected != -1 && expected != now->second) {
      operation.answer = RegisterAnswer::kBadVersion;
      return;
    } else if (operation.action == RegisterAction::kSet) {
      now = {operation.value, now->second + 1};
    } else {
      now.reset();
      return;
    }
    operation.version = now->second;
  }
};

// True: `told` is what `znode` would have answered.
bool IsTrue(const RegisterOperation& told, const RegisterOperation& znode) {
  if (told.answer != znode.answer) return false;
  if (told.answer != RegisterAnswer::kDone) return true;
  return told.value == znode.value &&
         (told.version == -1 || told.version == znode.version ||
          told.action == RegisterAction::kDelete);
}

// Tries every order in which no operation comes before one that had returned
// when it was called; those of unknown outcome may be missing.
bool HasOrder(const std::vector<RegisterOperation>& left, PlainZnode znode) {
  const bool done = std::none_of(left.begin(), left.end(),
                                 [](const auto& o) { return o.call.ok(); });
  if (done) return true;
  for (size_t i = 0; i < left.size(); ++i) {
    const RegisterOperation& next = left[i];
    if (next.call.outcome == Outcome::kFailed) continue;
    const bool too_early =
        std::any_of(left.begin(), left.end(), [&](const auto& other) {
          return other.call.ok() && other.call.Before(next.call);
        });
    if (too_early) continue;
    RegisterOperation answered = next;
    PlainZnode after = znode;
    after.Answer(answered);
    if (next.call.ok() && !IsTrue(next, answered)) continue;
    std::vector<RegisterOperation> rest = left;
    rest.erase(rest.begin() + static_cast<std::ptrdiff_t>(i));
    if (HasOrder(rest, after)) return true;
  }
  return false;
}

struct Shape {
  int clients = 3;
  int operations = 7;
  int keys = 1;
  uint64_t unknown_per_million = 150'000;
  uint64_t values = 1'000'000'000;
  uint64_t deletes_per_million = 150'000;
};

// What clients of real znodes are told: each operation has its moment between
// call and return, or, if nobody hears of it, at any time or never.
class Simulation {
 public:
  Simulation(SeededRandom& random, const Shape& shape)
      : random_(random), shape_(shape) {}

  RegisterHistory Run() {
    std::vector<std::pair<Micros, size_t>> moments;
    RegisterHistory history;
    std::vector<Micros> free(static_cast<size_t>(shape_.clients));
    for (int i = 0; i < shape_.operations; ++i) {
      const size_t client = random_.Below(free.size());
      RegisterOperation operation = Draw();
      Call& call = operation.call;
      call.client = static_cast<int>(client);
      call.called = free[client] + random_.Between(1, 10);
      call.returned = call.called + random_.Between(0, 20);
      free[client] = call.returned;
      Micros moment = random_.Between(call.called, call.returned);
      call.outcome = Outcome::kOk;
      if (random_.Chance(shape_.unknown_per_million)) {
        call.outcome = Outcome::kUnknown;
        moment = call.called + random_.Between(0, 100);
      }
      const bool happens = call.ok() || random_.Chance(500'000);
      if (happens) moments.emplace_back(moment, history.operations.size());
      history.operations.push_back(operation);
    }
    std::stable_sort(moments.begin(), moments.end());
    std::map<std::string, PlainZnode> znodes;
    for (const auto& [moment, i] : moments) {
      znodes[history.operations[i].path].Answer(history.operations[i]);
    }
    return history;
  }

 private:
  RegisterOperation Draw() {
    RegisterOperation operation;
    operation.path =
        "/" + std::to_string(random_.Below(static_cast<uint64_t>(shape_.keys)));
    operation.value = std::to_string(random_.Below(shape_.values));
    if (random_.Chance(shape_.deletes_per_million)) {
      operation.action = RegisterAction::kDelete;
    } else {
      operation.action = static_cast<RegisterAction>(random_.Below(3));
    }
    if (operation.action != RegisterAction::kRead &&
        operation.action != RegisterAction::kCreate &&
        random_.Chance(500'000)) {
      operation.expected_version = static_cast<int32_t>(random_.Below(3));
    }
    return operation;
  }

  SeededRandom& random_;
  const Shape shape_;
};

// Changes what one operation was told.
void Lie(SeededRandom& random, RegisterHistory& history) {
  RegisterOperation& operation =
      history.operations[random.Below(history.operations.size())];
  switch (random.Below(4)) {
    case 0:
      operation.value = std::to_string(random.Below(3));
      break;
    case 1:
      operation.version = static_cast<int32_t>(random.Below(3));
      break;
    case 2:
      operation.answer = static_cast<RegisterAnswer>(random.Below(4));
      break;
    default:
      operation.call.called += 15;
      operation.call.returned += 15;
      break;
  }
}

TEST(RegistersRandomTest, AgreesWithTryingEveryOrder) {
  SeededRandom random(TestSeed());
  int legal = 0;
  int illegal = 0;
  for (int round = 0; round < 5'000; ++round) {
    RegisterHistory history =
        Simulation(random, {.operations = 1 + static_cast<int>(random.Below(7)),
                            .values = 3})
            .Run();
    if (random.Chance(600'000)) Lie(random, history);
    const bool expected = HasOrder(history.operations, {});
    const Verdict verdict = CheckRegisters(history);
    ASSERT_EQ(verdict.answer, expected ? Answer::kOk : Answer::kIllegal)
        << "round " << round << ": " << verdict.why;
    ++(expected ? legal : illegal);
    if (expected) continue;
    // What it names fails by itself, and nothing of it can be spared: the
    // writes around it may have happened or not.
    for (size_t spared = 0; spared <= verdict.operations.size(); ++spared) {
      RegisterHistory part = history;
      for (size_t i = 0; i < part.operations.size(); ++i) {
        const auto found =
            std::find(verdict.operations.begin(), verdict.operations.end(),
                      static_cast<int>(i));
        const bool kept = found != verdict.operations.end() &&
                          found - verdict.operations.begin() !=
                              static_cast<std::ptrdiff_t>(spared);
        if (!kept && part.operations[i].call.ok()) {
          part.operations[i].call.outcome = Outcome::kUnknown;
        }
      }
      ASSERT_EQ(HasOrder(part.operations, {}),
                spared < verdict.operations.size())
          << "round " << round << ": " << verdict.why;
    }
  }
  EXPECT_GT(legal, 500);
  EXPECT_GT(illegal, 500);
}

// Gives one answered call a wrong answer, and returns its place; -1 if the call
// that it drew is of no use. It never acknowledges a write that had no effect:
// no client could tell that from a stale read after it.
int PlantWrongAnswer(SeededRandom& random, RegisterHistory& history) {
  std::vector<RegisterOperation>& all = history.operations;
  const size_t place = random.Below(all.size());
  RegisterOperation& wrong = all[place];
  // Mostly one of the calls shortly before or after it.
  const RegisterOperation other =
      all[(place + all.size() + random.Below(12) - 8) % all.size()];
  if (!wrong.call.ok()) return -1;
  if (wrong.action == RegisterAction::kRead && other.version >= 0) {
    wrong.answer = RegisterAnswer::kDone;
    wrong.value = other.value;
    wrong.version = other.version;
  } else if (wrong.version >= 0 && random.Chance(500'000)) {
    wrong.version = static_cast<int32_t>(random.Below(5));
  } else {
    wrong.answer = static_cast<RegisterAnswer>(1 + random.Below(3));
    wrong.version = -1;
  }
  return static_cast<int>(place);
}

TEST(RegistersRandomTest, BlamesThePlantedCallOrAGroupThatHoldsIt) {
  SeededRandom random(TestSeed());
  int blamed = 0;
  int groups = 0;
  for (int round = 0; round < 4'000; ++round) {
    RegisterHistory history =
        Simulation(random,
                   {.clients = 2 + static_cast<int>(random.Below(4)),
                    .operations = 8 + static_cast<int>(random.Below(40)),
                    .unknown_per_million = 50'000,
                    .deletes_per_million = 50'000})
            .Run();
    const int planted = PlantWrongAnswer(random, history);
    const Verdict verdict = CheckRegisters(history);
    if (verdict.ok()) continue;
    const Call& wrong = history.operations.at(planted).call;
    const auto planted_call =
        std::ranges::find(verdict.calls, wrong, &DescribedCall::call);
    const auto culprits =
        std::ranges::count(verdict.calls, true, &DescribedCall::is_culprit);
    SCOPED_TRACE(testing::Message()
                 << "round " << round << ": " << OneLine(verdict));
    ASSERT_EQ(culprits,
              planted_call != verdict.calls.end() && planted_call->is_culprit
                  ? 1
                  : 0);
    ASSERT_NE(planted_call, verdict.calls.end());
    ASSERT_TRUE(planted_call->is_culprit || planted_call->is_suspect);
    ++(planted_call->is_culprit ? blamed : groups);
  }
  EXPECT_GT(blamed, 400);
  EXPECT_GT(groups, 150);
}

// As long as a run gives: it has to end within the time of a test.
TEST(RegistersRandomTest, JudgesAHundredThousandOperations) {
  SeededRandom random(TestSeed());
  for (const auto& [operations, keys] :
       {std::pair(10'000, 1), std::pair(100'000, 100)}) {
    RegisterHistory history = Simulation(random, {.clients = 16,
                                                  .operations = operations,
                                                  .keys = keys,
                                                  .unknown_per_million = 10'000,
                                                  .deletes_per_million = 1'000})
                                  .Run();
    const Verdict verdict = CheckRegisters(history);
    EXPECT_TRUE(verdict.ok()) << keys << " keys: " << verdict.why;
    // One stale read among them.
    for (size_t i = history.operations.size() / 2;; ++i) {
      RegisterOperation& operation = history.operations[i];
      if (operation.call.ok() && operation.version > 1 &&
          operation.action == RegisterAction::kRead) {
        operation.version -= 2;
        break;
      }
    }
    const Verdict stale = CheckRegisters(history);
    EXPECT_EQ(stale.answer, Answer::kIllegal) << keys << " keys: " << stale.why;
    EXPECT_LE(stale.operations.size(), 4u) << stale.why;
  }
}

}  // namespace
}  // namespace quorate::faults
