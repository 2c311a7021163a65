// Replays of transactions with many events. session_core_watch_test.cc has the
// other tests of the registry.

#include "coord/client/watch_registry.h"

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "coord/client/types.h"
#include "gtest/gtest.h"
#include "tests/support/rounds.h"

namespace quorate::client {
namespace {

constexpr Zxid kZxid = 9;

// So many that a replay which compares all pairs of events takes many minutes.
size_t ManyZnodes() { return Rounds(400'000); }

Event EventOf(EventType type, size_t znode) {
  return {.type = type,
          .path = absl::StrCat("/a/", absl::Dec(znode, absl::kZeroPad6)),
          .zxid = kZxid};
}

void GiveEvents(WatchRegistry& registry, EventType type, size_t znodes) {
  for (size_t i = 0; i < znodes; ++i) registry.OnEvent(EventOf(type, i));
}

bool Delivers(const Firing& firing, uint64_t id, const Event& event) {
  return firing.id == id && firing.event.type == event.type &&
         firing.event.path == event.path && firing.event.zxid == event.zxid;
}

TEST(WatchRegistry, ReplaysALargeDeletionOnceToEachOverlappingWatch) {
  const size_t znodes = ManyZnodes();
  WatchRegistry registry;
  registry.Arm(1, {"/a", WatchKind::kRecursive});
  registry.Arm(2, {"/", WatchKind::kRecursive});
  ASSERT_EQ(registry.BeginResume(kZxid).size(), 2U);
  GiveEvents(registry, EventType::kDeleted, znodes);
  GiveEvents(registry, EventType::kDeleted, znodes);

  const std::vector<Firing> firings = registry.EndResume();
  ASSERT_EQ(firings.size(), 2 * znodes);
  for (size_t i = 0; i < firings.size(); ++i) {
    ASSERT_TRUE(
        Delivers(firings[i], 1 + i % 2, EventOf(EventType::kDeleted, i / 2)))
        << i;
  }
}

// The connection breaks after all creations and half of the deletions.
TEST(WatchRegistry, ReplaysOnlyTheRestOfALargeTransaction) {
  const size_t znodes = ManyZnodes();
  const size_t delivered = znodes / 2;
  WatchRegistry registry;
  registry.Arm(1, {"/a", WatchKind::kRecursive});
  GiveEvents(registry, EventType::kCreated, znodes);
  GiveEvents(registry, EventType::kDeleted, delivered);
  registry.BeginResume(kZxid);
  GiveEvents(registry, EventType::kCreated, znodes);
  GiveEvents(registry, EventType::kDeleted, znodes);

  const std::vector<Firing> firings = registry.EndResume();
  ASSERT_EQ(firings.size(), znodes - delivered);
  for (size_t i = 0; i < firings.size(); ++i) {
    ASSERT_TRUE(
        Delivers(firings[i], 1, EventOf(EventType::kDeleted, delivered + i)))
        << i;
  }
}

TEST(WatchRegistry, DeliversAGapToEachOfManyWatches) {
  const size_t znodes = ManyZnodes();
  WatchRegistry registry;
  for (size_t i = 0; i < znodes; ++i) {
    registry.Arm(i + 1, {EventOf(EventType::kGap, i).path, WatchKind::kData});
  }
  for (const WatchKey& key : registry.BeginResume(kZxid)) {
    registry.OnGap(key, kZxid);
  }

  const std::vector<Firing> firings = registry.EndResume();
  ASSERT_EQ(firings.size(), znodes);
  for (size_t i = 0; i < znodes; ++i) {
    ASSERT_TRUE(Delivers(firings[i], i + 1, EventOf(EventType::kGap, i))) << i;
  }
  EXPECT_EQ(registry.size(), 0U);
}

}  // namespace
}  // namespace quorate::client
