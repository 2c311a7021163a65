#include "coord/tree/watches.h"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/string_view.h"
#include "coord/base/seeded_random.h"
#include "coord/tree/error.h"
#include "gtest/gtest.h"
#include "tests/support/rounds.h"
#include "tests/support/test_seed.h"

namespace quorate::tree {
namespace {

using enum EventType;
using Kind = WatchKind;

TreeEvent Event(EventType type, std::string path) {
  return {type, std::move(path), Zxid(1, 1), std::make_shared<Acl>(OpenAcl())};
}

// What a create of /p/c is, and so on.
std::vector<TreeEvent> CreateOf(const char* path, const char* parent) {
  return {Event(kCreated, path), Event(kChildrenChanged, parent)};
}

std::vector<TreeEvent> DeleteOf(const char* path, const char* parent) {
  return {Event(kDeleted, path), Event(kChildrenChanged, parent)};
}

std::vector<TreeEvent> ChangeOf(const char* path) {
  return {Event(kDataChanged, path)};
}

// "created /p/c to 1,2; ..."
std::string Show(const std::vector<WatchFiring>& firings) {
  static constexpr const char* kNames[] = {"", "created", "deleted", "data",
                                           "children"};
  std::vector<std::string> lines;
  for (const WatchFiring& firing : firings) {
    std::vector<int64_t> ids;
    for (SessionId session : firing.sessions) ids.push_back(session.value);
    lines.push_back(absl::StrCat(kNames[static_cast<int>(firing.event.type)],
                                 " ", firing.event.path, " to ",
                                 absl::StrJoin(ids, ",")));
  }
  return absl::StrJoin(lines, "; ");
}

TEST(WatchesTest, FireAsInZooKeepersTable) {
  const struct {
    Kind kind;
    const char* path;
    const char* created;  // by creating /p/c
    const char* changed;  // by setting /p/c
    const char* deleted;  // by deleting /p/c
    bool stays;
  } cases[] = {
      {Kind::kData, "/p/c", "created /p/c to 1", "data /p/c to 1",
       "deleted /p/c to 1", false},
      {Kind::kChild, "/p/c", "", "", "deleted /p/c to 1", false},
      {Kind::kChild, "/p", "children /p to 1", "", "children /p to 1", false},
      {Kind::kData, "/p", "", "", "", true},
      {Kind::kPersistent, "/p/c", "created /p/c to 1", "data /p/c to 1",
       "deleted /p/c to 1", true},
      {Kind::kPersistent, "/p", "children /p to 1", "", "children /p to 1",
       true},
      {Kind::kRecursive, "/p/c", "created /p/c to 1", "data /p/c to 1",
       "deleted /p/c to 1", true},
      {Kind::kRecursive, "/p", "created /p/c to 1", "data /p/c to 1",
       "deleted /p/c to 1", true},
      {Kind::kRecursive, "/", "created /p/c to 1", "data /p/c to 1",
       "deleted /p/c to 1", true},
      {Kind::kRecursive, "/p/cc", "", "", "", true},
  };
  for (const auto& each : cases) {
    const std::pair<std::vector<TreeEvent>, std::string> runs[] = {
        {CreateOf("/p/c", "/p"), each.created},
        {ChangeOf("/p/c"), each.changed},
        {DeleteOf("/p/c", "/p"), each.deleted}};
    for (const auto& [events, expected] : runs) {
      Watches watches;
      watches.Add({1}, each.path, each.kind);
      EXPECT_EQ(Show(watches.Fire(events)), expected) << each.path;
      const bool stays = each.stays || expected.empty();
      EXPECT_EQ(watches.Has({1}, each.path, each.kind), stays) << each.path;
      EXPECT_EQ(watches.size(), stays ? 1u : 0u);
    }
  }
}

TEST(WatchesTest, TellsEachSessionOnceInTheOrderOfIds) {
  Watches watches;
  for (int64_t id : {9, -4, 3}) {
    watches.Add({id}, "/a", Kind::kData);
    watches.Add({id}, "/a", Kind::kChild);
    watches.Add({id}, "/", Kind::kRecursive);
  }
  watches.Add({5}, "/", Kind::kRecursive);
  EXPECT_EQ(Show(watches.Fire(DeleteOf("/a", "/"))), "deleted /a to -4,3,5,9");
  EXPECT_EQ(watches.size(), 4u);
}

TEST(WatchesTest, OneShotGoesAndPersistentStaysOnTheSamePath) {
  Watches watches;
  watches.Add({1}, "/a", Kind::kData);
  watches.Add({1}, "/a", Kind::kPersistent);
  EXPECT_EQ(Show(watches.Fire(ChangeOf("/a"))), "data /a to 1");
  EXPECT_FALSE(watches.Has({1}, "/a", Kind::kData));
  EXPECT_EQ(Show(watches.Fire(ChangeOf("/a"))), "data /a to 1");
}

TEST(WatchesTest, RemovesOneKindOrAll) {
  Watches watches;
  watches.Add({1}, "/a", Kind::kData);
  watches.Add({1}, "/a", Kind::kRecursive);
  EXPECT_TRUE(watches.Remove({1}, "/a", Kind::kData).ok());
  EXPECT_EQ(ErrorCodeOf(watches.Remove({1}, "/a", Kind::kData)),
            ErrorCode::kNoWatcher);
  EXPECT_EQ(ErrorCodeOf(watches.RemoveAny({2}, "/a")), ErrorCode::kNoWatcher);
  EXPECT_EQ(ErrorCodeOf(watches.RemoveAny({1}, "/b")), ErrorCode::kNoWatcher);
  EXPECT_TRUE(watches.RemoveAny({1}, "/a").ok());
  EXPECT_EQ(watches.size(), 0u);
  EXPECT_TRUE(watches.Fire(ChangeOf("/a")).empty());
}

TEST(WatchesTest, ForgetsASession) {
  Watches watches;
  watches.Add({1}, "/a", Kind::kData);
  watches.Add({1}, "/", Kind::kRecursive);
  watches.Add({2}, "/a", Kind::kPersistent);
  watches.RemoveSession({1});
  watches.RemoveSession({3});
  EXPECT_EQ(Show(watches.Fire(ChangeOf("/a"))), "data /a to 2");
  EXPECT_EQ(watches.size(), 1u);
}

TEST(WatchesTest, RemovedWatchesAreFreedInStepsAndNeverFire) {
  Watches watches;
  for (int i = 100; i < 300; ++i) {
    watches.Add({1}, "/" + std::to_string(i), Kind::kPersistent);
  }
  watches.Add({2}, "/100", Kind::kData);
  watches.RemoveSession({1});
  EXPECT_TRUE(watches.HasRemoved());
  EXPECT_EQ(watches.size(), 1u);
  // The session has reconnected.
  watches.Add({1}, "/101", Kind::kChild);
  EXPECT_FALSE(watches.Has({1}, "/101", Kind::kPersistent));
  EXPECT_EQ(Show(watches.Fire(ChangeOf("/100"))), "data /100 to 2");
  EXPECT_EQ(Show(watches.Fire(ChangeOf("/101"))), "");
  watches.FreeRemoved(200);
  EXPECT_FALSE(watches.HasRemoved());
  EXPECT_TRUE(watches.Has({1}, "/101", Kind::kChild));
  EXPECT_EQ(watches.num_paths(), 1u);
}

TEST(WatchesTest, ListsThoseThatConcernAPath) {
  Watches watches;
  for (const char* path : {"/", "/a", "/a/b", "/a/b-", "/a/b/c", "/z"}) {
    watches.Add({1}, path, Kind::kData);
    watches.Add({2}, path, Kind::kRecursive);
  }
  const auto list = [&watches](SessionId session) {
    std::string text;
    watches.ForEachAt("/a/b", session,
                      [&text](absl::string_view path, SessionId, uint8_t) {
                        text += std::string(path) + " ";
                        return true;
                      });
    return text;
  };
  EXPECT_EQ(list({1}), "/a/b /a/b/c ");
  EXPECT_EQ(list({}), "/a/b /a/b/c / /a /a/b /a/b/c ");
}

TEST(WatchesTest, MatchesWhatWouldHaveFired) {
  const std::vector<std::vector<TreeEvent>> histories = {
      CreateOf("/p/c", "/p"), ChangeOf("/p/c"), DeleteOf("/p/c", "/p"),
      CreateOf("/a", "/"), ChangeOf("/")};
  for (const Kind kind :
       {Kind::kData, Kind::kChild, Kind::kPersistent, Kind::kRecursive}) {
    for (const char* path : {"/", "/p", "/p/c", "/p/cc", "/p/c/d", "/a"}) {
      for (const std::vector<TreeEvent>& events : histories) {
        for (const TreeEvent& event : events) {
          Watches watches;
          watches.Add({1}, path, kind);
          EXPECT_EQ(Watches::Matches(kind, path, event.type, event.path),
                    !watches.Fire({event}).empty())
              << static_cast<int>(kind) << " on " << path << " of "
              << static_cast<int>(event.type) << " " << event.path;
        }
      }
    }
  }
}

TEST(WatchesTest, ListsAllBySessionAndPath) {
  Watches watches;
  watches.Add({2}, "/b", Kind::kData);
  watches.Add({2}, "/b", Kind::kRecursive);
  watches.Add({2}, "/a", Kind::kChild);
  watches.Add({1}, "/z", Kind::kPersistent);
  const auto first = [&watches](size_t max) {
    std::vector<std::string> lines;
    watches.ForEach(
        [&](absl::string_view path, SessionId session, uint8_t kinds) {
          lines.push_back(absl::StrCat(session.value, path, "=", kinds));
          return lines.size() < max;
        });
    return absl::StrJoin(lines, " ");
  };
  EXPECT_EQ(first(100), "1/z=4 2/a=2 2/b=9");
  EXPECT_EQ(first(2), "1/z=4 2/a=2");
}

TEST(WatchesTest, TellOfAGapInsteadOfFarTooMuch) {
  Watches watches;
  for (int64_t i = 1; i <= 1'000; ++i) watches.Add({i}, "/", Kind::kRecursive);
  watches.Add({1}, "/p", Kind::kPersistent);
  watches.Add({2}, "/p/299", Kind::kData);
  std::vector<TreeEvent> events;
  for (int i = 0; i < 300; ++i) {
    events.push_back(Event(kCreated, absl::StrCat("/p/", i)));
    events.push_back(Event(kChildrenChanged, "/p"));
  }
  const std::vector<WatchFiring> firings = watches.Fire(events);
  size_t fired = 0;
  for (const WatchFiring& firing : firings) fired += firing.sessions.size();
  EXPECT_LT(fired, Watches::kMostFired + 3'000);
  ASSERT_GT(firings.size(), 3u);
  const WatchFiring* last = &firings[firings.size() - 3];
  EXPECT_TRUE(last[0].gap == Kind::kPersistent);
  EXPECT_EQ(last[0].event.path, "/p");
  EXPECT_EQ(last[0].sessions.size(), 1u);
  EXPECT_TRUE(last[1].gap == Kind::kRecursive);
  EXPECT_EQ(last[1].event.path, "/");
  EXPECT_EQ(last[1].sessions.size(), 1'000u);
  // One-shot watches are told what they are spent by.
  EXPECT_FALSE(last[2].gap.has_value());
  EXPECT_EQ(last[2].event.path, "/p/299");
  EXPECT_FALSE(watches.Has({2}, "/p/299", Kind::kData));
}

// Quadratic work would take minutes.
TEST(WatchesTest, FiresAHundredThousandAtOnce) {
  constexpr int64_t kSessions = 100'000;
  Watches watches;
  for (int64_t i = kSessions; i > 0; --i) {
    watches.Add({i}, "/a", Kind::kData);
    watches.Add({i}, "/a", i % 2 ? Kind::kChild : Kind::kPersistent);
  }
  const auto firings = watches.Fire(DeleteOf("/a", "/"));
  ASSERT_EQ(firings.size(), 1u);
  EXPECT_EQ(firings[0].sessions.size(), size_t{kSessions});
  EXPECT_EQ(watches.size(), size_t{kSessions} / 2);
  for (int64_t i = 1; i <= kSessions; ++i) watches.RemoveSession({i});
  EXPECT_EQ(watches.size(), 0u);
}

// A visit to each idle watch for each event would take many minutes.
TEST(WatchesTest, AnEventSkipsTheWatchesThatItDoesNotFire) {
  const int64_t count = Rounds(200'000);
  const struct {
    Kind idle;
    Kind fired;
    TreeEvent event;
  } cases[] = {
      {Kind::kData, Kind::kPersistent, Event(kChildrenChanged, "/p")},
      {Kind::kRecursive, Kind::kPersistent, Event(kChildrenChanged, "/p")},
      {Kind::kChild, Kind::kData, Event(kDataChanged, "/p")},
      {Kind::kPersistent, Kind::kRecursive, Event(kDeleted, "/p/c")},
  };
  for (const auto& each : cases) {
    Watches watches;
    for (int64_t i = 1; i <= count; ++i) watches.Add({i}, "/p", each.idle);
    for (int64_t i = 1; i <= count; ++i) {
      watches.Add({count / 2}, "/p", each.fired);
      ASSERT_EQ(watches.Fire({&each.event, 1}).at(0).sessions.size(), 1u);
    }
    EXPECT_EQ(watches.size(), static_cast<size_t>(count));
  }
}

TEST(WatchesTest, AnEventPassesARemovedWatchOnlyOnce) {
  Watches watches;
  for (int i = 100; i < 300; ++i) {
    watches.Add({1}, "/" + std::to_string(i), Kind::kRecursive);
  }
  watches.Add({2}, "/other", Kind::kData);
  watches.RemoveSession({1});
  const size_t paths = watches.num_paths();
  EXPECT_EQ(Show(watches.Fire(DeleteOf("/100/c", "/100"))), "");
  EXPECT_EQ(watches.num_paths(), paths - 1);
  watches.FreeRemoved(200);
  EXPECT_EQ(watches.num_paths(), 1u);
}

// Does the same random things to Watches and to a plain list of watches.
class RandomWatchesTest : public ::testing::Test {
 protected:
  using Entry = std::tuple<SessionId, std::string, Kind>;
  static constexpr Kind kKinds[] = {Kind::kData, Kind::kChild,
                                    Kind::kPersistent, Kind::kRecursive};

  // Short paths are frequent, so that they collect many combinations of kinds.
  std::string AnyPath() {
    std::string path;
    for (uint64_t depth = random_.Below(4); depth > 0; --depth) {
      absl::StrAppend(&path, "/", random_.Below(4));
    }
    return path.empty() ? "/" : path;
  }

  void Add(SessionId session, const std::string& path, Kind kind) {
    EXPECT_EQ(watches_.Has(session, path, kind),
              !plain_.emplace(session, path, kind).second);
    watches_.Add(session, path, kind);
  }

  void Step() {
    const SessionId session = {random_.Between(-20, 20)};
    const std::string path = AnyPath();
    const Kind kind = kKinds[random_.Below(4)];
    const uint64_t choice = random_.Below(100);
    if (choice < 60) {
      Add(session, path, kind);
    } else if (choice < 70) {
      EXPECT_EQ(watches_.Remove(session, path, kind).ok(),
                plain_.erase({session, path, kind}) > 0);
    } else if (choice < 75) {
      size_t erased = 0;
      for (Kind each : kKinds) erased += plain_.erase({session, path, each});
      EXPECT_EQ(watches_.RemoveAny(session, path).ok(), erased > 0);
    } else if (choice < 77) {
      RemoveSession(session, kind);
    } else if (choice < 80) {
      watches_.FreeRemoved(random_.Below(10));
    } else {
      Fire();
    }
  }

  // The session first gets more watches than are freed at once.
  void RemoveSession(SessionId session, Kind kind) {
    for (int i = 0; i < 60; ++i) Add(session, AnyPath(), kind);
    watches_.RemoveSession(session);
    std::erase_if(plain_, [session](const Entry& entry) {
      return std::get<SessionId>(entry) == session;
    });
  }

  void Fire() {
    std::vector<TreeEvent> events;
    std::vector<WatchFiring> expected;
    for (int64_t left = random_.Between(1, 4); left > 0; --left) {
      const auto type = static_cast<EventType>(random_.Between(1, 4));
      events.push_back(Event(type, AnyPath()));
      std::set<SessionId> fired;
      std::erase_if(plain_, [&](const Entry& entry) {
        const auto& [session, path, kind] = entry;
        if (!Watches::Matches(kind, path, type, events.back().path))
          return false;
        fired.insert(session);
        return kind == Kind::kData || kind == Kind::kChild;
      });
      if (fired.empty()) continue;
      expected.push_back({events.back(), {fired.begin(), fired.end()}});
    }
    EXPECT_EQ(Show(watches_.Fire(events)), Show(expected));
  }

  void ExpectSameWatches() {
    std::set<Entry> listed;
    size_t pairs = 0;
    watches_.ForEach(
        [&](absl::string_view path, SessionId session, uint8_t kinds) {
          ++pairs;
          for (const Kind kind : kKinds) {
            if (kinds & static_cast<uint8_t>(kind))
              listed.emplace(session, path, kind);
          }
          return true;
        });
    EXPECT_TRUE(listed == plain_);
    EXPECT_EQ(watches_.size(), pairs);
  }

  SeededRandom random_{TestSeed()};
  Watches watches_;
  std::set<Entry> plain_;
};

TEST_F(RandomWatchesTest, FireAsAPlainScanDoes) {
  for (int step = 1; step <= 5'000; ++step) {
    Step();
    if (step % 100 == 0) ExpectSameWatches();
    ASSERT_FALSE(HasFailure()) << "at step " << step;
  }
  for (const Entry& entry : plain_) {
    watches_.RemoveSession(std::get<SessionId>(entry));
  }
  while (watches_.HasRemoved()) watches_.FreeRemoved(100);
  EXPECT_EQ(watches_.num_paths(), 0u);
  EXPECT_EQ(watches_.bytes(), 0u);
}

}  // namespace
}  // namespace quorate::tree
