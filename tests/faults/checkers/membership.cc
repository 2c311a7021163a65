#include "tests/faults/checkers/membership.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/describe.h"
#include "tests/faults/checkers/real_time.h"
#include "tests/faults/checkers/verdict.h"

namespace quorate::faults {

namespace {

using Ids = std::vector<uint64_t>;

bool Has(const Ids& ids, uint64_t id) {
  return std::find(ids.begin(), ids.end(), id) != ids.end();
}

DescribedCall DescribeSighting(const LeaderSighting& leader) {
  std::string text = absl::StrCat("leader ", leader.member, " of epoch ",
                                  leader.epoch, " had version ", leader.version,
                                  " {", absl::StrJoin(leader.voters, " "), "}");
  if (!leader.outgoing.empty()) {
    absl::StrAppend(&text, " coming from {",
                    absl::StrJoin(leader.outgoing, " "), "}");
  }
  return {leader.call, "list the members", text};
}

DescribedCall DescribeWrite(const AcknowledgedWrite& write) {
  return {write.call, "write", "zxid " + ZxidText(write.zxid)};
}

// Two leaders that committed side by side give out zxids that are not in order.
Verdict CheckWrites(const std::vector<AcknowledgedWrite>& writes) {
  std::vector<NumberedCall> calls;
  for (size_t i = 0; i < writes.size(); ++i) {
    const AcknowledgedWrite& write = writes[i];
    if (!write.call.ok()) continue;
    calls.push_back(
        {static_cast<int64_t>(write.zxid), write.call, static_cast<int>(i)});
    const AcknowledgedWrite& first =
        writes[static_cast<size_t>(calls.front().index)];
    if (write.ensemble == first.ensemble) continue;
    return Illegal(absl::StrCat("two ensembles acknowledged writes: ",
                                first.ensemble, " and ", write.ensemble),
                   {}, {DescribeWrite(first), DescribeWrite(write)});
  }
  const std::optional<Inversion> found =
      FindInversion(std::move(calls), /*unique=*/true);
  if (!found) return {};
  const auto& [higher, lower] = *found;
  const std::string zxid = ZxidText(static_cast<uint64_t>(lower.number));
  const std::vector<DescribedCall> both = {DescribeWrite(writes[higher.index]),
                                           DescribeWrite(writes[lower.index])};
  if (lower.number == higher.number) {
    return Illegal(absl::StrCat("two writes have zxid ", zxid), {}, both);
  }
  return Illegal(absl::StrCat("a write got zxid ", zxid, " after one with ",
                              ZxidText(static_cast<uint64_t>(higher.number)),
                              " had been acknowledged"),
                 {}, both);
}

class LeaderChecker {
 public:
  explicit LeaderChecker(const MembershipHistory& history)
      : history_(history) {}

  Verdict Check() const {
    std::map<std::pair<std::string, uint32_t>, std::vector<int>> epochs;
    for (size_t i = 0; i < history_.leaders.size(); ++i) {
      const LeaderSighting& leader = history_.leaders[i];
      if (!leader.call.ok()) continue;
      epochs[{leader.ensemble, leader.epoch}].push_back(static_cast<int>(i));
    }
    // The map is sorted by ensemble.
    if (!epochs.empty() &&
        epochs.begin()->first.first != epochs.rbegin()->first.first) {
      return Two("two ensembles had leaders", epochs.begin()->second.front(),
                 epochs.rbegin()->second.front());
    }
    for (auto& [epoch, indices] : epochs) {
      Verdict verdict = CheckEpoch(indices);
      if (!verdict.ok()) return verdict;
    }
    for (size_t i = 0; i < history_.leaders.size(); ++i) {
      for (const DoneChange& change : history_.changes) {
        const std::string why = WhyNotAfter(change, history_.leaders[i]);
        if (why.empty()) continue;
        return Illegal(why, {static_cast<int>(i)},
                       {{change.call, "change the members",
                         absl::StrCat("done in version ", change.version)}});
      }
    }
    return {};
  }

 private:
  const LeaderSighting& Of(int index) const {
    return history_.leaders[static_cast<size_t>(index)];
  }
  Verdict Two(const std::string& what, int a, int b) const {
    return Illegal(what, {std::min(a, b), std::max(a, b)});
  }

  // One leader, whose configurations follow each other.
  Verdict CheckEpoch(std::vector<int> indices) const {
    std::vector<NumberedCall> versions;
    for (const int i : indices) {
      if (Of(i).member != Of(indices[0]).member) {
        return Two("two leaders in one epoch", indices[0], i);
      }
      versions.push_back({static_cast<int64_t>(Of(i).version), Of(i).call, i});
    }
    const std::optional<Inversion> back =
        FindInversion(std::move(versions), /*unique=*/false);
    if (back) {
      return Two("the configuration went back", back->higher.index,
                 back->lower.index);
    }
    std::sort(indices.begin(), indices.end(),
              [&](int a, int b) { return Of(a).version < Of(b).version; });
    for (size_t i = 1; i < indices.size(); ++i) {
      const std::string what = WhyNotNext(Of(indices[i - 1]), Of(indices[i]));
      if (!what.empty()) return Two(what, indices[i - 1], indices[i]);
    }
    return {};
  }

  static std::string WhyNotNext(const LeaderSighting& a,
                                const LeaderSighting& b) {
    if (a.version == b.version) {
      const bool same = a.voters == b.voters && a.outgoing == b.outgoing &&
                        a.learners == b.learners && a.removed == b.removed;
      return same ? "" : "one version has two contents";
    }
    if (a.version + 1 != b.version) return "";
    if (!a.outgoing.empty()) {
      return b.outgoing.empty() && b.voters == a.voters
                 ? ""
                 : "a change began before the one under way was over";
    }
    if (b.outgoing.empty()) {
      return b.voters == a.voters ? ""
                                  : "voters changed without a joint "
                                    "configuration";
    }
    return b.outgoing == a.voters ? ""
                                  : "a joint configuration leaves voters "
                                    "that were none";
  }

  // What `leader` should know of a change that was done, and does not.
  static std::string WhyNotAfter(const DoneChange& change,
                                 const LeaderSighting& leader) {
    if (!change.call.ok() || !leader.call.ok() ||
        change.ensemble != leader.ensemble || leader.epoch < change.epoch ||
        (leader.epoch == change.epoch && !change.call.Before(leader.call))) {
      return "";
    }
    if (leader.version < change.version) {
      return "a change is lost";
    }
    for (const uint64_t id : change.removed) {
      if (leader.epoch > change.epoch && leader.member == id) {
        return "a removed member leads";
      }
      if (Has(leader.voters, id) || Has(leader.outgoing, id) ||
          Has(leader.learners, id)) {
        return absl::StrCat("member ", id,
                            " was removed and is a member again");
      }
      if (!Has(leader.removed, id)) {
        return absl::StrCat("nobody remembers that member ", id,
                            " was removed");
      }
    }
    return "";
  }

  const MembershipHistory& history_;
};

}  // namespace

Verdict CheckMembership(const MembershipHistory& history) {
  Verdict verdict = WithCalls(LeaderChecker(history).Check(), history.leaders,
                              DescribeSighting);
  return verdict.ok() ? CheckWrites(history.writes) : verdict;
}

}  // namespace quorate::faults
