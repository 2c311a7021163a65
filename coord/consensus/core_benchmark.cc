// What consensus costs by itself: no disk, no network, no encoding.
//
//   bazel run //coord/consensus:core_benchmark

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "benchmark/benchmark.h"
#include "coord/base/bytes.h"
#include "coord/base/check.h"
#include "coord/base/ids.h"
#include "coord/base/zxid.h"
#include "coord/consensus/core.h"
#include "coord/consensus/log/durable_state.h"
#include "coord/consensus/log/record.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/consensus/membership/limits.h"
#include "coord/consensus/membership/quorum.h"
#include "coord/consensus/message.h"
#include "coord/consensus/options.h"
#include "coord/consensus/output.h"

namespace quorate::consensus {
namespace {

constexpr EnsembleId kEnsemble = {7, 7};

// Cores whose disks and network take no time. The first one leads.
class Ensemble {
 public:
  explicit Ensemble(uint64_t voters) {
    std::vector<Member> members;
    for (uint64_t id = 1; id <= voters; ++id) {
      members.push_back({{id}, {100 + id}, AddressOf(id), true, false});
    }
    const auto founded = std::make_shared<const Configuration>(
        Configuration::Found(kEnsemble, members, Limits()));
    for (uint64_t id = 1; id <= voters; ++id) {
      DurableState disk;
      disk.hard_state.ensemble = kEnsemble;
      disk.hard_state.member = {id};
      disk.hard_state.incarnation = {100 + id};
      disk.log.push_back(
          {kFoundingZxid, RecordKind::kFounding, nullptr, founded});
      Options options;
      options.address = AddressOf(id);
      cores_.push_back(std::make_unique<Core>(options, disk, id));
    }
    leader().Tick(2 * leader().options().election_ms);
    Settle();
    QUORATE_CHECK(leader().IsLeader());
  }

  Core& leader() { return *cores_[0]; }

  // Until nobody has anything to say.
  void Settle() {
    for (bool busy = true; busy;) {
      busy = false;
      for (const std::unique_ptr<Core>& core : cores_) busy |= Drive(*core);
    }
  }

  // As if a snapshot had been taken, so that the log stays short.
  void Compact() {
    for (const std::unique_ptr<Core>& core : cores_) {
      const ConfigurationHistory::Entry entry =
          core->ConfigurationAt(core->applied());
      core->SnapshotTaken(
          {core->applied(), entry.configuration, entry.zxid, 1});
    }
  }

 private:
  static std::string AddressOf(uint64_t id) { return absl::StrCat("m:", id); }

  bool Drive(Core& core) {
    Output output = core.TakeOutput();
    if (output.persist_id != 0) core.Persisted(output.persist_id);
    for (const Envelope& envelope : output.messages) {
      cores_[envelope.to.value - 1]->Step(envelope);
    }
    return output.persist_id != 0 || !output.messages.empty();
  }

  std::vector<std::unique_ptr<Core>> cores_;
};

// From proposing a group until all have applied it, at all members together.
void BM_Commit(benchmark::State& state) {
  Ensemble ensemble(static_cast<uint64_t>(state.range(0)));
  const Bytes payload = MakeBytes(std::string(100, 'x'));
  int64_t since = 0;
  for (auto _ : state) {
    for (int64_t i = 0; i < state.range(1); ++i) {
      QUORATE_CHECK(ensemble.leader().Propose(payload).ok());
    }
    ensemble.Settle();
    since += state.range(1);
    if (since < 200'000) continue;
    state.PauseTiming();
    ensemble.Compact();
    since = 0;
    state.ResumeTiming();
  }
  state.SetItemsProcessed(state.iterations() * state.range(1));
}
BENCHMARK(BM_Commit)
    ->ArgNames({"voters", "group"})
    ->ArgsProduct({{3, 5}, {1, 16, 256}});

void BM_MajorityZxid(benchmark::State& state) {
  std::vector<MemberId> voters;
  for (int64_t id = 1; id <= state.range(0); ++id) {
    voters.push_back({static_cast<uint64_t>(id)});
  }
  for (auto _ : state) {
    benchmark::DoNotOptimize(MajorityZxid(voters, [](MemberId id) {
      return Zxid(1, static_cast<uint32_t>(id.value * 7919 % 31));
    }));
  }
}
BENCHMARK(BM_MajorityZxid)->ArgName("voters")->Arg(3)->Arg(5)->Arg(9);

}  // namespace
}  // namespace quorate::consensus
