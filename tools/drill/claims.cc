#include "tools/drill/claims.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "tools/drill/record.h"

namespace quorate::tools {
namespace {

// Rules that may stand in the way of a promotion, from "one at a time" to "live
// quorum"; others have nothing to do with it.
bool IsOfPromotions(uint32_t rule) { return rule >= 7 && rule <= 15; }
constexpr uint32_t kSeasonedMajority = 14;
constexpr uint32_t kOneTruth = 6;

std::vector<const Round*> RoundsOf(const Record& record, Phase phase) {
  std::vector<const Round*> rounds;
  for (const Round& round : record.rounds) {
    if (round.phase == phase) rounds.push_back(&round);
  }
  return rounds;
}

Evidence TwoLeaders(const Record& record) {
  std::string pair;
  for (const Round& round : record.rounds) {
    const std::optional<Split> split = SplitOf(round);
    if (split) {
      pair =
          absl::StrCat("members ", split->first, " and ", split->second, ", ");
    }
  }
  const int rounds = SplitRounds(record);
  return {rounds >= kWatchRounds, absl::StrCat(pair, rounds, " rounds")};
}

// The trees that leaders served while the mistake was being made.
template <Claim claim>
Evidence SecondTree(const Record& record) {
  std::map<uint64_t, bool> has_old;
  for (const TreeLook& look : record.trees) {
    if (look.phase == Phase::kDuring) has_old[look.leader] = look.has_old_data;
  }
  int full = 0;
  int empty = 0;
  std::vector<std::string> seen;
  for (const auto& [leader, old] : has_old) {
    ++(old ? full : empty);
    seen.push_back(absl::StrCat("member ", leader, "'s tree ",
                                old ? "has the old data" : "is empty"));
  }
  const bool met = claim == Claim::kSecondIsEmpty ? full >= 1 && empty >= 1
                                                  : full >= 2 && empty == 0;
  return {met, absl::StrJoin(seen, ", ")};
}

std::string Text(const Losses& losses) {
  return absl::StrCat(losses.acked, " acknowledged, ", losses.lost, " lost, ",
                      losses.parted, " on one side only");
}

Evidence Parted(const Record& record) {
  const Losses losses = LossesOf(record);
  return {losses.parted > 0, Text(losses)};
}

Evidence Lost(const Record& record) {
  const Losses losses = LossesOf(record);
  return {losses.lost > 0, Text(losses)};
}

Evidence Truncated(const Record& record) {
  const Losses losses = LossesOf(record);
  return {losses.truncated > 0, absl::StrCat(losses.truncated, " writes")};
}

Evidence NothingLost(const Record& record) {
  const Losses losses = LossesOf(record);
  return {losses.acked > 0 && losses.lost == 0 && losses.parted == 0,
          Text(losses)};
}

// The only leader of the last round; 0: there is none.
uint64_t LastLeader(const Record& record) {
  if (record.rounds.empty()) return 0;
  const std::vector<uint64_t> leaders = LeadersOf(record.rounds.back());
  return leaders.size() == 1 ? leaders.front() : 0;
}

Evidence Disagree(const Record& record) {
  const uint64_t leader = LastLeader(record);
  bool all_serve = leader != 0;
  if (leader != 0) {
    for (const View& view : record.rounds.back().views) {
      all_serve &= view.serving;
    }
  }
  const Losses losses = LossesOf(record);
  return {all_serve && losses.parted > 0,
          absl::StrCat(losses.parted, " writes on some members only",
                       all_serve ? absl::StrCat(", under leader ", leader)
                                 : std::string())};
}

Evidence EmptyTree(const Record& record) {
  for (const TreeLook& look : record.trees) {
    if (IsNewcomer(look.leader) && !look.has_old_data) {
      return {true, absl::StrCat("member ", look.leader)};
    }
  }
  return {false, "none"};
}

Evidence EmptyTreeWins(const Record& record) {
  const uint64_t leader = LastLeader(record);
  int base = 0;
  int missing = 0;
  for (const Fate& fate : record.fates) {
    if (fate.phase != Phase::kBefore) continue;
    ++base;
    missing += static_cast<int>(
        std::count(fate.missing_at.begin(), fate.missing_at.end(), leader));
  }
  return {leader != 0 && base > 0 && missing == base,
          absl::StrCat("member ", leader, " lacks ", missing, " of ", base)};
}

Evidence OldShutOut(const Record& record) {
  int rounds = 0;
  for (const Round* round : RoundsOf(record, Phase::kAfter)) {
    bool old_serves = false;
    bool newcomer_leads = false;
    for (const View& view : round->views) {
      old_serves |= !IsNewcomer(view.id) && view.serving;
      newcomer_leads |= IsNewcomer(view.id) && view.leads();
    }
    rounds = !old_serves && newcomer_leads ? rounds + 1 : 0;
  }
  return {rounds >= kWatchRounds, absl::StrCat("the last ", rounds, " rounds")};
}

// In how many rounds of a phase a write was taken.
struct Service {
  int rounds = 0;
  int taken = 0;
};
Service ServiceOf(const Record& record, Phase phase) {
  Service service;
  for (const Round* round : RoundsOf(record, phase)) {
    ++service.rounds;
    if (TookWrites(*round)) ++service.taken;
  }
  return service;
}

std::string Text(const Service& service) {
  return absl::StrCat("writes in ", service.taken, " of ", service.rounds,
                      " rounds");
}

bool Goes(const Service& service) {
  return service.rounds >= kWatchRounds && service.taken == service.rounds;
}

bool Stands(const Service& service) {
  return service.rounds >= kWatchRounds && service.taken == 0;
}

Evidence WritesGoOn(const Record& record) {
  const Service during = ServiceOf(record, Phase::kDuring);
  const Service after = ServiceOf(record, Phase::kAfter);
  const Service both = {during.rounds + after.rounds,
                        during.taken + after.taken};
  return {Goes(during) && Goes(both), Text(both)};
}

Evidence NobodyElseServes(const Record& record) {
  const Service during = ServiceOf(record, Phase::kDuring);
  bool served = false;
  for (const Round* round : RoundsOf(record, Phase::kDuring)) {
    for (const View& view : round->views) served |= view.serving;
  }
  return {Stands(during) && !served, Text(during)};
}

template <Claim claim>
Evidence Leaders(const Record& record) {
  const int splits = SplitRounds(record);
  bool newcomer_led = false;
  for (const Round& round : record.rounds) {
    if (round.phase == Phase::kRegular) continue;
    for (const uint64_t id : LeadersOf(round)) newcomer_led |= IsNewcomer(id);
  }
  const bool met = static_cast<int>(record.rounds.size()) >= kWatchRounds &&
                   splits == 0 && (claim == Claim::kOneLeader || !newcomer_led);
  return {met, absl::StrCat(record.rounds.size(), " rounds, ", splits,
                            " with two leaders",
                            newcomer_led ? ", a new member led" : "")};
}

Evidence NewcomersWait(const Record& record) {
  int views = 0;
  std::map<std::string, int> roles;
  for (const Round& round : record.rounds) {
    if (round.phase != Phase::kDuring && round.phase != Phase::kAfter) continue;
    for (const View& view : round.views) {
      if (!IsNewcomer(view.id) || !view.answers) continue;
      ++views;
      ++roles[view.role];
    }
  }
  const int waiting = roles["joining"] + roles["learner"];
  std::vector<std::string> seen;
  for (const auto& [role, count] : roles) {
    if (count > 0)
      seen.push_back(absl::StrCat(count, " of ", views,
                                  " status checks showed the role ", role));
  }
  return {views > 0 && waiting == views,
          seen.empty() ? "no new member answered" : absl::StrJoin(seen, ", ")};
}

template <Claim claim>
Evidence PromotionsRefused(const Record& record) {
  int asked = 0;
  int refused = 0;
  bool seasoned = false;
  bool by_rules = true;
  std::vector<std::string> rules;
  for (const Ask& ask : record.asks) {
    if (!ask.all_at_once) continue;
    ++asked;
    if (!ask.refusal) continue;
    ++refused;
    const uint32_t rule = ask.refusal->rule;
    // Before they are learners there is nothing to judge, and no rule named.
    by_rules &= rule == 0 || IsOfPromotions(rule);
    seasoned |=
        ask.ready && rule == kSeasonedMajority && !ask.refusal->numbers.empty();
    if (rule != 0) rules.push_back(absl::StrCat("rule ", rule));
  }
  rules.erase(std::unique(rules.begin(), rules.end()), rules.end());
  const bool met = claim == Claim::kUnknownRefused || (by_rules && seasoned);
  return {
      asked > 0 && refused == asked && met,
      absl::StrCat(refused, " of ", asked, " refused",
                   rules.empty() ? "" : " by ", absl::StrJoin(rules, ", "))};
}

Evidence ListsRefused(const Record& record) {
  size_t ignored = 0;
  for (const Restart& restart : record.restarts) {
    if (restart.came_up && restart.voters == int64_t{kOldMembers}) ++ignored;
  }
  return {ignored > 0 && ignored == record.restarts.size(),
          absl::StrCat(ignored, " of ", record.restarts.size(),
                       " kept their voters by rule ", kOneTruth)};
}

Evidence Grown(const Record& record) {
  const Losses losses = LossesOf(record);
  size_t everywhere = 0;
  for (const Fate& fate : record.fates) {
    if (fate.readable_at.size() == kAllMembers) ++everywhere;
  }
  const bool met = record.voters.size() == kAllMembers && losses.acked > 0 &&
                   everywhere == record.fates.size();
  return {met, absl::StrCat(record.voters.size(), " voters; ", everywhere,
                            " of ", record.fates.size(),
                            " acknowledged writes on all ", kAllMembers)};
}

Evidence ServiceStopped(const Record& record) {
  const Service during = ServiceOf(record, Phase::kDuring);
  return {Stands(during), Text(during)};
}

Evidence ServiceResumes(const Record& record) {
  const Service after = ServiceOf(record, Phase::kAfter);
  return {Goes(after), Text(after)};
}

constexpr ClaimRow<Claim, Record> kClaims[] = {
    {Claim::kTwoLeaders, "two-leaders",
     "two leaders accept writes at the same time, in five rounds", TwoLeaders},
    {Claim::kSecondIsEmpty, "second-is-empty",
     "the second leader serves an empty tree",
     SecondTree<Claim::kSecondIsEmpty>},
    {Claim::kSecondHasOld, "second-has-old",
     "the second leader serves the old data", SecondTree<Claim::kSecondHasOld>},
    {Claim::kParted, "parted",
     "some acknowledged writes can be read on one side only", Parted},
    {Claim::kLost, "lost", "some acknowledged writes are lost on every member",
     Lost},
    {Claim::kTruncated, "truncated",
     "most old members lose writes that they had acknowledged", Truncated},
    {Claim::kDisagree, "disagree",
     "members that follow the same leader have different trees", Disagree},
    {Claim::kEmptyTree, "empty-tree",
     "a new member becomes leader and serves an empty tree", EmptyTree},
    {Claim::kEmptyTreeWins, "empty-tree-wins",
     "the final leader has none of the original data", EmptyTreeWins},
    {Claim::kOldShutOut, "old-shut-out", "no old member can rejoin",
     OldShutOut},
    {Claim::kServiceStopped, "service-stopped", "no member accepts writes",
     ServiceStopped},
    {Claim::kOneLeader, "one-leader", "there are never two leaders",
     Leaders<Claim::kOneLeader>},
    {Claim::kNothingLost, "nothing-lost",
     "every serving member has every acknowledged write", NothingLost},
    {Claim::kNoSecondLeader, "no-second-leader",
     "there is no second leader, and no new member leads",
     Leaders<Claim::kNoSecondLeader>},
    {Claim::kNewcomersWait, "newcomers-wait",
     "the new members have no vote: they are joining or learners",
     NewcomersWait},
    {Claim::kPromotionsRefused, "promotions-refused",
     "a rule refuses to promote all new members at once, even after each has "
     "caught up",
     PromotionsRefused<Claim::kPromotionsRefused>},
    {Claim::kUnknownRefused, "unknown-refused",
     "members that have not joined cannot be promoted",
     PromotionsRefused<Claim::kUnknownRefused>},
    {Claim::kRestartsRefused, "restarts-refused",
     "a restart with a different member list changes no voter", ListsRefused},
    {Claim::kWritesGoOn, "writes-go-on",
     "the ensemble accepts a write in every round", WritesGoOn},
    {Claim::kNobodyElseServes, "nobody-else-serves",
     "no new member serves while the old members are down", NobodyElseServes},
    {Claim::kServiceResumes, "service-resumes",
     "after the old members return, every round accepts a write",
     ServiceResumes},
    {Claim::kGrown, "grown",
     "the ensemble ends with seven voters that each have every write", Grown},
};

}  // namespace

int SplitRounds(const Record& record) {
  return static_cast<int>(std::count_if(
      record.rounds.begin(), record.rounds.end(),
      [](const Round& round) { return SplitOf(round).has_value(); }));
}

Losses LossesOf(const Record& record) {
  Losses losses;
  for (const Fate& fate : record.fates) {
    ++losses.acked;
    if (fate.lost()) ++losses.lost;
    if (!fate.lost() && !fate.everywhere()) ++losses.parted;
    const auto missing_old =
        std::count_if(fate.missing_at.begin(), fate.missing_at.end(),
                      [](uint64_t id) { return !IsNewcomer(id); });
    if (!IsNewcomer(fate.acked_by) && missing_old >= 2) ++losses.truncated;
  }
  return losses;
}

Finding Judge(Claim claim, const Record& record) {
  return JudgeByTable(kClaims, claim, record);
}

}  // namespace quorate::tools
