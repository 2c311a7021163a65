#include "tests/faults/checkers/ephemerals.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/verdict.h"

namespace quorate::faults {

namespace {

// If no look is answered for longer, the ensemble may have had no leader.
// Sessions do not expire then, and a new leader restarts their timeouts.
constexpr Micros kLongestPause = 700'000;

std::vector<Unrest> PausesOfService(const EphemeralHistory& history) {
  std::vector<Micros> answers;
  for (const EphemeralOperation& operation : history.operations) {
    if (operation.action == EphemeralAction::kLook && operation.call.ok()) {
      answers.push_back(operation.call.returned);
    }
  }
  std::ranges::sort(answers);
  std::vector<Unrest> pauses;
  Micros last = 0;
  for (const Micros answer : answers) {
    if (answer - last > kLongestPause) pauses.push_back({last, answer});
    last = answer;
  }
  return pauses;
}

DescribedCall DescribeEphemeral(const EphemeralOperation& operation) {
  if (operation.action == EphemeralAction::kLook) {
    return {operation.call, "read " + operation.path,
            operation.session == 0
                ? "NoNode"
                : absl::StrCat("owned by session ", operation.session)};
  }
  const bool creates = operation.action == EphemeralAction::kCreate;
  return {operation.call, (creates ? "create " : "delete ") + operation.path,
          "OK"};
}

class EphemeralChecker {
 public:
  EphemeralChecker(const EphemeralHistory& history, Micros bound)
      : history_(history), bound_(bound) {
    for (size_t i = 0; i < history.operations.size(); ++i) {
      const EphemeralOperation& operation = history.operations[i];
      if (operation.call.outcome == Outcome::kFailed) continue;
      Path& path = paths_[operation.path];
      switch (operation.action) {
        case EphemeralAction::kCreate:
          path.creates.push_back(static_cast<int>(i));
          break;
        case EphemeralAction::kDelete:
          path.deletes.push_back(static_cast<int>(i));
          break;
        case EphemeralAction::kLook:
          if (operation.call.ok()) path.looks.push_back(static_cast<int>(i));
          break;
      }
    }
    for (const EphemeralSession& session : history.sessions) {
      sessions_.emplace(session.id, &session);
    }
    for (const Unrest& unrest : history.unrest) {
      ends_.emplace_back(unrest.from, unrest.to);
    }
    for (const Unrest& pause : PausesOfService(history)) {
      ends_.emplace_back(pause.from, pause.to);
    }
    std::sort(ends_.begin(), ends_.end());
    for (size_t i = 1; i < ends_.size(); ++i) {
      ends_[i].second = std::max(ends_[i].second, ends_[i - 1].second);
    }
  }

  Verdict Check() {
    Verdict late;
    for (auto& [name, path] : paths_) {
      std::sort(path.looks.begin(), path.looks.end(), [&](int a, int b) {
        return Of(a).call.called < Of(b).call.called;
      });
      for (const int look : path.looks) {
        for (Verdict verdict :
             {CheckThere(path, look), CheckGone(path, look)}) {
          if (verdict.ok()) continue;
          if (verdict.basis == Basis::kData) return verdict;
          if (late.ok()) late = verdict;
        }
      }
      Verdict verdict = CheckReturned(path);
      if (!verdict.ok()) return verdict;
    }
    return late;
  }

 private:
  struct Path {
    std::vector<int> creates = {};
    std::vector<int> deletes = {};
    std::vector<int> looks = {};
  };

  const EphemeralOperation& Of(int index) const {
    return history_.operations[static_cast<size_t>(index)];
  }

  // The look shows an ephemeral: may it be there?
  Verdict CheckThere(const Path& path, int index) const {
    const EphemeralOperation& look = Of(index);
    if (look.session == 0) return {};
    const std::string text = absl::StrCat(
        look.path, " exists and belongs to session ", look.session, ", ");
    const auto create =
        std::find_if(path.creates.begin(), path.creates.end(), [&](int i) {
          return Of(i).session == look.session &&
                 Of(i).call.called <= look.call.returned;
        });
    if (create == path.creates.end()) {
      return Illegal(absl::StrCat(text, "which has not created it"), {index});
    }
    const auto found = sessions_.find(look.session);
    if (found == sessions_.end()) return {};
    const EphemeralSession& session = *found->second;
    const int owner = Of(*create).call.client;
    if (look.call.called > session.closed) {
      return WithCulprit(
          index, Illegal(absl::StrCat(text, "which was closed before"), {index},
                         {{Call::At(owner, session.closed), "close the session",
                           "OK"}}));
    }
    if (session.silent == kNever) return {};
    const Micros since = CalmSince(session.silent, look.call.called);
    if (since == kNever ||
        look.call.called - since <= session.timeout + bound_) {
      return {};
    }
    return WithCulprit(
        index,
        TooLate(
            absl::StrCat(text, "which has been silent for ",
                         (look.call.called - session.silent) / 1000,
                         " ms, in calm for ", (look.call.called - since) / 1000,
                         " ms; its timeout is ", session.timeout / 1000, " ms"),
            {index},
            {{Call::At(owner, session.silent), "exit", "the client is gone"}}));
  }

  // From when on nothing has kept the ensemble from ending a session that was
  // silent since `silent`. kNever: something does `now`.
  Micros CalmSince(Micros silent, Micros now) const {
    auto next = std::upper_bound(ends_.begin(), ends_.end(),
                                 std::pair<Micros, Micros>(now, kNever));
    if (next == ends_.begin()) return silent;
    const Micros end = std::prev(next)->second;
    return end >= now ? kNever : std::max(silent, end);
  }

  // The look does not show what somebody has created: may it be gone?
  Verdict CheckGone(const Path& path, int index) const {
    const EphemeralOperation& look = Of(index);
    for (const int i : path.creates) {
      const EphemeralOperation& create = Of(i);
      if (create.session == look.session) continue;
      if (!create.call.Before(look.call)) continue;
      const auto found = sessions_.find(create.session);
      if (found == sessions_.end() ||
          found->second->alive <= look.call.returned) {
        continue;
      }
      const bool deleted =
          std::any_of(path.deletes.begin(), path.deletes.end(), [&](int j) {
            return Of(j).call.called <= look.call.returned &&
                   !Of(j).call.Before(create.call);
          });
      if (deleted) continue;
      std::vector<int> both = {i, index};
      std::sort(both.begin(), both.end());
      return Illegal(
          absl::StrCat(look.path, " was created and is gone, though session ",
                       create.session, " was open later"),
          std::move(both));
    }
    return {};
  }

  // What was created once and was seen to go does not come back.
  Verdict CheckReturned(const Path& path) const {
    struct Life {
      int creates = 0;
      int shown = -1;  // the look that was the first to end
      int gone = -1;   // likewise, of those that began after that
    };
    std::map<int64_t, Life> lives;
    for (const int i : path.creates) ++lives[Of(i).session].creates;
    const auto take_first = [&](int& first, int look) {
      if (first < 0 || Of(look).call.returned < Of(first).call.returned) {
        first = look;
      }
    };
    for (const int look : path.looks) {
      for (auto& [session, life] : lives) {
        if (life.creates != 1) continue;
        if (Of(look).session != session) {
          const bool after =
              life.shown >= 0 && Of(life.shown).call.Before(Of(look).call);
          if (after) take_first(life.gone, look);
          continue;
        }
        take_first(life.shown, look);
        if (life.gone < 0 || !Of(life.gone).call.Before(Of(look).call)) {
          continue;
        }
        std::vector<int> all = {life.shown, life.gone, look};
        std::sort(all.begin(), all.end());
        return Illegal(
            absl::StrCat(
                Of(look).path, " of session ", session,
                " was gone and is there again, though it was created once"),
            std::move(all));
      }
    }
    return {};
  }

  const EphemeralHistory& history_;
  const Micros bound_;
  std::map<std::string, Path> paths_;
  std::map<int64_t, const EphemeralSession*> sessions_;
  // Unrest by its beginning; with the latest end until then.
  std::vector<std::pair<Micros, Micros>> ends_;
};

}  // namespace

Verdict CheckEphemerals(const EphemeralHistory& history, Micros bound) {
  return WithCalls(EphemeralChecker(history, bound).Check(), history.operations,
                   DescribeEphemeral);
}

}  // namespace quorate::faults
