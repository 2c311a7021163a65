// Snapshots that somebody reads from the disk of a member.

#include <cstdint>
#include <optional>
#include <string>
#include <variant>

#include "coord/base/bytes.h"
#include "coord/base/zxid.h"
#include "coord/consensus/state/message.h"
#include "coord/replica/client_message.h"
#include "coord/replica/options.h"
#include "coord/replica/replica.h"
#include "coord/replica/testing/harness.h"
#include "gtest/gtest.h"

namespace quorate::replica {
namespace {

// Small logs, so that little is enough for a snapshot, which goes in one chunk.
Options SmallOptions() {
  Options options;
  options.snapshot_log_bytes = 8 << 10;
  options.core.retained_log_bytes = 1 << 10;
  return options;
}

TEST(Saves, KeepTheirSnapshotUntilTheyEnd) {
  Harness harness(1, SmallOptions());
  const int leader = harness.Elect();
  const ConnectionId client = harness.Open(leader);
  Replica& member = harness.member(leader);
  Fill(harness, client, 1, 100);
  const consensus::Zxid first = member.core().snapshot()->zxid;
  member.BeginSave(first);
  member.BeginSave(first);
  Fill(harness, client, 101, 200);
  const consensus::Zxid second = member.core().snapshot()->zxid;
  ASSERT_GT(second, first);
  EXPECT_EQ(harness.disk(leader).num_snapshots(), 2u);
  member.EndSave(first);
  harness.Settle();
  EXPECT_EQ(harness.disk(leader).num_snapshots(), 2u);
  // A later one is what is kept now.
  member.BeginSave(second);
  member.EndSave(first);
  Fill(harness, client, 301, 400);
  ASSERT_GT(member.core().snapshot()->zxid, second);
  EXPECT_EQ(harness.disk(leader).num_snapshots(), 2u);
  member.EndSave(second);
  harness.Settle();
  EXPECT_EQ(harness.disk(leader).num_snapshots(), 1u);
}

TEST(Saves, MayEndWhileANewerSnapshotIsOnItsWayToTheDisk) {
  Harness harness(3, SmallOptions());
  const int leader = harness.Elect();
  const int away = harness.Follower();
  const ConnectionId client = harness.Open(leader, 600'000);
  Fill(harness, client, 1, 100);
  Replica& member = harness.member(away);
  const consensus::Zxid saved = member.core().snapshot()->zxid;
  member.BeginSave(saved);
  harness.Isolate(away);
  Fill(harness, client, 101, 200);
  std::optional<consensus::Envelope> sent;
  harness.drop = [&sent](const consensus::Envelope& envelope) {
    if (!std::holds_alternative<consensus::SnapshotChunk>(envelope.message)) {
      return false;
    }
    sent = envelope;
    return true;
  };
  harness.Heal();
  for (int i = 0; i < 100 && !sent.has_value(); ++i) harness.Advance(kTickMs);
  ASSERT_TRUE(sent.has_value());
  auto& chunk = std::get<consensus::SnapshotChunk>(sent->message);
  ASSERT_EQ(chunk.length, chunk.meta.size_bytes);
  chunk.data =
      MakeBytes(harness.disk(leader).Read(chunk.meta.zxid, 0, chunk.length));
  member.Step(*sent);
  member.EndSave(saved);
  harness.drop = nullptr;
  harness.Advance(1'000);
  EXPECT_EQ(member.counters().snapshots_installed, 1u);
  EXPECT_EQ(harness.disk(away).num_snapshots(), 1u);
}

}  // namespace
}  // namespace quorate::replica
