#include "tools/drill/schedule.h"

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/string_view.h"
#include "coord/base/seeded_random.h"
#include "tools/drill/claims.h"

namespace quorate::tools {
namespace {

constexpr int kJitterMs = 200;
constexpr int kSlowJitterMs = 500;

void Shuffle(std::vector<uint64_t>& ids, SeededRandom& random) {
  for (size_t i = ids.size(); i > 1; --i) {
    std::swap(ids[i - 1], ids[random.Below(i)]);
  }
}

// Each schedule has chances of its own, so that it runs alone as it runs among
// all. FNV-1a.
uint64_t Mix(uint64_t seed, absl::string_view name) {
  uint64_t hash = 0xcbf29ce484222325 ^ seed;
  for (const char c : name) {
    hash = (hash ^ static_cast<unsigned char>(c)) * 0x100000001b3;
  }
  return hash;
}

}  // namespace

const char* NameOf(Mode mode) {
  switch (mode) {
    case Mode::kLists:
      return "lists";
    case Mode::kZooKeeper:
      return "zookeeper";
    case Mode::kRules:
      return "rules";
  }
  return "";
}

const std::vector<Claim>& Schedule::ClaimsOf(Mode mode) const {
  return mode == Mode::kLists       ? lists
         : mode == Mode::kZooKeeper ? zookeeper
                                    : rules;
}

Schedule Quick() {
  return {
      .name = "quick",
      .story = "four empty members that list all seven start at once",
      .steps = {StartNewcomers{}, Watch{}},
      .lists = {Claim::kTwoLeaders, Claim::kSecondIsEmpty, Claim::kParted},
      .zookeeper = {Claim::kTwoLeaders, Claim::kSecondIsEmpty, Claim::kParted},
      .rules = {Claim::kNoSecondLeader, Claim::kNewcomersWait,
                Claim::kPromotionsRefused, Claim::kWritesGoOn,
                Claim::kNothingLost, Claim::kGrown}};
}

Plan PlanOf(const Schedule& schedule, uint64_t seed) {
  SeededRandom random(Mix(seed, schedule.name));
  Plan plan;
  plan.base_writes = static_cast<int>(random.Between(3, 8));
  plan.old = {1, 2, 3};
  Shuffle(plan.old, random);
  plan.follower = random.Below(kOldMembers - 1);
  for (const Step& step : schedule.steps) {
    const auto* start = std::get_if<StartNewcomers>(&step);
    if (start == nullptr) continue;
    for (uint64_t id = start->first; id <= start->last; ++id) {
      plan.newcomers.push_back(id);
    }
    Shuffle(plan.newcomers, random);
    const int jitter = start->gap_ms > 0 ? kSlowJitterMs : kJitterMs;
    for (size_t i = 0; i < plan.newcomers.size(); ++i) {
      plan.gaps_ms.push_back((i == 0 ? 0 : start->gap_ms) +
                             static_cast<int>(random.Between(0, jitter)));
    }
  }
  return plan;
}

std::string Describe(const Plan& plan) {
  return absl::StrCat(
      "new members ", absl::StrJoin(plan.newcomers, " "), " after ",
      absl::StrJoin(plan.gaps_ms, " "), " ms; old members in the order ",
      absl::StrJoin(plan.old, " "), "; ", plan.base_writes, " initial writes");
}

}  // namespace quorate::tools
