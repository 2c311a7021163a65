// CoreMachines: the members of a Cluster as the machines of a Site (site.h).

#ifndef QUORATE_TESTS_SIMULATION_CORE_CORE_MACHINES_H_
#define QUORATE_TESTS_SIMULATION_CORE_CORE_MACHINES_H_

#include <cstdint>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "coord/base/ids.h"
#include "coord/consensus/state/core_state.h"
#include "tests/simulation/common/site.h"
#include "tests/simulation/core/cluster.h"

namespace quorate::simulation {

class CoreMachines {
 public:
  // Drops the cluster's checks, which expect one history.
  explicit CoreMachines(Cluster& cluster);

  int Add(const Flags& flags);
  void Start(int index);
  bool TryStart(int index);
  bool Restart(int index, start::OperatorOrder order);
  void Crash(int index) { cluster_.Crash(index); }
  void Wipe(int index, const Flags& flags);
  void SetFlags(int index, const Flags& flags);
  void Damage(int index);
  void SkewClock(int index);

  Disk Save(int index) const { return cluster_.SaveDisk(index); }
  void Restore(int index, const Disk& image) {
    cluster_.CopyBack(index, image);
  }
  // A core has no saved snapshots, so a restore is a rescue of an old image.
  Disk BackUp(int index) const { return Save(index); }
  EnsembleId RestoreBackup(int index, const Disk& backup, bool is_drill);
  EnsembleId Rescue(int index, bool is_drill);

  const consensus::CoreState* CoreOf(int index) const {
    return cluster_.IsUp(index) ? &cluster_.core(index) : nullptr;
  }
  void Write(int index) { cluster_.ProposeNext(index).IgnoreError(); }
  void Change(int index, const consensus::MembershipChange& change) {
    cluster_.Change(index, change).IgnoreError();
  }
  void OrderFounding(int index) { cluster_.member(index).OrderFounding(); }
  void Retire(int index) { cluster_.member(index).Retire(); }
  void ReportOthersLackQuorum(int index, bool lack) {
    cluster_.member(index).ReportOthersLackQuorum(lack);
  }

  void WriteAsClient(int index, uint64_t write);
  std::vector<Acknowledgement> TakeAcknowledgements() {
    return std::exchange(acknowledgements_, {});
  }
  std::set<uint64_t> WritesAt(int index) const;

  void Separate(const std::vector<int>& some) { cluster_.Separate(some); }
  void HealNetwork() { cluster_.network().HealCuts(); }
  void RunFor(Micros time) { cluster_.RunFor(time); }

 private:
  // How an applied state came about.
  struct Origin {
    uint64_t previous_hash = 0;
    uint64_t write = 0;  // 0 if the record was not a client's
  };

  void OnApply(int index, AppliedState state, const consensus::Record& record);

  Cluster& cluster_;
  std::map<uint64_t, Origin> origins_;  // by the state's hash
  std::map<int, std::set<uint64_t>> unanswered_;
  std::vector<Acknowledgement> acknowledgements_;
};

}  // namespace quorate::simulation

#endif  // QUORATE_TESTS_SIMULATION_CORE_CORE_MACHINES_H_
