// Watches: who is told, in which order, and what a client that comes back is
// told of what it missed.

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/strings/str_cat.h"
#include "coord/base/zxid.h"
#include "coord/replica/client_message.h"
#include "coord/replica/error.h"
#include "coord/replica/options.h"
#include "coord/replica/output.h"
#include "coord/replica/replica.h"
#include "coord/replica/testing/harness.h"
#include "coord/replica/testing/three_members.h"
#include "coord/replica/watches/fan_out.h"
#include "coord/tree/acl.h"
#include "coord/tree/error.h"
#include "coord/tree/event.h"
#include "coord/tree/txn/request.h"
#include "coord/tree/watches.h"
#include "gtest/gtest.h"

namespace quorate::replica {
namespace {

using tree::EventType;
using tree::WatchKind;

std::vector<std::string> EventsOf(const Harness& harness,
                                  ConnectionId connection) {
  std::vector<std::string> events;
  for (const WatchEvent& event : harness.Events(connection)) {
    events.push_back(absl::StrCat(event.gap ? "gap" : "",
                                  event.gap ? 0 : static_cast<int>(event.type),
                                  " ", event.path));
  }
  return events;
}

using Strings = std::vector<std::string>;

using WatchesOfThree = ThreeMembers;

TEST_F(WatchesOfThree, LeftByReadsFireOnce) {
  const ConnectionId watcher = harness.Open(harness.Follower());
  const ConnectionId writer = harness.Open(leader);
  harness.Read(watcher, Exists{"/a", true});
  harness.Read(watcher, GetChildren{"/", true});
  harness.Read(watcher, GetData{"/none", true});  // fails: leaves none
  harness.Settle();
  EXPECT_EQ(harness.member(harness.Follower()).counters().watches, 2u);
  harness.Write(writer, 1, CreateOf("/a"));
  harness.Write(writer, 2, tree::SetDataRequest{"/a", "x"});
  harness.Write(writer, 3, CreateOf("/none"));
  harness.Settle();
  EXPECT_EQ(EventsOf(harness, watcher), (Strings{"1 /a", "4 /"}));
}

TEST_F(WatchesOfThree, AreToldBeforeAnyAnswerThatShowsTheState) {
  const ConnectionId client = harness.Open(harness.Follower());
  harness.Submit(client, AddWatch{"/a", WatchKind::kPersistent, {}});
  harness.Write(client, 1, CreateOf("/a"));
  harness.Read(client, GetData{"/a"});
  harness.Settle();
  const std::vector<ServerMessage>& messages = harness.Messages(client);
  ASSERT_EQ(messages.size(), 5u);  // Welcome, reply, event, reply, reply
  EXPECT_TRUE(std::holds_alternative<Reply>(messages[1]));
  ASSERT_TRUE(std::holds_alternative<WatchEvent>(messages[2]));
  EXPECT_EQ(std::get<WatchEvent>(messages[2]).zxid,
            std::get<Reply>(messages[3]).zxid);
  EXPECT_TRUE(std::holds_alternative<Reply>(messages[4]));
}

// More than one output tells.
TEST(Watches, OfVeryManyAreToldOnceAndBeforeWhatShowsTheState) {
  Harness harness(1);
  const int leader = harness.Elect();
  std::vector<ConnectionId> watchers;
  for (size_t i = 0; i < FanOut::kAtOnce + 2; ++i) {
    watchers.push_back(harness.Open(leader));
    harness.Submit(watchers.back(), AddWatch{"/a", WatchKind::kPersistent, {}});
  }
  const ConnectionId last = watchers.back();
  harness.Write(watchers.front(), 1, CreateOf("/a"));
  harness.Write(last, 1, tree::SetDataRequest{"/a", "x"});
  harness.Read(last, GetData{"/a"});
  harness.Settle();
  const Strings both = {"1 /a", "3 /a"};
  for (const ConnectionId watcher : watchers) {
    EXPECT_EQ(EventsOf(harness, watcher), both) << watcher.value;
  }
  const std::vector<ServerMessage>& messages = harness.Messages(last);
  ASSERT_EQ(messages.size(), 6u);  // Welcome, reply, events, replies
  EXPECT_TRUE(std::holds_alternative<WatchEvent>(messages[3]));
  EXPECT_TRUE(std::holds_alternative<Reply>(messages[4]));
  EXPECT_TRUE(std::holds_alternative<Reply>(messages[5]));
}

TEST(Watches, OfVeryManyEndWithTheConnection) {
  Harness harness(1);
  const int leader = harness.Elect();
  std::vector<ConnectionId> watchers;
  for (size_t i = 0; i < FanOut::kAtOnce + 2; ++i) {
    watchers.push_back(harness.Open(leader));
    harness.Submit(watchers.back(), AddWatch{"/a", WatchKind::kPersistent, {}});
  }
  harness.HoldDisk(leader);
  harness.Write(watchers.front(), 1, CreateOf("/a"));
  harness.Settle();
  Replica& member = harness.member(leader);
  member.Written(std::get<WriteBatch>(harness.jobs(leader).back()).id);
  member.TakeOutput();
  ASSERT_TRUE(member.HasMoreOutput());
  // Its next connection sets its watches again, and then hears what it missed.
  harness.Disconnect(watchers.back());
  const ConnectionId next = harness.Resume(leader, watchers.back());
  harness.LetDiskGo(leader);
  ASSERT_TRUE(harness.WelcomeOf(next).has_value());
  EXPECT_EQ(EventsOf(harness, next), Strings());
}

std::vector<ConnectionId> OpenWatchersOfAll(Harness& harness, size_t count) {
  const int leader = harness.Elect();
  std::vector<ConnectionId> watchers;
  for (size_t i = 0; i < count; ++i) {
    watchers.push_back(harness.Open(leader));
    harness.Submit(watchers.back(), AddWatch{"/", WatchKind::kRecursive, {}});
  }
  harness.Settle();
  return watchers;
}

// Member 1 commits what it has proposed, and does not apply it yet.
void CommitHeld(Harness& harness) {
  harness.Settle();
  const Job& last = harness.jobs(1).back();
  harness.member(1).Written(std::get<WriteBatch>(last).id);
}

// A leader that told all at once was not heard of for seconds.
TEST(Watches, OfManyChangesAreToldInSeveralOutputs) {
  for (const size_t more : {size_t{0}, size_t{2}}) {
    Harness harness(1);
    const std::vector<ConnectionId> watchers =
        OpenWatchersOfAll(harness, FanOut::kAtOnce + more);
    const ConnectionId writer = watchers.back();
    harness.HoldDisk(1);
    Strings paths;
    for (int64_t i = 1; i <= 100; ++i) {
      paths.push_back(absl::StrCat("/", i));
      harness.Write(writer, i, CreateOf(paths.back()));
    }
    CommitHeld(harness);
    std::map<ConnectionId, Strings> told;
    size_t answers = 0;
    do {
      const Output output = harness.member(1).TakeOutput();
      EXPECT_LT(output.deliveries.size(), 15'000u);
      for (const Delivery& delivery : output.deliveries) {
        if (const auto* event = std::get_if<WatchEvent>(&delivery.message)) {
          told[delivery.connection].push_back(event->path);
        } else {
          EXPECT_EQ(told[writer].size(), ++answers);  // it was told first
        }
      }
    } while (harness.member(1).HasMoreOutput());
    EXPECT_EQ(answers, paths.size());
    for (const ConnectionId watcher : watchers) {
      EXPECT_EQ(told[watcher], paths) << watcher.value;
    }
  }
}

// One txn is applied, and told, in one output.
TEST(Watches, OfFarTooManyChangesAtOnceAreToldOfAGap) {
  Harness harness(1);
  const std::vector<ConnectionId> watchers = OpenWatchersOfAll(harness, 100);
  tree::MultiRequest multi;
  for (int i = 0; i < 3'000; ++i) {
    multi.ops.emplace_back(CreateOf(absl::StrCat("/", i)));
  }
  harness.Write(watchers.front(), 1, multi);
  harness.Settle();
  for (const ConnectionId watcher : watchers) {
    const std::vector<WatchEvent> events = harness.Events(watcher);
    ASSERT_FALSE(events.empty());
    EXPECT_LT(events.size(), 2'100u);
    EXPECT_TRUE(events.back().gap);
    EXPECT_EQ(events.back().path, "/");
    EXPECT_EQ(events.back().kind, WatchKind::kRecursive);
    EXPECT_EQ(events.back().zxid, harness.LastReply(watchers.front()).zxid);
  }
}

// What waits to be applied takes memory.
TEST(Watches, DoNotKeepAMemberEverFurtherBehind) {
  Options options;
  options.core.max_uncommitted_bytes = 80'000;
  options.core.retained_log_bytes = 1'000;
  Harness harness(1, options);
  const std::vector<ConnectionId> watchers =
      OpenWatchersOfAll(harness, FanOut::kAtOnce);
  harness.HoldDisk(1);
  int64_t written = 0;
  const auto write = [&] {
    for (int i = 0; i < 60; ++i) {
      const std::string path = absl::StrCat("/", ++written);
      harness.Write(watchers.front(), written,
                    CreateOf(path, std::string(1'000, 'x')));
    }
  };
  write();
  CommitHeld(harness);
  write();
  const Output output = harness.member(1).TakeOutput();
  EXPECT_LT(output.deliveries.size(), 15'000u);
  harness.member(1).Written(std::get<WriteBatch>(output.jobs.back()).id);
  EXPECT_GT(harness.member(1).TakeOutput().deliveries.size(), 25'000u);
}

TEST(Watches, AreNotToldToThoseWhoMayNotRead) {
  Harness harness(1);
  const int leader = harness.Elect();
  const ConnectionId stranger = harness.Open(leader);
  const ConnectionId owner = harness.Open(leader);
  harness.Submit(owner, AddIdentity{{"digest", "me:hash"}});
  for (const ConnectionId client : {stranger, owner}) {
    harness.Submit(client, AddWatch{"/secret", WatchKind::kPersistent, {}});
  }
  tree::CreateRequest create = CreateOf("/secret");
  create.acl = {{tree::kAllPermissions, {"digest", "me:hash"}}};
  harness.Write(owner, 1, create);
  harness.Settle();
  EXPECT_EQ(EventsOf(harness, owner), Strings{"1 /secret"});
  EXPECT_TRUE(EventsOf(harness, stranger).empty());
}

TEST(Watches, NeedPermissionOnlyIfTheyFireOnce) {
  Harness harness(1);
  const ConnectionId stranger = harness.Open(harness.Elect());
  tree::CreateRequest create = CreateOf("/secret");
  create.acl = {{tree::kAllPermissions, {"digest", "me:hash"}}};
  harness.Write(stranger, 1, create);
  const auto is_refused = [&](int64_t request) {
    harness.Settle();
    const absl::Status status = harness.ReplyTo(stranger, request).status;
    EXPECT_TRUE(status.ok() ||
                tree::ErrorCodeOf(status) == tree::ErrorCode::kNoAuth);
    return !status.ok();
  };
  const auto add = [&](WatchKind kind) {
    return harness.Submit(stranger, AddWatch{"/secret", kind, {}});
  };
  EXPECT_FALSE(is_refused(add(WatchKind::kPersistent)));
  EXPECT_FALSE(is_refused(add(WatchKind::kRecursive)));
  EXPECT_TRUE(is_refused(add(WatchKind::kData)));
  EXPECT_TRUE(is_refused(add(WatchKind::kChild)));
  EXPECT_TRUE(is_refused(harness.Read(stranger, Exists{"/secret", true})));
}

TEST(Watches, AreRemoved) {
  Harness harness(1);
  const ConnectionId client = harness.Open(harness.Elect());
  harness.Submit(client, AddWatch{"/a", WatchKind::kPersistent, {}});
  harness.Submit(client, AddWatch{"/a", WatchKind::kChild, {}});
  harness.Submit(client, RemoveWatch{"/a", WatchKind::kPersistent});
  const int64_t again =
      harness.Submit(client, RemoveWatch{"/a", WatchKind::kPersistent});
  harness.Submit(client, RemoveWatch{"/a", std::nullopt});
  harness.Settle();
  EXPECT_EQ(tree::ErrorCodeOf(harness.ReplyTo(client, again).status),
            tree::ErrorCode::kNoWatcher);
  EXPECT_TRUE(harness.LastReply(client).status.ok());
  EXPECT_EQ(harness.member(1).counters().watches, 0u);
}

TEST(Watches, EndWithTheConnection) {
  Harness harness(1);
  const ConnectionId client = harness.Open(harness.Elect());
  harness.Submit(client, AddWatch{"/a", WatchKind::kPersistent, {}});
  harness.Settle();
  size_t seen = 0;
  harness.member(1).ForEachWatch(
      [&](absl::string_view path, tree::SessionId session, uint8_t kinds) {
        EXPECT_EQ(path, "/a");
        EXPECT_EQ(session, harness.SessionOf(client));
        EXPECT_EQ(kinds, static_cast<uint8_t>(WatchKind::kPersistent));
        return ++seen > 0;
      });
  EXPECT_EQ(seen, 1u);
  harness.Disconnect(client);
  EXPECT_EQ(harness.member(1).counters().watches, 0u);
}

TEST_F(WatchesOfThree, AreResumedWithoutAGap) {
  const ConnectionId client = harness.Open(harness.Follower());
  const ConnectionId writer = harness.Open(leader);
  harness.Submit(client, AddWatch{"/a", WatchKind::kPersistent, {}});
  harness.Write(writer, 1, CreateOf("/a"));
  harness.Settle();
  const consensus::Zxid seen = harness.Events(client).back().zxid;
  harness.Disconnect(client);
  harness.Write(writer, 2, tree::SetDataRequest{"/a", "1"});
  harness.Write(writer, 3, CreateOf("/a/b"));
  harness.Write(writer, 4, tree::SetDataRequest{"/a", "2"});
  harness.Settle();

  const ConnectionId again = harness.Resume(leader, client);
  AddWatch all{"/a", WatchKind::kPersistent, seen};
  AddWatch once{"/a", WatchKind::kData, seen};
  AddWatch below{"/", WatchKind::kRecursive, seen};
  harness.Submit(again, all);
  harness.Submit(again, once);
  harness.Submit(again, below);
  harness.Settle();
  EXPECT_EQ(EventsOf(harness, again),
            (Strings{"3 /a", "4 /a", "3 /a",       // persistent
                     "3 /a",                       // one-shot: the first
                     "3 /a", "1 /a/b", "3 /a"}));  // recursive
  const std::vector<ServerMessage>& messages = harness.Messages(again);
  EXPECT_TRUE(std::holds_alternative<Reply>(messages[4]));  // behind its events
  harness.Write(writer, 5, tree::SetDataRequest{"/a", "3"});
  harness.Settle();
  EXPECT_EQ(EventsOf(harness, again).size(), 8u);  // told once of one event
}

// One output must not look through the whole history for thousands of watches.
TEST(Watches, AreResumedOverSeveralOutputsWithoutAGap) {
  Harness harness(1);
  const int leader = harness.Elect();
  const ConnectionId writer = harness.Open(leader);
  const ConnectionId client = harness.Open(leader);
  const consensus::Zxid seen = harness.member(leader).state().applied();
  // The events match the watch, but the client may not read their znodes.
  harness.Submit(writer, AddIdentity{{"digest", "me:hash"}});
  for (int i = 0; i < 5; ++i) {
    tree::MultiRequest multi;
    for (int j = 0; j < 4'000; ++j) {
      tree::CreateRequest create = CreateOf(absl::StrCat("/", i, "-", j));
      create.acl = {{tree::kAllPermissions, {"digest", "me:hash"}}};
      multi.ops.emplace_back(std::move(create));
    }
    harness.Write(writer, i + 1, std::move(multi));
    harness.Settle();
    ASSERT_TRUE(harness.LastReply(writer).status.ok());
  }
  const AddWatch resumed{"/", WatchKind::kRecursive, seen};
  harness.Submit(client, resumed);
  harness.Settle();
  EXPECT_TRUE(harness.Events(client).empty());
  for (int i = 0; i < 20; ++i) harness.Submit(client, resumed);
  const size_t at_once = harness.member(leader).TakeOutput().deliveries.size();
  EXPECT_LT(at_once, 15u);
  harness.Settle();
  EXPECT_TRUE(harness.Events(client).empty());
  EXPECT_EQ(harness.Replies(client).size() + at_once, 21u);
}

TEST(Watches, SayWhenTheMemberDoesNotRememberSoFar) {
  Options options;
  options.watch_history_bytes = 1'000;
  Harness harness(1, options);
  const int leader = harness.Elect();
  const ConnectionId client = harness.Open(leader);
  harness.Write(client, 1, CreateOf("/a"));
  harness.Settle();
  const consensus::Zxid seen = harness.LastReply(client).zxid;
  for (int64_t i = 2; i < 30; ++i) {
    harness.Write(client, i, tree::SetDataRequest{"/a", "x"});
  }
  harness.Settle();
  harness.Submit(client, AddWatch{"/a", WatchKind::kPersistent, seen});
  harness.Submit(client, AddWatch{"/a", WatchKind::kData, seen});
  harness.Settle();
  const std::vector<WatchEvent> events = harness.Events(client);
  ASSERT_EQ(events.size(), 2u);
  EXPECT_TRUE(events[0].gap);
  EXPECT_EQ(events[0].kind, WatchKind::kPersistent);
  EXPECT_TRUE(events[1].gap);
  EXPECT_EQ(events[1].kind, WatchKind::kData);
  EXPECT_EQ(events[0].zxid, harness.member(leader).state().applied());
  // The persistent one is left, the one-shot is not.
  harness.Submit(client, RemoveWatch{"/a", WatchKind::kPersistent});
  harness.Settle();
  EXPECT_TRUE(harness.LastReply(client).status.ok());
  EXPECT_EQ(harness.member(leader).counters().watches, 0u);
}

TEST(Watches, AreBounded) {
  Options options;
  options.max_watches = 2;
  Harness harness(1, options);
  const ConnectionId client = harness.Open(harness.Elect());
  harness.Submit(client, AddWatch{"/a", WatchKind::kPersistent, {}});
  harness.Read(client, GetChildren{"/", true});
  const int64_t third = harness.Read(client, Exists{"/b", true});
  const int64_t fourth =
      harness.Submit(client, AddWatch{"/c", WatchKind::kPersistent, {}});
  const int64_t bad =
      harness.Submit(client, AddWatch{"no path", tree::WatchKind::kData, {}});
  harness.Settle();
  for (const int64_t tag : {third, fourth}) {
    EXPECT_EQ(ErrorKindOf(harness.ReplyTo(client, tag).status),
              ErrorKind::kOverloaded);
    EXPECT_TRUE(harness.ReplyTo(client, tag).not_taken);
  }
  EXPECT_EQ(tree::ErrorCodeOf(harness.ReplyTo(client, bad).status),
            tree::ErrorCode::kBadArguments);
}

}  // namespace
}  // namespace quorate::replica
