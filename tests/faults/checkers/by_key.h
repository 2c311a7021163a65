// By key: judges each key's operations by a search, and names the shortest part
// of the first that fails.
//
// The answers in that part cannot all be right, so each is a suspect. One is
// the culprit only if its answer is impossible whatever the other calls were
// told, given no more than the changes that were acknowledged and kept.
//
// `Model` is a SearchModel of one key, for some kind of `Operation` that has a
// `call`:
//   using Operation = ...;
//   Model(const std::vector<KeyPart<Operation>>& parts, Start start);
//   int EffectOf(int part) const;                  // SearchOperation::effect
//   static const std::string& KeyOf(const Operation&);
//   static std::string SubjectOf(const Operation&);  // the key, for people
//   static bool Writes(const Operation&);
//   static bool HasChanged(const Operation&);  // an acknowledged change
//   static bool Shows(const Operation& read, const Operation& write);
//   static DescribedCall Describe(const Operation&);
// If its writes are answered with a `version` (-1: none), it also says whether
// the answer to `write` fits only if one of `others` was undone:
//   static bool ShowsLoss(const Operation& write,
//                         const std::vector<const Operation*>& others);

#ifndef QUORATE_TESTS_FAULTS_CHECKERS_BY_KEY_H_
#define QUORATE_TESTS_FAULTS_CHECKERS_BY_KEY_H_

#include <algorithm>
#include <cstddef>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/describe.h"
#include "tests/faults/checkers/linearizable.h"
#include "tests/faults/checkers/search_bound.h"
#include "tests/faults/checkers/shorten.h"
#include "tests/faults/checkers/verdict.h"

namespace quorate::faults {

// What a model's first state is: that of a key which nobody has touched, or any
// that there can be.
enum class Start { kUntouched, kAnywhere };

template <typename Operation>
struct KeyPart {
  const Operation* operation = nullptr;
  bool known = false;  // its outcome and answer count
};

template <typename Model>
class KeyChecker {
 public:
  using Operation = typename Model::Operation;

  KeyChecker(const std::vector<Operation>& operations, SearchBound bound)
      : operations_(operations), bound_(bound) {}

  Verdict Check() const {
    std::map<std::string, std::vector<int>> keys;
    for (size_t i = 0; i < operations_.size(); ++i) {
      const Operation& operation = operations_[i];
      const Outcome outcome = operation.call.outcome;
      // A failed write has no effect, and a read without answer tells nothing.
      if (outcome == Outcome::kFailed) continue;
      if (outcome == Outcome::kUnknown && !Model::Writes(operation)) continue;
      keys[Model::KeyOf(operation)].push_back(static_cast<int>(i));
    }
    Verdict verdict;
    int first = -1;  // the earliest answer that has no explanation
    for (const auto& [key, all] : keys) {
      const SearchResult result = Search({.all = all, .known = all}, bound_);
      if (result.answer == Answer::kIllegal) {
        const int blocked = all[static_cast<size_t>(result.blocked)];
        if (first < 0 || Of(blocked).call.returned < Of(first).call.returned) {
          first = blocked;
        }
      }
      if (result.answer == Answer::kUnknown && verdict.ok()) {
        verdict =
            Undecided(absl::StrCat(key, ": no order of its ", all.size(),
                                   " operations was found or ruled out within ",
                                   bound_.situations, " situations"));
      }
    }
    if (first < 0) return verdict;
    return Explain(keys.at(Model::KeyOf(Of(first))), first);
  }

 private:
  // To find a short part is worth this much: so many tries, fewer with a long
  // history.
  static constexpr size_t kTries = 2'000;
  static constexpr size_t kShort = 1'000;
  static constexpr SearchBound kTryBound = {.situations = 20'000};
  static constexpr bool kHasVersions = requires { Model::ShowsLoss; };
  // The name of an anomaly is worth this much.
  static constexpr SearchBound kNameBound = {.situations = 200'000};
  // Of more answers than this, the last ones are tried first.
  static constexpr size_t kFew = 16;

  // Operations of a key, ascending: only the answers to those in `known` count;
  // the others' writes may have taken effect or not.
  struct Scope {
    Start start = Start::kUntouched;
    std::vector<int> all = {};
    std::vector<int> known = {};
    int backdated = -1;  // this one may take effect before it was called
    bool trusts_versions = true;  // in the answers to changes
  };

  const Operation& Of(int index) const {
    return operations_[static_cast<size_t>(index)];
  }

  SearchResult Search(const Scope& scope, SearchBound bound) const {
    const auto& [start, all, known, backdated, trusts_versions] = scope;
    std::deque<Operation> without_versions;
    std::vector<KeyPart<Operation>> parts;
    std::vector<size_t> places;  // in `all`
    for (size_t i = 0; i < all.size(); ++i) {
      const Operation& operation = Of(all[i]);
      const bool is_known =
          operation.call.ok() &&
          std::binary_search(known.begin(), known.end(), all[i]);
      if (!is_known && !Model::Writes(operation)) continue;
      parts.push_back({&operation, is_known});
      places.push_back(i);
      if constexpr (kHasVersions) {
        if (trusts_versions || !Model::HasChanged(operation)) continue;
        without_versions.emplace_back(operation).version = -1;
        parts.back().operation = &without_versions.back();
      }
    }
    Model model(parts, start);
    std::vector<SearchOperation> search;
    search.reserve(parts.size());
    for (size_t i = 0; i < parts.size(); ++i) {
      const Call& call = parts[i].operation->call;
      search.push_back(
          {.called = all[places[i]] == backdated ? 0 : call.called,
           .returned = parts[i].known ? call.returned : kNever,
           .known = parts[i].known,
           .effect = parts[i].known ? 0 : model.EffectOf(static_cast<int>(i))});
    }
    SearchResult result = SearchOrder(search, model, bound);
    if (result.blocked >= 0) {
      result.blocked =
          static_cast<int>(places[static_cast<size_t>(result.blocked)]);
    }
    return result;
  }

  // What fails because of the answer to `blocked`: later calls have no part in
  // it, but their writes may explain answers that came later still.
  Scope Narrow(const std::vector<int>& all, int blocked) const {
    Scope scope;
    Micros latest = 0;
    for (const int i : all) {
      const Call& call = Of(i).call;
      if (!call.ok() || call.called > Of(blocked).call.returned) continue;
      scope.known.push_back(i);
      latest = std::max(latest, call.returned);
    }
    for (const int i : all) {
      if (Of(i).call.called <= latest) scope.all.push_back(i);
    }
    return scope;
  }

  // The part of `scope` that was called last, `count` answers long. What had
  // returned before it leads to some state, whichever.
  Scope LastOf(const Scope& scope, size_t count) const {
    std::vector<Micros> calls;
    for (const int i : scope.known) calls.push_back(Of(i).call.called);
    const auto first = calls.end() - static_cast<std::ptrdiff_t>(count);
    std::nth_element(calls.begin(), first, calls.end());
    Scope last = {.start = Start::kAnywhere,
                  .trusts_versions = scope.trusts_versions};
    for (const int i : scope.known) {
      if (Of(i).call.called >= *first) last.known.push_back(i);
    }
    for (const int i : scope.all) {
      const Call& call = Of(i).call;
      if (!call.ok() || call.returned >= *first) last.all.push_back(i);
    }
    return last;
  }

  // The writes that a person needs to understand `shortest`: those whose values
  // it reads, and the last one before each of its calls.
  std::vector<DescribedCall> WritesBehind(
      const std::vector<int>& all, const std::vector<int>& shortest) const {
    std::set<int> writes;
    for (const int index : shortest) {
      const Operation& shown = Of(index);
      int last = -1;
      for (const int i : all) {
        if (!Model::Writes(shown) && Model::Writes(Of(i)) &&
            Model::Shows(shown, Of(i))) {
          writes.insert(i);
        }
        if (Model::HasChanged(Of(i)) && Of(i).call.Before(shown.call) &&
            (last < 0 || Of(last).call.called < Of(i).call.called)) {
          last = i;
        }
      }
      if (last >= 0) writes.insert(last);
    }
    for (const int i : shortest) writes.erase(i);
    std::vector<DescribedCall> calls;
    for (const int i : writes) calls.push_back(Model::Describe(Of(i)));
    return calls;
  }

  // Whether the read would have been right before some changes that had already
  // been acknowledged when it began.
  bool IsOutdated(const std::vector<int>& all, int read) const {
    Scope scope = Narrow(all, read);
    std::erase_if(scope.all, [&](int i) {
      return i != read && Of(i).call.ok() && !Model::HasChanged(Of(i));
    });
    std::erase_if(scope.known, [&](int i) {
      return i != read && !Of(i).call.Before(Of(read).call);
    });
    if (Search(scope, kNameBound).answer != Answer::kIllegal) return false;
    scope.backdated = read;
    return Search(scope, kNameBound).answer == Answer::kOk;
  }

  // Searches the writes and the last read. If they agree, nothing was lost.
  // The answer to `doubted` does not count, unless it is that read.
  Answer SearchWrites(const std::vector<int>& all, int doubted) const {
    int last_read = -1;
    for (const int i : all) {
      if (Model::Writes(Of(i))) continue;
      if (last_read < 0 || Of(i).call.called > Of(last_read).call.called) {
        last_read = i;
      }
    }
    Scope scope = {.all = all, .known = all};
    std::erase_if(scope.known, [&](int i) {
      return i != last_read && (i == doubted || !Model::Writes(Of(i)));
    });
    return Search(scope, kNameBound).answer;
  }

  enum class Anomaly { kUnnamed, kStale, kLoss };

  Anomaly Diagnose(const std::vector<int>& all, int call) const {
    if constexpr (kHasVersions) {
      std::vector<const Operation*> others;
      for (const int i : all) {
        if (i != call) others.push_back(&Of(i));
      }
      if (Model::ShowsLoss(Of(call), others)) return Anomaly::kLoss;
    }
    if (Model::Writes(Of(call)) || !IsOutdated(all, call)) {
      return Anomaly::kUnnamed;
    }
    return SearchWrites(all, call) == Answer::kIllegal ? Anomaly::kLoss
                                                       : Anomaly::kStale;
  }

  // The fewest of the last calls of `scope` that fail, if they are not all.
  std::optional<Scope> FailingEndOf(const Scope& scope) const {
    for (size_t count = 2; count < scope.known.size(); count *= 2) {
      Scope last = LastOf(scope, count);
      if (Search(last, kTryBound).answer == Answer::kIllegal) return last;
    }
    return std::nullopt;
  }

  // A few of the answers in `scope` that fail together.
  std::vector<int> ShortestOf(Scope scope) const {
    if (scope.known.size() > kFew) scope = FailingEndOf(scope).value_or(scope);
    const size_t tries = kTries / (1 + scope.all.size() / kShort);
    return Shorten(
        scope.known,
        [&](const std::vector<int>& rest) {
          return Search({scope.start, scope.all, rest}, kTryBound).answer ==
                 Answer::kIllegal;
        },
        static_cast<int>(tries));
  }

  // Whether the answer to `call` contradicts the mere fact that the
  // acknowledged changes of `scope` took effect, and none of them was lost.
  bool ContradictsChanges(const std::vector<int>& all, Scope scope,
                          int call) const {
    if (Model::HasChanged(Of(call))) return false;
    scope.trusts_versions = false;
    std::erase_if(scope.known, [&](int i) {
      return i != call && !Model::HasChanged(Of(i));
    });
    return (FailingEndOf(scope).has_value() ||
            Search(scope, kTryBound).answer == Answer::kIllegal) &&
           SearchWrites(all, call) == Answer::kOk;
  }

  struct Conflict {
    std::vector<int> calls = {};  // ascending
    int culprit = -1;             // one of them, or none
  };

  Conflict ConflictAt(const std::vector<int>& all, int blocked) const {
    Scope scope = Narrow(all, blocked);
    const std::vector<int> shortest = ShortestOf(scope);
    if (shortest.size() == 1) return {shortest, shortest.front()};
    for (const int call : shortest) {
      if (!ContradictsChanges(all, scope, call)) continue;
      // Other reads are no part of the proof.
      std::erase_if(scope.known,
                    [&](int i) { return i != call && !Model::Writes(Of(i)); });
      return {ShortestOf(scope), call};
    }
    return {shortest};
  }

  // The beginning of the sentence; "" if the calls do not show what happened.
  std::string AnomalyText(const std::vector<int>& all,
                          const Conflict& conflict) const {
    for (const int call : conflict.calls) {
      if (conflict.culprit >= 0 && call != conflict.culprit) continue;
      const Anomaly anomaly = Diagnose(all, call);
      if (anomaly == Anomaly::kLoss) return kLostWrite;
      if (anomaly != Anomaly::kStale || call != conflict.culprit) continue;
      // Without versions, later writes hide a loss.
      return kHasVersions ? kStaleRead : "a stale read, or a lost write: ";
    }
    return "";
  }

  Verdict Explain(const std::vector<int>& all, int blocked) const {
    const Conflict conflict = ConflictAt(all, blocked);
    std::vector<DescribedCall> calls = WritesBehind(all, conflict.calls);
    for (const int i : conflict.calls) {
      calls.push_back(Model::Describe(Of(i)));
      calls.back().is_culprit = i == conflict.culprit;
      calls.back().is_suspect = conflict.culprit < 0;
    }
    return Illegal(
        absl::StrCat(AnomalyText(all, conflict), Model::SubjectOf(Of(blocked)),
                     " is not linearizable; no order of its calls explains "
                     "their answers"),
        conflict.calls, std::move(calls));
  }

  const std::vector<Operation>& operations_;
  const SearchBound bound_;
};

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_CHECKERS_BY_KEY_H_
