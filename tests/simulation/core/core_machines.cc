#include "tests/simulation/core/core_machines.h"

#include <optional>
#include <string>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "coord/base/bytes.h"
#include "coord/base/check.h"
#include "coord/consensus/life_cycle/rescue.h"
#include "tests/simulation/core/planned_start.h"

namespace quorate::simulation {

CoreMachines::CoreMachines(Cluster& cluster) : cluster_(cluster) {
  cluster_.DropChecks();
}

int CoreMachines::Add(const Flags& flags) {
  const int index =
      cluster_.Add({flags.id, flags.address, flags.manifest, flags.seeds});
  cluster_.member(index).ObserveApplying(
      [this, index](const AppliedState& state,
                    const consensus::Record& record) {
        OnApply(index, state, record);
      });
  return index;
}

void CoreMachines::Start(int index) { QUORATE_CHECK(TryStart(index)); }

bool CoreMachines::TryStart(int index) {
  unanswered_.erase(index);
  return StartByPlan(cluster_, index);
}

bool CoreMachines::Restart(int index, start::OperatorOrder order) {
  unanswered_.erase(index);
  return RestartByPlan(cluster_, index, order);
}

void CoreMachines::Wipe(int index, const Flags& flags) {
  cluster_.Wipe(index);
  SetFlags(index, flags);
}

void CoreMachines::SetFlags(int index, const Flags& flags) {
  cluster_.member(index).spec() = {flags.id, flags.address, flags.manifest,
                                   flags.seeds};
}

void CoreMachines::Damage(int index) {
  cluster_.member(index).disk().Rot(cluster_.random());
}

// A core has no wall clock, so only its pace can differ.
void CoreMachines::SkewClock(int index) {
  cluster_.SetClockDrift(index, cluster_.random().Between(-50'000, 50'000));
}

EnsembleId CoreMachines::RestoreBackup(int index, const Disk& backup,
                                       bool is_drill) {
  Restore(index, backup);
  const EnsembleId id = Rescue(index, is_drill);
  if (id.IsNone()) cluster_.Wipe(index);
  return id;
}

EnsembleId CoreMachines::Rescue(int index, bool is_drill) {
  Disk& disk = cluster_.member(index).disk();
  const EnsembleId id = {cluster_.random().Next(), 1};
  std::optional<consensus::Drill> drill;
  if (is_drill) drill.emplace();
  auto rescued = consensus::RescueMember(disk.Recover().value(), id, drill);
  if (!rescued.ok()) return {};
  disk.Rewrite(*std::move(rescued));
  return id;
}

void CoreMachines::WriteAsClient(int index, uint64_t write) {
  unanswered_[index].insert(write);
  cluster_.Propose(index, MakeBytes(absl::StrCat(write))).IgnoreError();
}

void CoreMachines::OnApply(int index, AppliedState state,
                           const consensus::Record& record) {
  Origin origin = {.previous_hash = state.hash};
  if (record.payload == nullptr ||
      !absl::SimpleAtoi(*record.payload, &origin.write)) {
    origin.write = 0;
  }
  state.Apply(record);
  origins_[state.hash] = origin;
  if (unanswered_[index].erase(origin.write) > 0) {
    acknowledgements_.push_back(
        {cluster_.member(index).ensemble(), origin.write});
  }
}

std::set<uint64_t> CoreMachines::WritesAt(int index) const {
  std::set<uint64_t> writes;
  for (auto origin = origins_.find(cluster_.member(index).applied().hash);
       origin != origins_.end();
       origin = origins_.find(origin->second.previous_hash)) {
    writes.insert(origin->second.write);
  }
  return writes;
}

}  // namespace quorate::simulation
