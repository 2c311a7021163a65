// The consensus core by itself, without a disk, a network or an encoding.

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
#include "coord/base/zxid.h"
#include "coord/consensus/core.h"
#include "coord/consensus/log/durable_state.h"
#include "coord/consensus/log/record.h"
#include "coord/consensus/membership/admission.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/consensus/membership/limits.h"
#include "coord/consensus/state/message.h"
#include "coord/consensus/state/options.h"
#include "coord/consensus/state/output.h"
#include "coord/consensus/testing/test_facts.h"

namespace quorate::consensus {
namespace {

Member Host(uint64_t id) {
  return {{id}, {100 + id}, absl::StrCat("host:", id), false, false};
}

Configuration OfVoters(uint64_t count) {
  std::vector<Member> members;
  for (uint64_t id = 1; id <= count; ++id) members.push_back(Host(id));
  Limits limits;
  limits.stabilisation_ms = 1'000;
  return Configuration::Found({1, 2}, members, limits);
}

MembershipChange NextChange(const Configuration& configuration) {
  MembershipChange change;
  change.change_id = configuration.version() + 1;
  change.expected_version = configuration.version();
  return change;
}

// Seasoned voters whose disks and network take no time. The first one leads.
class InstantEnsemble {
 public:
  explicit InstantEnsemble(uint64_t voters) {
    const auto founded =
        std::make_shared<const Configuration>(OfVoters(voters));
    for (const Member& member : founded->members()) {
      DurableState disk;
      disk.hard_state.ensemble = founded->ensemble();
      disk.hard_state.member = member.id;
      disk.hard_state.incarnation = member.incarnation;
      disk.log.push_back(
          {kFoundingZxid, RecordKind::kFounding, nullptr, founded});
      Options options;
      options.address = member.address;
      cores_.push_back(std::make_unique<Core>(options, disk, member.id.value));
    }
    leader().Tick(2 * leader().state().options().election_ms);
    for (int64_t ms = 0; ms <= founded->limits().stabilisation_ms; ms += 100) {
      Settle();
      leader().Tick(100);
    }
    Settle();
    QUORATE_CHECK(leader().state().IsLeader());
  }

  Core& leader() { return *cores_[0]; }

  void Propose() { QUORATE_CHECK(leader().Propose(payload_).ok()); }

  // Delivers messages until none is left. If `held` is given, those for the
  // leader are appended to it instead.
  void Settle(std::vector<Envelope>* held = nullptr) {
    for (bool busy = true; busy;) {
      busy = false;
      for (const std::unique_ptr<Core>& core : cores_) {
        Output output = core->TakeOutput();
        if (output.persist_id != 0) core->Persisted(output.persist_id);
        busy |= output.persist_id != 0 || !output.messages.empty();
        for (Envelope& envelope : output.messages) {
          if (held != nullptr && envelope.to.value == 1) {
            held->push_back(std::move(envelope));
          } else {
            cores_[envelope.to.value - 1]->Step(envelope);
          }
        }
      }
    }
  }

  // Shortens the logs, as a snapshot does.
  void Compact() {
    for (const std::unique_ptr<Core>& core : cores_) {
      SnapshotMeta meta =
          core->state().DescribeSnapshot(core->state().applied());
      meta.size_bytes = 1;
      core->SnapshotTaken(meta);
    }
  }

 private:
  const Bytes payload_ = MakeBytes(std::string(100, 'x'));
  std::vector<std::unique_ptr<Core>> cores_;
};

// The work of three members together, from proposing a group to its commit.
void Replicate(benchmark::State& state) {
  InstantEnsemble ensemble(3);
  const int64_t group = state.range(0);
  int64_t logged = 0;
  while (state.KeepRunningBatch(group)) {
    for (int64_t i = 0; i < group; ++i) ensemble.Propose();
    ensemble.Settle();
    logged += group;
    if (logged % (1 << 16) == 0) ensemble.Compact();
  }
  QUORATE_CHECK(ensemble.leader().state().commit() ==
                ensemble.leader().state().log().last());
}
BENCHMARK(Replicate)->ArgName("group")->Arg(1)->Arg(64);

// The leader's work on the four acknowledgements of a record. A joint quorum
// ends with the commit of its own record, so the acknowledgements of earlier
// records are held back until it has begun.
void Commit(benchmark::State& state, bool joint) {
  constexpr int kRecords = 32;
  std::unique_ptr<InstantEnsemble> ensemble;
  std::vector<Envelope> acks;
  while (state.KeepRunningBatch(kRecords)) {
    state.PauseTiming();
    ensemble = std::make_unique<InstantEnsemble>(5);
    Core& leader = ensemble->leader();
    MembershipChange change = NextChange(leader.state().configuration());
    change.remove.push_back({5});
    if (joint) leader.ChangeMembership(change);
    std::vector<Envelope> confirmations;
    ensemble->Settle(&confirmations);
    acks.clear();
    for (int i = 0; i < kRecords; ++i) {
      ensemble->Propose();
      ensemble->Settle(&acks);
    }
    const Zxid last = leader.state().log().last();
    for (const Envelope& envelope : confirmations) leader.Step(envelope);
    leader.TakeOutput();
    QUORATE_CHECK(acks.size() == size_t{4} * kRecords);
    QUORATE_CHECK(leader.state().configuration().IsJoint() == joint);
    state.ResumeTiming();

    for (const Envelope& envelope : acks) leader.Step(envelope);
    QUORATE_CHECK(leader.state().commit() == last);
  }
}
BENCHMARK_CAPTURE(Commit, plain, false);
BENCHMARK_CAPTURE(Commit, joint, true);

// The decision on a promotion, which passes all rules.
void Admit(benchmark::State& state) {
  const Configuration five = OfVoters(5);
  MembershipChange join = NextChange(five);
  join.add_learners.push_back(Host(6));
  const AdmissionFacts facts = Healthy(five.Enter(join).value());
  MembershipChange change = NextChange(*facts.configuration);
  change.promote.push_back({6});
  while (state.KeepRunning()) {
    QUORATE_CHECK(DecideAdmission(change, facts).outcome ==
                  AdmissionDecision::Outcome::kAccepted);
  }
}
BENCHMARK(Admit);

}  // namespace
}  // namespace quorate::consensus
