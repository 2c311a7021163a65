// The replay of missed deletions after a reconnect, in the C++ client and in a
// member.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "benchmark/benchmark.h"
#include "coord/base/check.h"
#include "coord/base/zxid.h"
#include "coord/client/testing/core_harness.h"
#include "coord/client/types.h"
#include "coord/replica/options.h"
#include "coord/replica/watches/watch_history.h"
#include "coord/tree/acl.h"
#include "coord/tree/event.h"
#include "coord/tree/watches.h"
#include "proto/coord/v1/coord.pb.h"

namespace quorate {
namespace {

// Neighbours in this list are not neighbours in the tree.
std::vector<std::string> JobPaths(int64_t count) {
  std::vector<std::string> paths;
  paths.reserve(count);
  for (int64_t i = 0; i < count; ++i) {
    paths.push_back(absl::StrCat("/jobs/job-",
                                 absl::Dec(i * 7919 % count, absl::kZeroPad6)));
  }
  return paths;
}

void WithDeletions(benchmark::internal::Benchmark* benchmark) {
  benchmark->ArgName("deletions")->Arg(6'000)->Arg(60'000);
  benchmark->Unit(benchmark::kMillisecond);
}

// A session whose connection breaks during one transaction that deletes jobs.
class ReplayedSession {
 public:
  ReplayedSession() { harness_.Welcome(); }

  void Watch(const std::string& path, client::WatchKind kind) {
    harness_.core.SubmitWatch(path, kind);
    harness_.Pump();
    harness_.AnswerOk(1);
  }

  void GiveEvents(coord::v1::EventType type,
                  const std::vector<std::string>& paths) {
    for (const std::string& path : paths) harness_.GiveEvent(type, path, kZxid);
  }

  void BreakConnection() {
    harness_.BreakConnection();
    harness_.AdvanceToConnect();
    harness_.TakeNotices();
  }

  // Calls `replay` with the path of each watch that the session adds again.
  // Returns how many events the handlers get.
  template <typename Replay>
  int64_t Resume(Replay replay) {
    harness_.Welcome(kZxid);
    while (!harness_.requests.empty()) {
      replay(std::string(harness_.requests.front().add_watch().path()));
      harness_.AnswerOk(kZxid);
    }
    return std::ssize(harness_.TakeFirings());
  }

 private:
  static constexpr uint64_t kZxid = 2;

  client::CoreHarness harness_;
};

enum class Watching { kParent, kOverlapping, kEachZnode, kPartlyDelivered };

void ClientReplay(benchmark::State& state, Watching watching) {
  const std::vector<std::string> paths = JobPaths(state.range(0));
  std::optional<ReplayedSession> session;
  while (state.KeepRunning()) {
    state.PauseTiming();
    session.emplace();
    if (watching == Watching::kEachZnode) {
      for (const std::string& path : paths) {
        session->Watch(path, client::WatchKind::kData);
      }
    } else {
      session->Watch("/jobs", client::WatchKind::kRecursive);
    }
    const bool overlaps = watching == Watching::kOverlapping;
    if (overlaps) session->Watch("/", client::WatchKind::kRecursive);
    const bool also_creates = watching == Watching::kPartlyDelivered;
    if (also_creates) session->GiveEvents(coord::v1::EVENT_TYPE_CREATED, paths);
    session->BreakConnection();
    state.ResumeTiming();

    const int64_t delivered = session->Resume([&](const std::string& path) {
      if (also_creates) {
        session->GiveEvents(coord::v1::EVENT_TYPE_CREATED, paths);
      }
      if (watching == Watching::kEachZnode) {
        session->GiveEvents(coord::v1::EVENT_TYPE_DELETED, {path});
      } else {
        session->GiveEvents(coord::v1::EVENT_TYPE_DELETED, paths);
      }
    });
    QUORATE_CHECK(delivered == std::ssize(paths) * (overlaps ? 2 : 1));
  }
}
BENCHMARK_CAPTURE(ClientReplay, parent, Watching::kParent)
    ->Apply(WithDeletions);
BENCHMARK_CAPTURE(ClientReplay, overlapping, Watching::kOverlapping)
    ->Apply(WithDeletions);
BENCHMARK_CAPTURE(ClientReplay, each_znode, Watching::kEachZnode)
    ->Apply(WithDeletions);
BENCHMARK_CAPTURE(ClientReplay, partly_delivered, Watching::kPartlyDelivered)
    ->Apply(WithDeletions);

// Adds the events of deleting `paths`, from zxid 1:1 on.
void AddDeletions(const std::vector<std::string>& paths, bool is_one_txn,
                  replica::WatchHistory& history) {
  const auto acl = std::make_shared<const tree::Acl>(tree::OpenAcl());
  consensus::Zxid zxid(1, 1);
  tree::TreeEvents events;
  for (const std::string& path : paths) {
    events.push_back({tree::EventType::kDeleted, path, zxid, acl});
    events.push_back({tree::EventType::kChildrenChanged, "/jobs", zxid, acl});
    if (is_one_txn) continue;
    history.Add(events);
    events.clear();
    zxid = zxid.Next();
  }
  history.Add(events);
}

// Each of 20,000 recursive watches has missed at most one of the deletions.
void MemberReplay(benchmark::State& state, bool is_one_txn) {
  const std::vector<std::string> paths = JobPaths(state.range(0));
  const std::vector<std::string> watched = JobPaths(20'000);
  std::optional<replica::WatchHistory> history;
  while (state.KeepRunning()) {
    state.PauseTiming();
    history.emplace(replica::Options().watch_history_bytes);
    AddDeletions(paths, is_one_txn, *history);
    state.ResumeTiming();

    size_t replayed = 0;
    for (const std::string& path : watched) {
      replayed +=
          history->After({}, path, tree::WatchKind::kRecursive).value().size();
    }
    QUORATE_CHECK(replayed == std::min(paths.size(), watched.size()));
  }
}
BENCHMARK_CAPTURE(MemberReplay, one_txn, true)->Apply(WithDeletions);
BENCHMARK_CAPTURE(MemberReplay, many_txns, false)->Apply(WithDeletions);

// A write adds its event to a history that is full.
void RecordEvent(benchmark::State& state) {
  replica::WatchHistory history(replica::Options().watch_history_bytes);
  tree::TreeEvent event = {tree::EventType::kDataChanged, "/jobs/job-000000",
                           consensus::Zxid(1, 0),
                           std::make_shared<const tree::Acl>(tree::OpenAcl())};
  const auto record = [&] {
    event.zxid = event.zxid.Next();
    history.Add({&event, 1});
  };
  while (history.since().IsNone()) record();
  while (state.KeepRunning()) record();
}
BENCHMARK(RecordEvent);

}  // namespace
}  // namespace quorate
