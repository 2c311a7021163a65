#include "tests/faults/checkers/watches.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "coord/client/types.h"
#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/describe.h"
#include "tests/faults/checkers/verdict.h"

namespace quorate::faults {

using client::EventType;
using client::WatchKind;

namespace {

constexpr size_t kNowhere = std::numeric_limits<size_t>::max();

std::string ToText(EventType type) {
  switch (type) {
    case EventType::kCreated:
      return "created";
    case EventType::kDeleted:
      return "deleted";
    case EventType::kDataChanged:
      return "data changed";
    case EventType::kChildrenChanged:
      return "children changed";
    case EventType::kGap:
      return "gap";
  }
  return "?";
}

bool IsOneShot(WatchKind kind) {
  return kind == WatchKind::kData || kind == WatchKind::kChild;
}

bool Concerns(const WatchSet& watch, const std::string& path, EventType type) {
  const bool children = type == EventType::kChildrenChanged;
  switch (watch.kind) {
    case WatchKind::kData:
      return path == watch.path && !children;
    case WatchKind::kChild:
      return path == watch.path && (children || type == EventType::kDeleted);
    case WatchKind::kPersistent:
      return path == watch.path;
    case WatchKind::kRecursive:
      return !children && (path == watch.path || watch.path == "/" ||
                           absl::StartsWith(path, watch.path + "/"));
  }
  return false;
}

// What a change means to those who watch one path.
struct Meaning {
  uint64_t zxid = 0;
  EventType type = EventType::kDataChanged;
  int change = 0;
};

class Changes {
 public:
  explicit Changes(const std::vector<WatchedChange>& changes) {
    for (size_t i = 0; i < changes.size(); ++i) {
      const WatchedChange& change = changes[i];
      if (change.call.outcome == Outcome::kFailed) continue;
      const int index = static_cast<int>(i);
      Add(change, change.path, change.type, index);
      if (change.type == EventType::kDataChanged) continue;
      const std::string parent = change.path.substr(0, change.path.rfind('/'));
      Add(change, parent.empty() ? "/" : parent, EventType::kChildrenChanged,
          index);
    }
    for (auto& [path, meanings] : known_) {
      std::sort(meanings.begin(), meanings.end(),
                [](const Meaning& a, const Meaning& b) {
                  return std::tie(a.zxid, a.type) < std::tie(b.zxid, b.type);
                });
    }
  }

  // By path; each ascending by zxid.
  const std::map<std::string, std::vector<Meaning>>& known() const {
    return known_;
  }

  // False: nobody can have caused it. What is nobody's known change belongs to
  // one without an answer, each to one.
  bool Explains(const std::string& path, EventType type, uint64_t zxid) {
    const auto found = known_.find(path);
    if (found != known_.end()) {
      const auto place = std::lower_bound(
          found->second.begin(), found->second.end(), std::pair(zxid, type),
          [](const Meaning& meaning, const auto& sought) {
            return std::pair(meaning.zxid, meaning.type) < sought;
          });
      if (place != found->second.end() && place->zxid == zxid &&
          place->type == type) {
        return true;
      }
    }
    std::set<uint64_t>& claimed = claimed_[{path, type}];
    claimed.insert(zxid);
    return claimed.size() <= open_[{path, type}];
  }

 private:
  void Add(const WatchedChange& change, const std::string& path, EventType type,
           int index) {
    if (change.call.ok()) {
      known_[path].push_back({change.zxid, type, index});
    } else {
      ++open_[{path, type}];
    }
  }

  std::map<std::string, std::vector<Meaning>> known_;
  std::map<std::pair<std::string, EventType>, size_t> open_;
  std::map<std::pair<std::string, EventType>, std::set<uint64_t>> claimed_;
};

class WatchChecker {
 public:
  WatchChecker(const WatchSet& watch, const std::vector<const WatchNews*>& news,
               const std::vector<WatchedChange>& changes, Changes& meanings)
      : watch_(watch), news_(news), changes_(changes), meanings_(meanings) {}

  Verdict Check() {
    Verdict verdict = CheckTold();
    if (!verdict.ok()) return verdict;
    if (watch_.kind != WatchKind::kRecursive) return CheckPath(watch_.path);
    for (const auto& [path, unused] : meanings_.known()) {
      if (!Concerns(watch_, path, EventType::kDataChanged)) continue;
      verdict = CheckPath(path);
      if (!verdict.ok()) return verdict;
    }
    return {};
  }

 private:
  std::string Name() const {
    return absl::StrCat("watch ", watch_.watch, " on ", watch_.path, " ");
  }
  DescribedCall Received(const WatchNews& news) const {
    Call call = Call::At(watch_.call.client, news.received);
    call.member = watch_.call.member;
    if (news.is_answer) {
      return {call, "receive a reply", "zxid " + ZxidText(news.zxid)};
    }
    return {call, "receive an event",
            Describe(news.path, news.type, news.zxid)};
  }
  static std::string Describe(const std::string& path, EventType type,
                              uint64_t zxid) {
    return absl::StrCat("\"", path, " ", ToText(type), "\" at ",
                        ZxidText(zxid));
  }

  // Looks at each event by itself and at their order, and notes for the rest
  // when what was told.
  Verdict CheckTold() {
    uint64_t shown = 0;
    for (size_t i = 0; i < news_.size(); ++i) {
      const WatchNews& each = *news_[i];
      const bool is_gap = !each.is_answer && each.type == EventType::kGap;
      if (each.is_answer || is_gap) {
        shown = std::max(shown, each.zxid);
        shown_.emplace_back(shown, i);
        if (is_gap) first_ = std::min(first_, each.zxid);
        if (is_gap && IsOneShot(watch_.kind)) spent_ = std::min(spent_, i);
        continue;
      }
      const std::string event = Describe(each.path, each.type, each.zxid);
      if (!Concerns(watch_, each.path, each.type)) {
        return Illegal(absl::StrCat(Name(), "is not for ", event), {},
                       {Received(each)});
      }
      if (!meanings_.Explains(each.path, each.type, each.zxid)) {
        return Illegal(
            absl::StrCat(Name(), "tells ", event, ", which nobody has caused"),
            {}, {Received(each)});
      }
      if (spent_ != kNowhere) {
        return Illegal(absl::StrCat(Name(), "is spent, and tells ", event), {},
                       {Received(each)});
      }
      if (IsOneShot(watch_.kind)) spent_ = i;
      auto& told = told_[each.path];
      if (!told.empty() && told.back().zxid >= each.zxid) {
        const bool twice = told.back().zxid == each.zxid;
        if (!twice || told.back().type == each.type) {
          return Illegal(
              absl::StrCat(Name(), "tells ", event,
                           twice ? " twice" : " after ",
                           twice ? "" : ZxidText(told.back().zxid)),
              {},
              {Received(*news_[told.back().place]), AsCulprit(Received(each))});
        }
      }
      told.push_back({each.zxid, each.type, i});
      first_ = std::min(first_, each.zxid);
    }
    return {};
  }

  // Every change of `path` that was due was told before what shows it.
  Verdict CheckPath(const std::string& path) const {
    const auto found = meanings_.known().find(path);
    if (found == meanings_.known().end()) return {};
    const auto it = told_.find(path);
    static const std::vector<Told> kNone;
    const std::vector<Told>& told = it == told_.end() ? kNone : it->second;
    for (const Meaning& meaning : found->second) {
      if (!Concerns(watch_, path, meaning.type)) continue;
      const WatchedChange& change =
          changes_[static_cast<size_t>(meaning.change)];
      const bool due = meaning.zxid > first_ ||
                       (watch_.call.ok() && watch_.call.Before(change.call));
      if (!due) continue;
      const auto later = std::lower_bound(
          told.begin(), told.end(), meaning.zxid,
          [](const Told& each, uint64_t zxid) { return each.zxid < zxid; });
      if (IsTold(told, later, meaning)) continue;
      // The first sign that it has passed.
      const auto shown = std::lower_bound(shown_.begin(), shown_.end(),
                                          std::pair(meaning.zxid, size_t{0}));
      const size_t by_event = later == told.end() ? kNowhere : later->place;
      const size_t by_answer = shown == shown_.end() ? kNowhere : shown->second;
      const size_t place = std::min(by_event, by_answer);
      if (place == kNowhere || place > spent_) continue;
      const WatchNews& sign = *news_[place];
      if (!sign.is_answer && sign.type == EventType::kGap) continue;
      return Illegal(
          absl::StrCat(Name(), "has not told ",
                       Describe(path, meaning.type, meaning.zxid), " before ",
                       sign.is_answer
                           ? absl::StrCat("an answer at ", ZxidText(sign.zxid))
                           : Describe(sign.path, sign.type, sign.zxid)),
          {meaning.change},
          {{change.call, "write " + change.path,
            absl::StrCat(ToText(change.type), " at ", ZxidText(change.zxid))},
           AsCulprit(Received(sign))});
    }
    return {};
  }

  struct Told {
    uint64_t zxid = 0;
    EventType type = EventType::kDataChanged;
    size_t place = 0;  // in `news_`
  };

  // And before an answer showed it. `first`: of those at its zxid or later.
  bool IsTold(const std::vector<Told>& told,
              std::vector<Told>::const_iterator first,
              const Meaning& meaning) const {
    const auto event = std::find_if(first, told.end(), [&](const Told& each) {
      return each.zxid != meaning.zxid || each.type == meaning.type;
    });
    if (event == told.end() || event->zxid != meaning.zxid) return false;
    const auto shown = std::lower_bound(shown_.begin(), shown_.end(),
                                        std::pair(meaning.zxid, size_t{0}));
    return shown == shown_.end() || event->place < shown->second;
  }

  const WatchSet& watch_;
  const std::vector<const WatchNews*>& news_;
  const std::vector<WatchedChange>& changes_;
  Changes& meanings_;

  std::map<std::string, std::vector<Told>> told_;  // by path, as told
  // Answers and gaps: the highest zxid until then, and its place in `news_`.
  std::vector<std::pair<uint64_t, size_t>> shown_;
  // The watch was set at this zxid or before: it has told of it.
  uint64_t first_ = std::numeric_limits<uint64_t>::max();
  size_t spent_ = kNowhere;  // where a one-shot watch has fired
};

}  // namespace

Verdict CheckWatches(const WatchHistory& history) {
  std::map<int, std::vector<const WatchNews*>> news;
  for (const WatchNews& each : history.news) news[each.watch].push_back(&each);
  Changes meanings(history.changes);
  for (const WatchSet& watch : history.watches) {
    Verdict verdict =
        WatchChecker(watch, news[watch.watch], history.changes, meanings)
            .Check();
    if (!verdict.ok()) return verdict;
  }
  return {};
}

}  // namespace quorate::faults
