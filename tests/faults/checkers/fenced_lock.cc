#include "tests/faults/checkers/fenced_lock.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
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

std::vector<int> Sorted(int a, int b) {
  return {std::min(a, b), std::max(a, b)};
}

DescribedCall DescribeHold(const LockHold& hold) {
  return {hold.call, "acquire", "token " + ZxidText(hold.token)};
}

DescribedCall DescribeUse(const LockUse& use) {
  return {use.call, "command with token " + ZxidText(use.token),
          use.accepted ? "carried out" : "refused"};
}

Verdict CheckTokens(const std::string& lock, const std::vector<LockHold>& holds,
                    const std::vector<int>& indices) {
  std::vector<NumberedCall> calls;
  for (const int i : indices) {
    const LockHold& hold = holds[static_cast<size_t>(i)];
    calls.push_back({static_cast<int64_t>(hold.token), hold.call, i});
  }
  const std::optional<Inversion> found =
      FindInversion(std::move(calls), /*unique=*/true);
  if (!found) return {};
  const auto& [higher, lower] = *found;
  const std::string token = ZxidText(static_cast<uint64_t>(lower.number));
  return Illegal(
      lower.number == higher.number
          ? absl::StrCat(lock, ": token ", token, " was granted twice")
          : absl::StrCat(lock, ": token ", token,
                         " was granted after the newer ",
                         ZxidText(static_cast<uint64_t>(higher.number))),
      Sorted(higher.index, lower.index));
}

// Whoever holds it from the end of its call until `held` holds it alone.
Verdict CheckAlone(const std::string& lock, const std::vector<LockHold>& holds,
                   std::vector<int> indices) {
  const auto of = [&](int i) -> const LockHold& {
    return holds[static_cast<size_t>(i)];
  };
  for (const auto& [i, longest] :
       PairWithHighestBefore(holds, std::move(indices), &LockHold::held)) {
    const Call& call = of(i).call;
    if (of(longest).held <= call.returned) continue;
    return Illegal(absl::StrCat(lock, " was granted while it was held"),
                   Sorted(i, longest));
  }
  return {};
}

Verdict CheckUses(std::vector<LockUse> uses) {
  std::sort(uses.begin(), uses.end(), [](const LockUse& a, const LockUse& b) {
    return a.number < b.number;
  });
  std::map<std::string, LockUse> newest;
  for (const LockUse& use : uses) {
    LockUse& before = newest[use.lock];
    const uint64_t token = before.token;
    const std::string text = absl::StrCat(use.lock, ": command ", use.number,
                                          " with token ", ZxidText(use.token));
    if (use.accepted && use.token < token) {
      return Illegal(absl::StrCat(text, " was carried out after one with ",
                                  ZxidText(token)),
                     {}, {DescribeUse(before), AsCulprit(DescribeUse(use))});
    }
    if (!use.accepted && use.token >= token) {
      return Illegal(absl::StrCat(text, " was refused, and the newest was ",
                                  ZxidText(token)),
                     {}, {DescribeUse(use)});
    }
    if (use.token >= token) before = use;
  }
  return {};
}

// A token is the zxid at which its holder joined the queue.
Verdict CheckListings(const LockHistory& history) {
  for (const LockListing& listing : history.listings) {
    for (int i = 0; i < std::ssize(history.holds); ++i) {
      const LockHold& hold = history.holds[i];
      if (hold.token <= listing.zxid || !hold.call.Before(listing.call) ||
          hold.lock != listing.lock) {
        continue;
      }
      return Illegal(
          absl::StrCat(
              hold.lock,
              ": a listing of the queue is older than a grant before it"),
          {i},
          {DescribeHold(hold),
           {listing.call, "list the queue",
            "as of zxid " + ZxidText(listing.zxid)}});
    }
  }
  return {};
}

}  // namespace

Verdict CheckFencedLocks(const LockHistory& history) {
  std::map<std::string, std::vector<int>> locks;
  for (size_t i = 0; i < history.holds.size(); ++i) {
    const LockHold& hold = history.holds[i];
    if (hold.call.ok()) locks[hold.lock].push_back(static_cast<int>(i));
  }
  for (const auto& [lock, indices] : locks) {
    for (Verdict verdict : {CheckTokens(lock, history.holds, indices),
                            CheckAlone(lock, history.holds, indices)}) {
      if (!verdict.ok()) return WithCalls(verdict, history.holds, DescribeHold);
    }
  }
  Verdict verdict = CheckUses(history.uses);
  return verdict.ok() ? CheckListings(history) : verdict;
}

}  // namespace quorate::faults
