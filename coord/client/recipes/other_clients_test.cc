// The locks share a path with those of earlier releases, Curator and kazoo.

#include <string>

#include "absl/status/statusor.h"
#include "coord/client/recipes/lock.h"
#include "coord/client/recipes/paths.h"
#include "coord/client/recipes/place_in_line.h"
#include "coord/client/recipes/read_write_lock.h"
#include "coord/client/testing/slow_session.h"
#include "gtest/gtest.h"

namespace quorate::client {
namespace {

// Whether `acquire` must wait for the znode `prefix` and its number.
bool WaitsFor(const std::string& prefix, decltype(Lock::Acquire)* acquire) {
  SlowSession session;
  EXPECT_TRUE(EnsurePath(session, "/l").ok());
  EXPECT_TRUE(session
                  .Write(Create{.path = "/l/" + prefix,
                                .mode = CreateMode::kEphemeralSequential})
                  .ok());
  const auto lock = acquire(session, {.directory = "/l", .only_if_free = true});
  EXPECT_TRUE(lock.ok() || IsBlocked(lock.status())) << lock.status();
  return !lock.ok();
}

TEST(OtherClients, EveryLockWaitsForAnExclusiveHolder) {
  for (const char* holder :
       {"lock-1f-", "write-1f-", "lock-1f-lock-", "write-1f-lock-",
        "_c_5e-lock-", "_c_5e-latch-", "_c_5e-__WRIT__", "5e__lock__"}) {
    EXPECT_TRUE(WaitsFor(holder, Lock::Acquire)) << holder;
    EXPECT_TRUE(WaitsFor(holder, ReadWriteLock::AcquireWrite)) << holder;
    EXPECT_TRUE(WaitsFor(holder, ReadWriteLock::AcquireRead)) << holder;
  }
}

TEST(OtherClients, OnlyAWriterWaitsForAReader) {
  for (const char* reader :
       {"read-1f-", "read-1f-lock-", "_c_5e-__READ__", "5e__rlock__"}) {
    EXPECT_TRUE(WaitsFor(reader, ReadWriteLock::AcquireWrite)) << reader;
    EXPECT_FALSE(WaitsFor(reader, ReadWriteLock::AcquireRead)) << reader;
  }
}

// Released readers look for the prefix, and Curator and kazoo for the marker.
TEST(OtherClients, AWriterKeepsItsPrefixAndEndsWithTheMarker) {
  SlowSession session;
  const auto lock = ReadWriteLock::AcquireWrite(session, {.directory = "/l"});
  ASSERT_TRUE(lock.ok()) << lock.status();
  const std::string name = NameOf((*lock)->path());
  EXPECT_EQ(name.substr(0, name.size() - 10), "write-1-lock-");
  EXPECT_TRUE(SequenceOf(name).has_value()) << name;
}

// Curator's parents are containers, which the leader deletes once they are
// empty.
TEST(OtherClients, ALockSurvivesTheSweepOfItsDirectory) {
  SlowSession session;
  ASSERT_TRUE(EnsurePath(session, "/app/l").ok());
  session.HoldFrom("/app/l/lock-1-");
  PlaceOptions options;
  options.directory = "/app/l";
  options.prefix = "lock-";
  absl::Status granted = absl::UnknownError("not granted");
  const auto place = PlaceInLine::Enter(
      session, options,
      [&](const absl::StatusOr<FencingToken>& token) {
        granted = token.status();
      },
      [](const absl::Status& /*why*/) {});
  session.znodes.clear();
  session.CatchUp();
  EXPECT_TRUE(granted.ok()) << granted;
  EXPECT_TRUE(session.znodes.contains(place->path()));
}

}  // namespace
}  // namespace quorate::client
