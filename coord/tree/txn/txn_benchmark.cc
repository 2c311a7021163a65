// The steps of a write and of a read that touch the tree, each by itself.
//
//   bazel run //coord/tree:txn_benchmark
//
// What a million znodes cost: tree_benchmark.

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
#include "coord/tree/session_id.h"
#include "coord/tree/state_machine.h"
#include "coord/tree/tree.h"
#include "coord/tree/txn/txn.h"
#include "coord/tree/txn/txn_codec.h"
#include "coord/tree/watches.h"

namespace quorate::tree {
namespace {

constexpr int kNodes = 10'000;
const std::string* const kData = new std::string(100, 'x');

const std::string& PathOf(int64_t i) {
  static const auto& paths = *[] {
    auto* made = new std::vector<std::string>();
    for (int key = 0; key < kNodes; ++key) {
      made->push_back(absl::StrCat("/bench/key-", key));
    }
    return made;
  }();
  return paths[static_cast<size_t>(i * 7919 % kNodes)];
}

Txn SetOf(int64_t i, int32_t version) {
  Txn txn;
  txn.session = {42};
  txn.request_id = i + 1;
  txn.acked_through = i;
  txn.time_ms = 1'600'000'000'000;
  txn.body = SetDataTxn{PathOf(i), *kData, version};
  return txn;
}

void BM_EncodeTxn(benchmark::State& state) {
  const Txn txn = SetOf(7, 1);
  for (auto _ : state) benchmark::DoNotOptimize(EncodeTxn(txn));
}
BENCHMARK(BM_EncodeTxn);

void BM_DecodeTxn(benchmark::State& state) {
  const std::string bytes = EncodeTxn(SetOf(7, 1));
  for (auto _ : state) benchmark::DoNotOptimize(DecodeTxn(bytes));
}
BENCHMARK(BM_DecodeTxn);

void Fill(StateMachine& machine) {
  const auto create = [&machine](std::string path) {
    Txn txn;
    txn.body = CreateTxn{std::move(path), *kData, OpenAcl(), 0};
    QUORATE_CHECK(machine.Apply(machine.applied().Next(), txn).ok());
  };
  create("/bench");
  for (int i = 0; i < kNodes; ++i) create(PathOf(i));
}

void BM_Apply(benchmark::State& state) {
  StateMachine machine;
  Fill(machine);
  Txn txn = SetOf(0, 0);
  txn.session = {};
  txn.request_id = txn.acked_through = 0;
  int64_t i = 0;
  for (auto _ : state) {
    auto& set = std::get<SetDataTxn>(txn.body);
    set.path = PathOf(++i % kNodes);
    set.version = static_cast<int32_t>(i / kNodes) + 1;
    benchmark::DoNotOptimize(machine.Apply(machine.applied().Next(), txn));
  }
}
BENCHMARK(BM_Apply);

void BM_Read(benchmark::State& state) {
  StateMachine machine;
  Fill(machine);
  const Tree& tree = machine.tree();
  int64_t i = 0;
  for (auto _ : state) {
    const std::string path = PathOf(++i % kNodes);
    benchmark::DoNotOptimize(tree.ImageOf(path, *tree.Find(path)));
  }
}
BENCHMARK(BM_Read);

// One change, and so many sessions that watch the znode.
void BM_FireWatches(benchmark::State& state) {
  StateMachine machine;
  Watches watches;
  for (int64_t i = 1; i <= state.range(0); ++i) {
    watches.Add({i}, "/bench", WatchKind::kPersistent);
  }
  const TreeEvent event = {EventType::kDataChanged, "/bench", Zxid(1, 1),
                           machine.tree().AclOf(machine.tree().root())};
  for (auto _ : state) benchmark::DoNotOptimize(watches.Fire({event}));
  state.SetItemsProcessed(state.iterations() * state.range(0));
}
BENCHMARK(BM_FireWatches)->Arg(1)->Arg(1'000)->Arg(100'000);

}  // namespace
}  // namespace quorate::tree
