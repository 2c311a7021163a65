#include "coord/replica/watches/watch_history.h"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <tuple>
#include <vector>

#include "absl/strings/str_cat.h"
#include "coord/base/seeded_random.h"
#include "coord/base/zxid.h"
#include "coord/tree/acl.h"
#include "coord/tree/event.h"
#include "coord/tree/watches.h"
#include "gtest/gtest.h"
#include "tests/support/test_seed.h"

namespace quorate::replica {
namespace {

using consensus::Zxid;
using tree::EventType;
using tree::TreeEvent;
using tree::WatchKind;

TreeEvent EventAt(uint32_t counter, const std::string& path, EventType type) {
  TreeEvent event;
  event.type = type;
  event.path = path;
  event.zxid = Zxid(1, counter);
  event.acl = std::make_shared<const tree::Acl>(tree::OpenAcl());
  return event;
}

// "2:3 /a", counter, type and path of each; "unknown" for nothing.
std::string After(WatchHistory& history, uint32_t counter,
                  const std::string& path, WatchKind kind) {
  const auto events = history.After(Zxid(1, counter), path, kind);
  if (!events.has_value()) return "unknown";
  std::string text;
  for (const TreeEvent& event : *events) {
    absl::StrAppend(&text, text.empty() ? "" : ", ", event.zxid.counter(), ":",
                    static_cast<int>(event.type), " ", event.path);
  }
  return text;
}

TEST(WatchHistory, KnowsWhatEachKindWouldHaveBeenTold) {
  WatchHistory history(1 << 20);
  history.Reset(Zxid(1, 0));
  history.Add({EventAt(1, "/a", EventType::kCreated),
               EventAt(1, "/", EventType::kChildrenChanged)});
  history.Add({EventAt(2, "/a", EventType::kDataChanged)});
  history.Add({EventAt(3, "/a/b", EventType::kCreated),
               EventAt(3, "/a", EventType::kChildrenChanged)});
  EXPECT_EQ(After(history, 0, "/a", WatchKind::kData), "1:1 /a");
  EXPECT_EQ(After(history, 1, "/a", WatchKind::kData), "2:3 /a");
  EXPECT_EQ(After(history, 0, "/a", WatchKind::kChild), "3:4 /a");
  EXPECT_EQ(After(history, 1, "/a", WatchKind::kPersistent), "2:3 /a, 3:4 /a");
  EXPECT_EQ(After(history, 1, "/", WatchKind::kRecursive), "2:3 /a, 3:1 /a/b");
  EXPECT_EQ(After(history, 3, "/a", WatchKind::kPersistent), "");
  EXPECT_EQ(After(history, 0, "/none", WatchKind::kPersistent), "");
}

TEST(WatchHistory, KnowsWhoMayBeToldOfEachEvent) {
  WatchHistory history(1 << 20);
  std::vector<tree::AclPtr> acls;
  for (uint32_t i = 1; i <= 4; ++i) {
    TreeEvent event = EventAt(i, "/a", EventType::kDataChanged);
    if (i == 3) event.acl = acls.back();
    acls.push_back(event.acl);
    history.Add({event});
  }
  const auto events = history.After(Zxid(), "/a", WatchKind::kPersistent);
  ASSERT_TRUE(events.has_value());
  ASSERT_EQ(events->size(), acls.size());
  for (size_t i = 0; i < acls.size(); ++i) {
    EXPECT_EQ((*events)[i].acl, acls[i]) << i;
  }
}

TEST(WatchHistory, KnowsNothingOfWhatWasBeforeIt) {
  WatchHistory history(1 << 20);
  history.Reset(Zxid(1, 7));
  EXPECT_EQ(After(history, 6, "/a", WatchKind::kData), "unknown");
  EXPECT_EQ(After(history, 7, "/a", WatchKind::kData), "");
  history.Add({EventAt(8, "/a", EventType::kCreated)});
  history.Reset(Zxid(1, 9));
  EXPECT_EQ(After(history, 8, "/a", WatchKind::kData), "unknown");
  EXPECT_EQ(After(history, 9, "/a", WatchKind::kData), "");
  EXPECT_EQ(history.size_bytes(), 0u);
}

TEST(WatchHistory, ForgetsWholeTxnsWhenItIsFull) {
  WatchHistory history(2'000);
  for (uint32_t i = 1; i <= 100; ++i) {
    history.Add({EventAt(i, absl::StrCat("/n", i % 3), EventType::kCreated),
                 EventAt(i, "/", EventType::kChildrenChanged)});
    EXPECT_LE(history.size_bytes(), 2'000u);
  }
  const uint32_t since = history.since().counter();
  EXPECT_GT(since, 80u);
  EXPECT_EQ(After(history, since - 1, "/", WatchKind::kChild), "unknown");
  const auto kept = history.After(Zxid(1, since), "/", WatchKind::kPersistent);
  ASSERT_TRUE(kept.has_value());
  EXPECT_EQ(kept->size(), 100 - since);
  EXPECT_EQ(kept->front().zxid.counter(), since + 1);
}

TEST(WatchHistory, KnowsAllThatCameAfterWhatItForgot) {
  constexpr uint32_t kLast = 5'000;
  WatchHistory history(64 << 10);
  for (uint32_t i = 1; i <= kLast; ++i) {
    history.Add({EventAt(i, "/a", EventType::kDataChanged)});
  }
  const uint32_t since = history.since().counter();
  EXPECT_GT(since, 0u);
  EXPECT_LT(since, kLast);
  for (const WatchKind kind : {WatchKind::kPersistent, WatchKind::kRecursive}) {
    const auto events = history.After(history.since(), "/a", kind);
    ASSERT_TRUE(events.has_value());
    EXPECT_EQ(events->size(), kLast - since);
  }
}

TEST(WatchHistory, KnowsTheSameHoweverOftenItIsAsked) {
  WatchHistory often(2'000);
  WatchHistory once(2'000);
  for (uint32_t i = 1; i <= 100; ++i) {
    const std::string path = absl::StrCat("/n", i % 3);
    for (WatchHistory* history : {&often, &once}) {
      history->Add({EventAt(i, path, EventType::kDataChanged)});
    }
    if (i % 7 == 0) After(often, i - 1, path, WatchKind::kData);
  }
  for (const std::string path : {"/n0", "/n1", "/n2", "/other"}) {
    const uint32_t since = once.since().counter();
    EXPECT_EQ(After(often, since, path, WatchKind::kData),
              After(once, since, path, WatchKind::kData));
  }
  EXPECT_NE(After(once, 97, "/n0", WatchKind::kData), "");
}

// The names are prefixes of each other, and continue with bytes on both sides
// of the slash.
std::string RandomWatchedPath(SeededRandom& random) {
  const std::vector<std::string> names = {"a",  "a-", "a.b", "a0",
                                          "ab", "b",  "aé"};
  std::string path;
  for (uint64_t depth = random.Below(4); depth > 0; --depth) {
    absl::StrAppend(&path, "/", names[random.Below(names.size())]);
  }
  return path.empty() ? "/" : path;
}

std::vector<TreeEvent> RandomTxnEvents(uint32_t counter, SeededRandom& random) {
  const uint64_t most = random.Below(20) == 0 ? 300 : 4;
  std::vector<TreeEvent> events(1 + random.Below(most));
  for (TreeEvent& event : events) {
    const auto type = static_cast<EventType>(random.Between(1, 4));
    event = EventAt(counter, RandomWatchedPath(random), type);
  }
  return events;
}

void ExpectSameAsScan(WatchHistory& history, const std::vector<TreeEvent>& all,
                      Zxid after, const std::string& path, WatchKind kind) {
  SCOPED_TRACE(absl::StrCat("kind ", static_cast<int>(kind), " on ", path,
                            " after ", after.counter()));
  const size_t size_bytes = history.size_bytes();
  const bool is_gap = after < history.since();
  const auto found = history.After(after, path, kind);
  EXPECT_EQ(history.size_bytes(), size_bytes);
  ASSERT_EQ(found.has_value(), !is_gap);
  if (is_gap) return;

  const auto fields = [](const TreeEvent& event) {
    return std::tie(event.zxid, event.type, event.path, event.acl);
  };
  size_t count = 0;
  for (const TreeEvent& event : all) {
    if (event.zxid <= after ||
        !tree::Watches::Matches(kind, path, event.type, event.path)) {
      continue;
    }
    ASSERT_LT(count, found->size());
    ASSERT_TRUE(fields((*found)[count]) == fields(event)) << "event " << count;
    ++count;
    if (kind == WatchKind::kData || kind == WatchKind::kChild) break;
  }
  EXPECT_EQ(found->size(), count);
}

TEST(WatchHistory, FindsWhatAScanFindsInRandomHistories) {
  SeededRandom random{TestSeed()};
  for (const size_t max_bytes : {500, 5'000, 50'000, 150'000, 8 << 20}) {
    SCOPED_TRACE(absl::StrCat(max_bytes, " bytes"));
    WatchHistory history(max_bytes);
    WatchHistory never_searched(max_bytes);
    std::vector<TreeEvent> all;
    for (uint32_t counter = 1; counter <= 400 && !HasFailure(); ++counter) {
      const std::vector<TreeEvent> events = RandomTxnEvents(counter, random);
      all.insert(all.end(), events.begin(), events.end());
      history.Add(events);
      never_searched.Add(events);
      EXPECT_EQ(history.since(), never_searched.since());
      EXPECT_LE(history.size_bytes(), max_bytes);

      const int64_t since = history.since().counter();
      const Zxid after(1, random.Between(since - (since > 0 ? 1 : 0), counter));
      const std::string path = RandomWatchedPath(random);
      const auto kind = static_cast<WatchKind>(1 << random.Below(3));
      ExpectSameAsScan(history, all, after, path, WatchKind::kRecursive);
      ExpectSameAsScan(history, all, after, path, kind);
    }
  }
}

TEST(WatchHistory, DoesNotScanAllMissedEventsForEachRecursiveWatch) {
  constexpr uint32_t kEvents = 20'000;
  constexpr uint32_t kWatches = 200;
  for (const uint32_t events_per_txn : {1U, kEvents}) {
    WatchHistory history(8 << 20);
    uint32_t counter = 0;
    for (uint32_t i = 0; i < kEvents;) {
      ++counter;
      std::vector<TreeEvent> events;
      while (events.size() < events_per_txn) {
        events.push_back(
            EventAt(counter, absl::StrCat("/a-", i++), EventType::kDeleted));
      }
      history.Add(events);
    }
    // Writes go on meanwhile. The watched path is a prefix of every other.
    for (uint32_t i = 0; i < kWatches; ++i) {
      history.Add({EventAt(++counter, "/a-", EventType::kDataChanged)});
      EXPECT_EQ(After(history, 0, "/a", WatchKind::kRecursive), "");
    }
    EXPECT_LT(history.looked_at(), kEvents * kWatches / 8) << events_per_txn;
  }
}

TEST(WatchHistory, OfNoBytesKnowsNothing) {
  WatchHistory history(0);
  history.Add({EventAt(5, "/a", EventType::kCreated)});
  EXPECT_EQ(After(history, 4, "/a", WatchKind::kData), "unknown");
  EXPECT_EQ(After(history, 5, "/a", WatchKind::kData), "");
}

}  // namespace
}  // namespace quorate::replica
