#include "tests/faults/checkers/sequential_names.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_set.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "absl/strings/strip.h"
#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/describe.h"
#include "tests/faults/checkers/real_time.h"
#include "tests/faults/checkers/verdict.h"

namespace quorate::faults {

namespace {

constexpr size_t kDigits = 10;

std::string ParentOf(const std::string& path) {
  return path.substr(0, path.rfind('/'));
}

std::optional<int64_t> NumberOf(const SequentialCreate& create) {
  absl::string_view digits = create.given;
  int64_t number = 0;
  if (!absl::ConsumePrefix(&digits, create.asked) || digits.size() != kDigits ||
      !absl::SimpleAtoi(digits, &number)) {
    return std::nullopt;
  }
  return number;
}

DescribedCall DescribeCreate(const SequentialCreate& create) {
  return {create.call, "create " + create.asked,
          create.given.empty()
              ? "an error"
              : create.given.substr(create.given.rfind('/') + 1)};
}

// What was given to those who were answered.
Verdict CheckGiven(const std::vector<SequentialCreate>& creates) {
  // A parent numbers all its sequential children together.
  std::map<std::string, std::vector<NumberedCall>> parents;
  for (size_t i = 0; i < creates.size(); ++i) {
    const SequentialCreate& create = creates[i];
    const int index = static_cast<int>(i);
    if (!create.call.ok()) continue;
    const std::optional<int64_t> number = NumberOf(create);
    if (!number) {
      return Illegal(
          absl::StrCat(create.asked, " was asked for, with ten digits; given: ",
                       create.given.empty() ? "no name" : create.given),
          {index});
    }
    parents[ParentOf(create.given)].push_back({*number, create.call, index});
  }
  for (auto& [parent, calls] : parents) {
    const std::optional<Inversion> found =
        FindInversion(std::move(calls), /*unique=*/true);
    if (!found) continue;
    const auto& [higher, lower] = *found;
    const std::string& name = creates[static_cast<size_t>(lower.index)].given;
    const std::string& other = creates[static_cast<size_t>(higher.index)].given;
    std::vector<int> both = {higher.index, lower.index};
    std::sort(both.begin(), both.end());
    // The counter can go back only if the earlier create was undone.
    const char* loss =
        higher.call.Before(lower.call) || lower.call.Before(higher.call)
            ? kLostWrite
            : "";
    if (lower.number == higher.number) {
      return Illegal(absl::StrCat(loss, "one number was given twice: ", name,
                                  " and ", other),
                     std::move(both));
    }
    return Illegal(absl::StrCat(loss, name, " was asked for after ", other,
                                " had been given"),
                   std::move(both));
  }
  return {};
}

class ListingChecker {
 public:
  explicit ListingChecker(const SequentialHistory& history)
      : history_(history) {
    for (size_t i = 0; i < history.creates.size(); ++i) {
      const SequentialCreate& create = history.creates[i];
      if (create.call.ok()) {
        given_.insert(create.given);
      } else if (create.call.outcome == Outcome::kUnknown) {
        open_[create.asked].push_back(static_cast<int>(i));
      }
    }
  }

  Verdict Check() {
    for (const SequentialListing& listing : history_.listings) {
      if (!listing.call.ok()) continue;
      for (Verdict verdict : {CheckMissing(listing), CheckSurplus(listing)}) {
        if (!verdict.ok()) return verdict;
      }
    }
    return {};
  }

 private:
  Verdict CheckMissing(const SequentialListing& listing) const {
    const absl::flat_hash_set<std::string> names(listing.names.begin(),
                                                 listing.names.end());
    for (size_t i = 0; i < history_.creates.size(); ++i) {
      const SequentialCreate& create = history_.creates[i];
      if (!create.call.ok() || !create.call.Before(listing.call)) continue;
      if (ParentOf(create.given) != listing.parent) continue;
      const std::string name = create.given.substr(listing.parent.size() + 1);
      if (names.contains(name)) continue;
      const auto has_it = [&](const SequentialListing& other) {
        return other.parent == listing.parent &&
               !other.call.Before(listing.call) &&
               std::ranges::count(other.names, name) > 0;
      };
      const bool is_kept = std::ranges::any_of(history_.listings, has_it);
      return Illegal(
          absl::StrCat(is_kept ? kStaleRead : kLostWrite, create.given,
                       " was created, and is missing in a listing"),
          {static_cast<int>(i)},
          {{listing.call, "list " + listing.parent, "lacks that name",
            /*is_culprit=*/is_kept}});
    }
    return {};
  }

  // Names that were given to nobody belong to creates that were never answered,
  // one each.
  Verdict CheckSurplus(const SequentialListing& listing) {
    for (const std::string& name : listing.names) {
      const std::string path = absl::StrCat(listing.parent, "/", name);
      if (given_.contains(path) || path.size() < kDigits) continue;
      const std::string asked = path.substr(0, path.size() - kDigits);
      std::set<std::string>& unclaimed = unclaimed_[asked];
      unclaimed.insert(path);
      const std::vector<int>& open = open_[asked];
      if (unclaimed.size() <= open.size()) continue;
      return Illegal(
          absl::StrCat(path, " is in a listing and was given to nobody; ",
                       open.size(), " creates of ", asked,
                       " were never answered, and ", unclaimed.size(),
                       " such znodes were seen"),
          open,
          {AsCulprit(
              {listing.call, "list " + listing.parent, "includes " + name})});
    }
    return {};
  }

  const SequentialHistory& history_;
  absl::flat_hash_set<std::string> given_;
  // By the path as asked for: creates without answer, and names seen that were
  // given to nobody.
  std::map<std::string, std::vector<int>> open_;
  std::map<std::string, std::set<std::string>> unclaimed_;
};

}  // namespace

Verdict CheckSequentialNames(const SequentialHistory& history) {
  Verdict verdict = CheckGiven(history.creates);
  if (verdict.ok()) verdict = ListingChecker(history).Check();
  return WithCalls(verdict, history.creates, DescribeCreate);
}

}  // namespace quorate::faults
