// Txns, watches and snapshots on a tree of 10,000 znodes of 100 bytes.

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/strings/str_cat.h"
#include "benchmark/benchmark.h"
#include "coord/base/check.h"
#include "coord/tree/acl.h"
#include "coord/tree/event.h"
#include "coord/tree/snapshot/snapshot.h"
#include "coord/tree/state_machine.h"
#include "coord/tree/txn/outstanding.h"
#include "coord/tree/txn/request.h"
#include "coord/tree/txn/txn.h"
#include "coord/tree/watches.h"

namespace quorate::tree {
namespace {

constexpr int kZnodes = 10'000;

struct FilledTree {
  FilledTree() {
    for (int i = 0; i < kZnodes; ++i) {
      // Neighbours in this list are not neighbours in the tree.
      paths.push_back(absl::StrCat("/key-", i * 7919 % kZnodes));
      Txn txn;
      txn.body = CreateTxn{paths.back(), data, OpenAcl(), 0};
      QUORATE_CHECK(machine.Apply(machine.applied().Next(), txn).ok());
    }
  }

  std::string Save() {
    Snapshot snapshot(machine);
    std::string stream;
    while (snapshot.Next(64 << 10, stream)) {
    }
    return stream;
  }

  const std::string data = std::string(100, 'x');
  std::vector<std::string> paths;
  StateMachine machine;
};

// The leader turns a setData into a txn, and later forgets it.
void CheckTxn(benchmark::State& state) {
  const FilledTree filled;
  Outstanding outstanding(filled.machine);
  Request request;
  auto& set = request.body.emplace<SetDataRequest>();
  set.data = filled.data;
  Zxid zxid = filled.machine.applied();
  for (size_t i = 0; state.KeepRunning(); ++i) {
    set.path = filled.paths[i % kZnodes];
    zxid = zxid.Next();
    QUORATE_CHECK(outstanding.Prepare(zxid, request).status.ok());
    outstanding.OnApplied(zxid);
  }
}
BENCHMARK(CheckTxn);

void ApplyTxn(benchmark::State& state) {
  FilledTree filled;
  Txn txn;
  auto& set = txn.body.emplace<SetDataTxn>();
  set.data = filled.data;
  for (size_t i = 0; state.KeepRunning(); ++i) {
    set.path = filled.paths[i % kZnodes];
    set.version = static_cast<int32_t>(i / kZnodes + 1);
    QUORATE_CHECK(
        filled.machine.Apply(filled.machine.applied().Next(), txn).ok());
  }
}
BENCHMARK(ApplyTxn);

// Sessions set a one-shot watch on one znode, and a change fires them all.
void SetAndFireWatch(benchmark::State& state) {
  const int64_t sessions = state.range(0);
  const TreeEvent event = {EventType::kDataChanged, "/key", Zxid(1, 1), {}};
  Watches watches;
  while (state.KeepRunningBatch(sessions)) {
    for (int64_t id = 1; id <= sessions; ++id) {
      watches.Add({id}, event.path, WatchKind::kData);
    }
    QUORATE_CHECK(std::ssize(watches.Fire({&event, 1}).at(0).sessions) ==
                  sessions);
  }
}
BENCHMARK(SetAndFireWatch)->ArgName("sessions")->Arg(1)->Arg(1'000);

// Applies a txn, and returns how many of its events have fired a watch.
size_t ApplyAndFire(StateMachine& machine, Watches& watches, const Txn& txn) {
  const auto applied = machine.Apply(machine.applied().Next(), txn);
  QUORATE_CHECK(applied.ok());
  return watches.Fire(applied->events).size();
}

// No change of the children of /p fires these watches.
Watches IdleWatches(int64_t sessions) {
  Watches watches;
  for (int64_t id = 1; id <= sessions; ++id) {
    watches.Add({id}, "/p", WatchKind::kData);
  }
  return watches;
}

Txn CreationOf(std::string path) {
  Txn txn;
  txn.body = CreateTxn{std::move(path), "", OpenAcl(), 0};
  return txn;
}

// One txn deletes /p with its 90,000 children. Only the last events fire.
void DeleteSubtree(benchmark::State& state) {
  StateMachine machine;
  Txn deletion;
  deletion.body = DeleteRecursiveTxn{"/p"};
  while (state.KeepRunning()) {
    state.PauseTiming();
    Watches watches;
    ApplyAndFire(machine, watches, CreationOf("/p"));
    for (int i = 0; i < 90'000; ++i) {
      ApplyAndFire(machine, watches, CreationOf(absl::StrCat("/p/", i)));
    }
    watches = IdleWatches(state.range(0));
    const size_t firings = watches.size() > 0 ? 1 : 0;
    state.ResumeTiming();
    QUORATE_CHECK(ApplyAndFire(machine, watches, deletion) == firings);
  }
}
BENCHMARK(DeleteSubtree)
    ->ArgName("idle_watches")
    ->Arg(0)
    ->Arg(5'000)
    ->Unit(benchmark::kMillisecond);

// Txns create and delete a child of /p in turn.
void WriteChild(benchmark::State& state) {
  StateMachine machine;
  Watches watches;
  ApplyAndFire(machine, watches, CreationOf("/p"));
  watches = IdleWatches(state.range(0));
  const Txn creation = CreationOf("/p/child");
  Txn deletion;
  deletion.body = DeleteTxn{"/p/child"};
  while (state.KeepRunningBatch(2)) {
    QUORATE_CHECK(ApplyAndFire(machine, watches, creation) == 0);
    QUORATE_CHECK(ApplyAndFire(machine, watches, deletion) == 0);
  }
}
BENCHMARK(WriteChild)->ArgName("idle_watches")->Arg(0)->Arg(5'000);

void SaveZnode(benchmark::State& state) {
  FilledTree filled;
  while (state.KeepRunningBatch(kZnodes)) {
    QUORATE_CHECK(filled.Save().size() > kZnodes * filled.data.size());
  }
}
BENCHMARK(SaveZnode);

// This includes freeing the loaded tree.
void LoadZnode(benchmark::State& state) {
  const std::string stream = FilledTree().Save();
  while (state.KeepRunningBatch(kZnodes)) {
    SnapshotLoader loader;
    QUORATE_CHECK(loader.Append(stream).ok());
    QUORATE_CHECK(loader.Finish().ok());
  }
}
BENCHMARK(LoadZnode);

}  // namespace
}  // namespace quorate::tree
